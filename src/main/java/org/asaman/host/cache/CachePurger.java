package org.asaman.host.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.cache.CacheCleaner.Size;
import org.asaman.host.files.RecursiveDeleter;
import org.asaman.host.files.WindowsFileOperationRetrier;

/// Removes cache entries by category, for `asaman cache clean` and `asaman cache prune`.
///
/// This class removes only what asaman can download or build again. It never removes the backups of
/// deleted wheels, the size limit setting, or top-level files that asaman did not create.
public final class CachePurger {
  /// Which entries to remove.
  public enum Scope {
    /// Build environments, root file systems and the directories of failed builds.
    ENVIRONMENTS,
    /// Everything in `ENVIRONMENTS`, plus downloads, git repositories and logs. The results of
    /// builds and checks are kept.
    ALL_BUT_RESULTS,
    ALL
  }

  private final DiskCacheStore store;
  private final PerRunTempDirectory tempDirectory;
  private final CacheUsageTracker usageTracker;

  CachePurger(
      DiskCacheStore store, PerRunTempDirectory tempDirectory, CacheUsageTracker usageTracker) {
    this.store = store;
    this.tempDirectory = tempDirectory;
    this.usageTracker = usageTracker;
  }

  /// Returns the number and size of the removed files, or empty if another run is using the cache.
  public Optional<Size> purgeUnlessInUse(Scope scope) throws IOException {
    return purge(scope, /* force= */ false);
  }

  /// Removes the entries even if other runs are using them. Those runs may then fail.
  public Size purgeByForce(Scope scope) throws IOException {
    return purge(scope, /* force= */ true).orElseThrow();
  }

  /// Moves the entries to a trash folder while holding the cache's lock, and then deletes that
  /// folder. A newly started asaman process waits for the lock, so it never sees a half-deleted
  /// entry.
  private Optional<Size> purge(Scope scope, boolean force) throws IOException {
    List<Path> downloads = scope == Scope.ALL_BUT_RESULTS ? listDownloads() : List.of();
    Path trash = tempDirectory.createFolder("removed");
    AtomicBoolean isInUse = new AtomicBoolean();
    try {
      usageTracker.runLocked(() -> {
        isInUse.set(!force && tempDirectory.oldestRunStart(/* excludeSelf= */ true).isPresent());
        if (!isInUse.get()) {
          moveAll(listEntries(scope), trash);
          moveAll(downloads, trash);
        }
      });
      return isInUse.get() ? Optional.empty() : Optional.of(CacheCleaner.measureFiles(trash));
    } finally {
      RecursiveDeleter.delete(trash);
    }
  }

  private List<Path> listEntries(Scope scope) throws IOException {
    List<Path> entries = new ArrayList<>();
    List<String> sections = new ArrayList<>(List.of("trees", "roots", FailedBuildCache.FOLDER));
    if (scope != Scope.ENVIRONMENTS) {
      sections.addAll(List.of("git", "uv", "logs"));
    }
    if (scope == Scope.ALL) {
      sections.addAll(List.of("ac", "cas"));
    }
    for (String section : sections) {
      entries.addAll(DirectoryLister.globUntracked(store.root().resolve(section), "*"));
    }
    return entries;
  }

  /// Lists the cached blobs that were downloaded rather than built. `findBySha256` tells them
  /// apart: asaman registers every download for that lookup, while it normally finds a built wheel
  /// through the cached result of its build.
  private List<Path> listDownloads() throws IOException {
    return store.cleaner().listBlobs().stream()
        .filter(blob -> store.findBySha256(String.valueOf(blob.getFileName())).isPresent())
        .toList();
  }

  private void moveAll(List<Path> entries, Path trash) throws IOException {
    for (Path entry : entries) {
      if (Files.exists(entry, LinkOption.NOFOLLOW_LINKS)) {
        WindowsFileOperationRetrier.move(
            entry, trash.resolve(tempDirectory.newFilePath().getFileName()));
      }
    }
  }
}
