package org.asaman.host.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;

/// Acquires inter-process file locks by polling `tryLock()`. The blocking `lock()` is avoided
/// because it cannot be interrupted cleanly. It can also report a false deadlock when one process
/// uses two locks.
///
/// Callers must not open a locked file a second time: closing any handle of the file releases the
/// lock.
public final class PollingFileLocker {
  private static final int POLL_INTERVAL_MILLIS = 5;

  private PollingFileLocker() {}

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
