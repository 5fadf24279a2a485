package org.asaman.engine.host.files;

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
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.process.OperatingSystem;

/// Windows refuses to rename, delete or copy a file while some programs have it open, such as a
/// virus scanner. That passes, so these steps try again for a few seconds.
public final class WindowsFileRetry {
  private static final int TRIES = 8;
  private static final Backoff PAUSE = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(3));

  private WindowsFileRetry() {}

  /// Gives a finished file or folder its name, in one step.
  public static void move(Path from, Path to) throws IOException {
    retry(() -> {
      if (OperatingSystem.isWindows() && Files.isDirectory(to)) {
        throw new FileAlreadyExistsException(to.toString());
      }
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    });
  }

  static void delete(Path path) throws IOException {
    retry(() -> Files.deleteIfExists(path));
  }

  /// Copies a file with its mode and time, or a link as a link.
  public static void copy(Path from, Path to) throws IOException {
    retry(
        () -> Files.copy(from, to, LinkOption.NOFOLLOW_LINKS, StandardCopyOption.COPY_ATTRIBUTES));
  }

  private static void retry(IORunnable step) throws IOException {
    for (int tries = 1; ; tries++) {
      try {
        step.run();
        return;
      } catch (NoSuchFileException | FileAlreadyExistsException e) {
        throw e;
      } catch (FileSystemException e) {
        if (!OperatingSystem.isWindows() || tries == TRIES) {
          throw e;
        }
        LockSupport.parkNanos(PAUSE.after(tries).toNanos());
      }
    }
  }
}
