package org.asaman.host.files;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.commons.io.function.IORunnable;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.process.OperatingSystem;

/// File operations that retry for a few seconds on Windows. There, a rename, delete or copy can
/// fail temporarily while another program, such as a virus scanner, has the file open.
public final class WindowsFileOperationRetrier {
  private static final int MAX_ATTEMPTS = 8;
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(3));

  private WindowsFileOperationRetrier() {}

  /// Renames a file or folder atomically.
  public static void move(Path source, Path target) throws IOException {
    retry(() -> {
      if (OperatingSystem.isWindows() && Files.isDirectory(target)) {
        throw new FileAlreadyExistsException(target.toString());
      }
      Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    });
  }

  static void delete(Path path) throws IOException {
    retry(() -> Files.deleteIfExists(path));
  }

  /// Copies a file with its permissions and mtime. A symlink is copied as a symlink.
  public static void copy(Path source, Path target) throws IOException {
    retry(() ->
        Files.copy(source, target, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES));
  }

  private static void retry(IORunnable operation) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        operation.run();
        return;
      } catch (NoSuchFileException | FileAlreadyExistsException e) {
        throw e;
      } catch (FileSystemException e) {
        if (!OperatingSystem.isWindows() || attempt == MAX_ATTEMPTS) {
          throw e;
        }
        LockSupport.parkNanos(BACKOFF.delay(attempt).toNanos());
      }
    }
  }
}
