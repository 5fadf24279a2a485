package org.asaman.host.cache;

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
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.files.RecursiveDeleter;

/// The temporary folder of one asaman run. The run holds a file lock on `<folder>.lock`. If a later
/// run finds that file unlocked, it knows that the owner was killed, and deletes the folder.
///
/// Never open a `.lock` file that this process has already locked. On POSIX, closing the second
/// descriptor would release the lock.
final class PerRunTempDirectory implements AutoCloseable {
  private static final String LOCK_SUFFIX = ".lock";
  private static final String HOST_SUFFIX = readHostSuffix();
  private static final Set<String> OWN_LOCK_NAMES = ConcurrentHashMap.newKeySet();

  private final Path folder;
  private final FileChannel lockChannel;
  private final AtomicLong nameCounter = new AtomicLong();
  private final Queue<CompletableFuture<Void>> pendingDeletions = new ConcurrentLinkedQueue<>();

  private PerRunTempDirectory(Path folder, FileChannel lockChannel) {
    this.folder = folder;
    this.lockChannel = lockChannel;
  }

  /// Creates a temporary folder for this run, and deletes any folders that killed runs left behind.
  ///
  /// @param parent a folder that only the current user can write to
  static PerRunTempDirectory open(Path parent) throws IOException {
    while (true) {
      Path folder = parent.resolve(UUID.randomUUID() + HOST_SUFFIX);
      Path lockFile = lockFile(folder);
      OWN_LOCK_NAMES.add(String.valueOf(lockFile.getFileName()));
      FileChannel lockChannel =
          FileChannel.open(lockFile, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      FileLock _ = lockChannel.lock();
      if (Files.exists(lockFile, LinkOption.NOFOLLOW_LINKS)) {
        Path _ = FilePermissions.createPrivateFolder(folder);
        deleteAbandoned(parent);
        return new PerRunTempDirectory(folder, lockChannel);
      }
      // Another process saw our new lock file before we had locked it, and deleted it as a
      // leftover. Retry with a new name.
      lockChannel.close();
    }
  }

  private static Path lockFile(Path folder) {
    return folder.resolveSibling(folder.getFileName() + LOCK_SUFFIX);
  }

  /// Deletes the temporary folders of asaman processes that were killed. A folder that cannot be
  /// deleted is skipped.
  private static void deleteAbandoned(Path parent) throws IOException {
    Instant yesterday = Instant.now().minus(Duration.ofDays(1));
    for (Path lockFile : DirectoryLister.globUntracked(parent, "*" + LOCK_SUFFIX)) {
      String name = String.valueOf(lockFile.getFileName());
      boolean isFromOtherHost = name.contains("@") && !name.endsWith(HOST_SUFFIX + LOCK_SUFFIX);
      if (!OWN_LOCK_NAMES.contains(name)
          && Files.isRegularFile(lockFile, LinkOption.NOFOLLOW_LINKS)
          && (!isFromOtherHost
              || Files.getLastModifiedTime(lockFile).toInstant().isBefore(yesterday))) {
        deleteIfUnlocked(lockFile);
      }
    }
  }

  /// Returns `@HOSTNAME`, or an empty string if the host name is unknown. This suffix shows which
  /// machine created a temporary folder.
  ///
  /// Cleanup uses a file lock to tell whether a folder is still in use. Such locks are unreliable
  /// on network file systems, so cleanup always keeps the recent folders of other machines.
  private static String readHostSuffix() {
    return ExceptionTranslator.tryRead(
            () -> "@" + Files.readString(Path.of("/proc/sys/kernel/hostname")).strip())
        .orElse("");
  }

  private static void deleteIfUnlocked(Path lockFile) {
    try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.WRITE);
        FileLock lock = channel.tryLock()) {
      if (lock != null) {
        String name = String.valueOf(lockFile.getFileName());
        RecursiveDeleter.delete(
            lockFile.resolveSibling(name.substring(0, name.length() - LOCK_SUFFIX.length())));
        Files.deleteIfExists(lockFile);
      }
    } catch (IOException | OverlappingFileLockException _) {
      // Cleanup is best effort. Another process may be deleting the same folder.
    }
  }

  /// Returns the start time of the oldest asaman run that is still using the cache, if any.
  Optional<Instant> oldestRunStart(boolean excludeSelf) throws IOException {
    List<Instant> startTimes = new ArrayList<>();
    for (Path lockFile :
        DirectoryLister.globUntracked(lockFile(folder).resolveSibling("."), "*" + LOCK_SUFFIX)) {
      try {
        if (!excludeSelf || !lockFile.getFileName().equals(lockFile(folder).getFileName())) {
          startTimes.add(Files.getLastModifiedTime(lockFile).toInstant());
        }
      } catch (NoSuchFileException _) {
        // The lock file disappeared because its process has just finished.
      }
    }
    return startTimes.stream().min(Comparator.naturalOrder());
  }

  /// Sets this run's start time to now, by touching its `.lock` file.
  ///
  /// Cache entries that were used after the start time are protected from eviction. Resetting the
  /// time ends this protection for the entries used so far.
  void resetStartTime() throws IOException {
    int _ = lockChannel.write(ByteBuffer.wrap(new byte[1]), 0);
  }

  Path createFolder(String prefix) throws IOException {
    return Files.createDirectory(folder.resolve(prefix + "-" + nameCounter.incrementAndGet()));
  }

  Path newFilePath() {
    return folder.resolve("file-" + nameCounter.incrementAndGet());
  }

  /// Deletes a file or folder recursively, if it exists. Anything that cannot be deleted is left
  /// for [#close] or a later run.
  void delete(Path path) {
    // Ignore errors, because leftover temporary files are harmless.
    ExceptionTranslator.runQuietly(() -> RecursiveDeleter.delete(path));
  }

  void deleteAsync(Path path) {
    pendingDeletions.add(
        CompletableFuture.runAsync(() -> delete(path), Thread.ofPlatform()::start));
  }

  void awaitDeletions() {
    pendingDeletions.forEach(CompletableFuture::join);
  }

  @Override
  public void close() {
    awaitDeletions();
    try (lockChannel) {
      RecursiveDeleter.delete(folder);
      Files.deleteIfExists(lockFile(folder));
    } catch (IOException _) {
      // A later run cleans up the leftover files.
    }
  }
}
