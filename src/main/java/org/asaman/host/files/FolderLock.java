package org.asaman.host.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.apache.commons.io.IOUtils;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;

/// Lets only one asaman process at a time work in a folder. The lock file is inside that folder, so
/// the lock also works between processes with different `--cache-dir` settings. The file is deleted
/// on release.
public final class FolderLock implements AutoCloseable {
  private static final String LOCK_FILE_NAME = AtomicFile.TEMP_PREFIX + "running";

  private final Path lockFile;
  private final Optional<FileChannel> lockedChannel;

  private FolderLock(Path lockFile, Optional<FileChannel> lockedChannel) {
    this.lockFile = lockFile;
    this.lockedChannel = lockedChannel;
  }

  /// Returns the lock file's path. The file exists while a run holds the lock, and stays behind if
  /// that run is killed.
  public static Path lockFileIn(Path folder) {
    return folder.resolve(LOCK_FILE_NAME);
  }

  /// Locks the folder, waiting if another process holds the lock. Returns a no-op lock if the
  /// folder is not writable.
  public static FolderLock acquire(Path folder, Runnable beforeWaiting)
      throws InterruptedException {
    Path lockFile = lockFileIn(folder);
    while (Files.isWritable(folder.toAbsolutePath())) {
      FileChannel channel = null;
      try {
        if (lockFile.toFile().length() > 0) {
          throw new FileAlreadyExistsException(lockFile.toString());
        }
        channel =
            FileChannel.open(
                lockFile,
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        if (channel.tryLock() == null) {
          beforeWaiting.run();
          var _ = PollingFileLocker.acquire(channel);
        }
        if (channel.size() == 0) {
          FolderLock lock = new FolderLock(lockFile, Optional.of(channel));
          channel = null;
          return lock;
        }
      } catch (IOException e) {
        throw AsamanException.badFile(
            lockFile,
            "failed to acquire the file lock",
            e,
            Hint.of("if no other asaman process is running, delete the file and try again"));
      } finally {
        IOUtils.closeQuietly(channel);
      }
    }
    return new FolderLock(lockFile, Optional.empty());
  }

  /// Releases the lock and deletes the lock file.
  ///
  /// Processes that are waiting for the lock still have the deleted file open. This method writes
  /// one byte to that file, which tells those processes to retry with a new lock file.
  @Override
  public void close() {
    boolean interrupted = Thread.interrupted();
    try (FileChannel channel = lockedChannel.orElse(null)) {
      if (channel != null) {
        Files.deleteIfExists(lockFile);
        channel.write(ByteBuffer.allocate(1));
      }
    } catch (IOException _) {
      // A lock file that could not be deleted is harmless, because the next process locks it again.
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
