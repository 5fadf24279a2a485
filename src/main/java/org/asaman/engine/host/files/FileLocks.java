package org.asaman.engine.host.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;

/// Waits for locks that hold between processes.
///
/// The system ends such a lock when its process closes any other handle of the file, so nobody may
/// open that file again. It also takes two locks of one process for one that waits for itself, and
/// a thread that waits for one cannot be interrupted well: so a lock is asked for again and again.
public final class FileLocks {
  private static final int NAP = 5;

  private FileLocks() {}

  public static FileLock await(FileChannel file) throws IOException, InterruptedException {
    while (true) {
      FileLock lock = file.tryLock();
      if (lock != null) {
        return lock;
      }
      Thread.sleep(NAP);
    }
  }
}
