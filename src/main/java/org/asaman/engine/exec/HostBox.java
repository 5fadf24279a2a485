package org.asaman.engine.exec;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import org.asaman.engine.exec.Box.Bind;
import org.asaman.engine.store.Deletion;
import org.asaman.engine.store.FileLocks;
import org.asaman.engine.store.Permissions;
import org.asaman.formats.problem.AsamanException;

/// The fixed build path on the host itself, for a build without a sandbox: private, under a lock,
/// gone afterwards.
///
/// What a sandbox would bind is copied.
record HostBox(Box box, Path folder, Semaphore turn, FileChannel lock) implements AutoCloseable {
  /// File locks hold between processes; builds of this one wait for each other here.
  private static final ConcurrentHashMap<Path, Semaphore> TURNS = new ConcurrentHashMap<>();

  /// Waits for the lock of the box's working directory, then makes it.
  static HostBox enter(Box box) throws IOException, InterruptedException {
    Path folder = Path.of(box.workingDirectory());
    Semaphore turn = TURNS.computeIfAbsent(folder, _ -> new Semaphore(1));
    turn.acquire();
    HostBox entered;
    try {
      entered = new HostBox(box, folder, turn, lock(folder));
    } catch (IOException | InterruptedException | RuntimeException e) {
      turn.release();
      throw e;
    }
    try {
      Deletion.of(folder); // what a killed run left
      Files.createDirectory(folder);
      for (Bind bind : box.binds()) {
        Files.deleteIfExists(Path.of(bind.target())); // the empty folder under a mount
        copy(bind.source(), Path.of(bind.target()));
      }
      return entered;
    } catch (IOException | InterruptedException e) {
      entered.close();
      throw e;
    }
  }

  /// Waits for the lock file beside the folder. Whoever had it last deletes it with all that is
  /// empty then, so that other users can build too: the lock counts if the file is still there.
  private static FileChannel lock(Path folder) throws IOException, InterruptedException {
    Path file = lockFile(folder);
    while (true) {
      try {
        claim(parent(folder));
        FileChannel lock =
            FileChannel.open(
                file,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        boolean held = false;
        try {
          held = locks(lock, file);
          if (held) {
            return lock;
          }
        } finally {
          if (!held) {
            lock.close();
          }
        }
      } catch (NoSuchFileException _) {
        // Deleted meanwhile, with the folder or alone.
      }
    }
  }

  /// Waits for the lock of an open file. Whether that is still the file of this name shows in its
  /// size, which becomes a random one: numbers of files are used again, and to open it once more
  /// would end the lock.
  static boolean locks(FileChannel open, Path file) throws IOException, InterruptedException {
    var _ = FileLocks.await(open);
    requirePrivate(parent(file)); // it may have been deleted meanwhile, and made by somebody else
    int size = ThreadLocalRandom.current().nextInt(1, 1 << 17);
    int _ = open.truncate(0).write(ByteBuffer.allocate(1), size - 1L);
    return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).size()
        == size;
  }

  private static Path parent(Path folder) {
    return Objects.requireNonNull(folder.getParent());
  }

  private static Path lockFile(Path folder) {
    return parent(folder).resolve(folder.getFileName() + ".lock");
  }

  ProcessBuilder processBuilder() {
    ProcessBuilder builder = LocalExecutor.processBuilder(box.words());
    builder.environment().put("COPYFILE_DISABLE", "1"); // macOS's tar would add files of its own
    return builder.directory(folder.toFile());
  }

  @Override
  public void close() throws IOException {
    try (lock) {
      Deletion.of(folder);
      Files.deleteIfExists(lockFile(folder));
      Files.deleteIfExists(parent(folder));
    } catch (DirectoryNotEmptyException _) {
      // Another build of this user's is under way.
    } finally {
      turn.release();
    }
  }

  /// Takes the folder of all builds, or finds it taken by this very user before.
  private static void claim(Path parent) throws IOException {
    try {
      Path _ = Permissions.privateFolder(parent);
    } catch (FileAlreadyExistsException _) {
      requirePrivate(parent);
    }
  }

  private static void requirePrivate(Path parent) throws IOException {
    PosixFileAttributes there =
        Files.readAttributes(parent, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (!Permissions.isPrivate(there)) {
      throw AsamanException.badFile(
          parent,
          "is another user's or open to others (owner " + there.owner().getName() + ")",
          "build in a sandbox: leave out --sandbox none");
    }
  }

  private static void copy(Path source, Path target) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("cp", "-R", "-P", "--", source.toString(), target.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (process.waitFor() != 0) {
      throw new IOException(source + " cannot be copied: exit code " + process.exitValue());
    }
  }
}
