package org.asaman.engine.host.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;

/// Acquires inter-process file locks by polling. A blocking lock call cannot be interrupted
/// cleanly, and the OS may report a false deadlock when one process uses two locks.
///
/// The OS releases a lock when the process closes any handle of the file, so callers must not open
/// a locked file again.
public final class FileLocks {
  private static final int POLL_INTERVAL_MILLIS = 5;

  private FileLocks() {}

  public static FileLock acquire(FileChannel channel) throws IOException, InterruptedException {
    while (true) {
      FileLock lock = channel.tryLock();
      if (lock != null) {
        return lock;
      }
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
  }
}
