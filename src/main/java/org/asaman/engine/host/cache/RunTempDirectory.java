package org.asaman.engine.host.cache;

import org.asaman.engine.host.files.RecursiveDeleter;
import org.asaman.engine.host.files.FilePermissions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.FolderListing;

/// The temporary folder of one run, with a file beside it that is locked while the run lives: so
/// the next one knows what a killed run left.
///
/// The system drops the locks that a process has on a file when the process closes any descriptor
/// of that file. So a process must never open a lock file of its own again; it knows them by their
/// names, which are unique.
final class RunTempDirectory implements AutoCloseable {
  private static final String LOCK = ".lock";
  private static final String MACHINE = machine();
  private static final Set<String> OWN = ConcurrentHashMap.newKeySet();

  private final Path folder;
  private final FileChannel lock;
  private final AtomicLong count = new AtomicLong();
  private final Queue<CompletableFuture<Void>> deletions = new ConcurrentLinkedQueue<>();

  private RunTempDirectory(Path folder, FileChannel lock) {
    this.folder = folder;
    this.lock = lock;
  }

  /// Makes a new workspace and removes those whose runs are no more.
  ///
  /// @param parent only this user may write to it
  static RunTempDirectory open(Path parent) throws IOException {
    while (true) {
      Path folder = parent.resolve(UUID.randomUUID() + MACHINE);
      Path file = lockFile(folder);
      OWN.add(String.valueOf(file.getFileName()));
      FileChannel lock =
          FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      FileLock _ = lock.lock();
      if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
        Path _ = FilePermissions.privateFolder(folder);
        sweep(parent);
        return new RunTempDirectory(folder, lock);
      }
      lock.close(); // another process locked it first, and took it for a dead one's
    }
  }

  private static Path lockFile(Path folder) {
    return folder.resolveSibling(folder.getFileName() + LOCK);
  }

  /// What resists stays: that is no reason not to work.
  private static void sweep(Path parent) throws IOException {
    Instant yesterday = Instant.now().minus(Duration.ofDays(1));
    for (Path file : FolderListing.globUntracked(parent, "*" + LOCK)) {
      String name = String.valueOf(file.getFileName());
      boolean elsewhere = name.contains("@") && !name.endsWith(MACHINE + LOCK);
      if (!OWN.contains(name)
          && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
          && (!elsewhere || Files.getLastModifiedTime(file).toInstant().isBefore(yesterday))) {
        sweepDead(file);
      }
    }
  }

  /// Where several machines share a folder, the locks of one may not count on another.
  private static String machine() {
    return ExceptionTranslator.orEmpty(
            () -> "@" + Files.readString(Path.of("/proc/sys/kernel/hostname")).strip())
        .orElse("");
  }

  private static void sweepDead(Path file) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      if (lock != null) {
        String name = String.valueOf(file.getFileName());
        RecursiveDeleter.of(file.resolveSibling(name.substring(0, name.length() - LOCK.length())));
        Files.deleteIfExists(file);
      }
    } catch (IOException | OverlappingFileLockException _) {
      // Someone else is sweeping it or has, or it resists.
    }
  }

  /// When the oldest run began that is still alive, if there is any.
  ///
  /// @param others whether this run does not count
  Optional<Instant> oldest(boolean others) throws IOException {
    List<Instant> began = new ArrayList<>();
    for (Path file :
        FolderListing.globUntracked(lockFile(folder).resolveSibling("."), "*" + LOCK)) {
      try {
        if (!others || !file.getFileName().equals(lockFile(folder).getFileName())) {
          began.add(Files.getLastModifiedTime(file).toInstant());
        }
      } catch (NoSuchFileException _) {
        // It ended just now.
      }
    }
    return began.stream().min(Comparator.naturalOrder());
  }

  /// From now on this run counts as one that begins now.
  void renew() throws IOException {
    int _ = lock.write(ByteBuffer.wrap(new byte[1]), 0);
  }

  Path newFolder(String prefix) throws IOException {
    return Files.createDirectory(folder.resolve(prefix + "-" + count.incrementAndGet()));
  }

  Path newFile() {
    return folder.resolve("file-" + count.incrementAndGet());
  }

  /// Deletes a file or a folder with all that is in it, if it is there; what resists is left to
  /// [#close] and to the sweep of a later run.
  void delete(Path path) {
    // What stays is of no use to anyone, and in nobody's way.
    ExceptionTranslator.quietly(() -> RecursiveDeleter.of(path));
  }

  void deleteLater(Path path) {
    deletions.add(CompletableFuture.runAsync(() -> delete(path), Thread.ofPlatform()::start));
  }

  void awaitDeletions() {
    deletions.forEach(CompletableFuture::join);
  }

  @Override
  public void close() {
    awaitDeletions();
    try (lock) {
      RecursiveDeleter.of(folder);
      Files.deleteIfExists(lockFile(folder));
    } catch (IOException _) {
      // What could not be removed is swept by a later run.
    }
  }
}
