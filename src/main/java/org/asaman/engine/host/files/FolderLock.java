package org.asaman.engine.host.files;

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

/// Lets one process at a time work in a folder, whichever cache each uses. It leaves no file there.
public final class FolderLock implements AutoCloseable {
  private static final String FILE = AtomicFile.TEMPORARY + "running";

  private final Path file;
  private final Optional<FileChannel> held;

  private FolderLock(Path file, Optional<FileChannel> held) {
    this.file = file;
    this.held = held;
  }

  /// Whether a run is working in this folder, or was killed there.
  public static boolean hasUnfinishedRun(Path folder) {
    return Files.exists(folder.resolve(FILE), LinkOption.NOFOLLOW_LINKS);
  }

  /// Takes no lock on a folder that this user cannot change.
  public static FolderLock await(Path folder, Runnable beforeWaiting) throws InterruptedException {
    Path file = folder.resolve(FILE);
    while (Files.isWritable(folder.toAbsolutePath())) {
      FileChannel channel = null;
      try {
        if (file.toFile().length() > 0) {
          throw new FileAlreadyExistsException(file.toString());
        }
        channel =
            FileChannel.open(
                file,
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        if (channel.tryLock() == null) {
          beforeWaiting.run();
          var _ = FileLocks.await(channel);
        }
        if (channel.size() == 0) {
          FolderLock lock = new FolderLock(file, Optional.of(channel));
          channel = null;
          return lock;
        }
      } catch (IOException e) {
        throw AsamanException.badFile(
            file, "cannot be locked", e, "delete it if no other asaman runs here");
      } finally {
        IOUtils.closeQuietly(channel);
      }
    }
    return new FolderLock(file, Optional.empty());
  }

  /// A byte in the deleted file tells those who wait for it to open a new one.
  @Override
  public void close() {
    boolean interrupted = Thread.interrupted();
    try (FileChannel channel = held.orElse(null)) {
      if (channel != null) {
        Files.deleteIfExists(file);
        channel.write(ByteBuffer.allocate(1));
      }
    } catch (IOException _) {
      // The next run takes the file over.
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
