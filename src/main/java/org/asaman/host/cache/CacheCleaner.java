package org.asaman.host.cache;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.host.cache.CacheUsageTracker.EntryAttributes;
import org.asaman.host.files.AtomicFile;

/// Measures the cache, evicts its least recently used entries, and removes corrupt ones. Other
/// processes may use the cache meanwhile: entries that they are using are not evicted.
public final class CacheCleaner {
  private static final long DEFAULT_MAX_BYTES = 20_000_000_000L;

  private static final long BLOCK_BYTES = 4096;

  /// The number of entries to remove while holding the cache lock. The lock is released between
  /// batches, so that other processes are not blocked for long.
  private static final int REMOVAL_BATCH_SIZE = 500;

  private static final Duration SIZE_CHECK_INTERVAL = Duration.ofDays(1);

  /// How long backups of user files ([DiskCacheStore#backUp]) are protected from automatic
  /// eviction. During this time they also do not count toward the cache's size limit.
  private static final Duration BACKUP_LIFETIME = Duration.ofDays(30);

  /// The cache folders to clean, each with the nesting depth of its entries. For example, `cas` has
  /// depth 2, because its entries are at `cas/ab/HASH`.
  ///
  /// The `uv` folder is not listed, because it is small and uv manages it.
  private static final Map<String, Integer> ENTRY_DEPTH_BY_SECTION = new LinkedHashMap<>();

  static {
    ENTRY_DEPTH_BY_SECTION.put("cas", 2);
    ENTRY_DEPTH_BY_SECTION.put("ac", 2);
    ENTRY_DEPTH_BY_SECTION.put("logs", 1);
    ENTRY_DEPTH_BY_SECTION.put(FailedBuildCache.FOLDER, 1);
    ENTRY_DEPTH_BY_SECTION.put("trees", 1);
    ENTRY_DEPTH_BY_SECTION.put("roots", 1);
    ENTRY_DEPTH_BY_SECTION.put("git", 1);
    ENTRY_DEPTH_BY_SECTION.put(DiskCacheStore.BACKUP_FOLDER, 1);
  }

  private final Path root;
  private final Path limitFile;
  private final PerRunTempDirectory tempDirectory;
  private final CacheUsageTracker usageTracker;
  private final boolean currentRunFinished;

  /// Creates a cleaner for the cache in `root`.
  ///
  /// @param currentRunFinished true if this process has finished using the cache, so that the
  ///   entries it used may be evicted too
  CacheCleaner(
      Path root,
      PerRunTempDirectory tempDirectory,
      CacheUsageTracker usageTracker,
      boolean currentRunFinished) {
    this.root = root;
    this.limitFile = root.resolve("limit");
    this.tempDirectory = tempDirectory;
    this.usageTracker = usageTracker;
    this.currentRunFinished = currentRunFinished;
  }

  /// A number of cache entries and their total disk usage. A cached folder counts as one entry.
  public record Size(long count, long bytes) {
    static final Size NONE = new Size(0, 0);

    Size plus(Size other) {
      return new Size(count + other.count, bytes + other.bytes);
    }
  }

  /// The result of [CacheCleaner#repair].
  ///
  /// @param corruptFiles the number of corrupt files that were deleted
  /// @param foldersInUse the number of folders that were kept because running commands use them
  public record RepairResult(int corruptFiles, int foldersInUse) {}

  /// A file or folder that is evicted as a unit.
  private record CacheEntry(Path path, long bytes, Instant lastUsed) {}

  /// Returns the size of each top-level cache folder except `tmp` and `uv`, by folder name.
  public Map<String, Size> sizesBySection() throws IOException {
    Map<String, Size> sizes = new LinkedHashMap<>();
    for (String section : ENTRY_DEPTH_BY_SECTION.keySet()) {
      sizes.put(section, totalSize(listEntries(section)));
    }
    return sizes;
  }

  private static Size totalSize(List<CacheEntry> entries) {
    return entries.stream().map(entry -> new Size(1, entry.bytes())).reduce(Size.NONE, Size::plus);
  }

  /// Returns the maximum size of the cache in bytes.
  public long readSizeLimit() throws IOException {
    try {
      return Long.parseLong(Files.readString(limitFile).strip());
    } catch (NoSuchFileException | NumberFormatException _) {
      return DEFAULT_MAX_BYTES;
    }
  }

  public void writeSizeLimit(long bytes) throws IOException {
    AtomicFile.write(limitFile, out -> out.write((bytes + "\n").getBytes(US_ASCII)));
  }

  /// Prunes the cache to its size limit, at most once a day. The time of the last check is stored
  /// as the mtime of `limitFile`.
  void enforceSizeLimit() throws IOException {
    if (!Files.exists(limitFile)) {
      writeSizeLimit(DEFAULT_MAX_BYTES);
      return;
    }
    Instant now = Instant.now();
    Instant lastChecked = Files.getLastModifiedTime(limitFile).toInstant();
    if (lastChecked.isBefore(now.minus(SIZE_CHECK_INTERVAL)) || lastChecked.isAfter(now)) {
      // Store the time of this size check first, so that other asaman processes do not start
      // pruning at the same time.
      Files.setLastModifiedTime(limitFile, FileTime.from(now));
      var _ =
          prune(Duration.between(Instant.EPOCH, now), readSizeLimit(), now.minus(BACKUP_LIFETIME));
    }
  }

  /// Evicts entries that have been unused for longer than `maxAge`. Then evicts the least recently
  /// used entries until the cache fits in `maxBytes`. Returns the number of entries and bytes
  /// removed.
  public Size prune(Duration maxAge, long maxBytes) throws IOException {
    return prune(maxAge, maxBytes, Instant.MAX);
  }

  /// Removes the least recently used entries until the cache meets both the age and the size limit.
  /// Keeps asaman's backups of user files if they are newer than `backupCutoff`.
  private Size prune(Duration maxAge, long maxBytes, Instant backupCutoff) throws IOException {
    Instant ageCutoff = Instant.now().minus(maxAge);
    List<CacheEntry> entries = listOldestFirst(backupCutoff);
    long initialBytes = totalSize(entries).bytes();
    long removedCount = 0;
    // Deleting a hard-linked file frees no space while other links to it remain. The cache may
    // therefore still be too large, so measure it again after each pass.
    while (true) {
      long currentBytes = totalSize(entries).bytes();
      List<CacheEntry> removedEntries =
          removeWhile(
              entries,
              (entry, freedBytes) ->
                  entry.lastUsed().isBefore(ageCutoff) || currentBytes - freedBytes > maxBytes);
      if (removedEntries.isEmpty()) {
        return new Size(removedCount, Math.max(0, initialBytes - currentBytes));
      }
      removedCount += removedEntries.size();
      entries = listOldestFirst(backupCutoff);
    }
  }

  private List<CacheEntry> listOldestFirst(Instant backupCutoff) throws IOException {
    List<CacheEntry> entries = new ArrayList<>();
    for (String section : ENTRY_DEPTH_BY_SECTION.keySet()) {
      entries.addAll(listEntries(section));
    }
    Path backupFolder = root.resolve(DiskCacheStore.BACKUP_FOLDER);
    entries.removeIf(
        entry -> entry.path().startsWith(backupFolder) && entry.lastUsed().isAfter(backupCutoff));
    entries.sort(Comparator.comparing(CacheEntry::lastUsed));
    return entries;
  }

  /// Removes entries in list order until `condition` is false, and returns the removed entries.
  /// Skips entries that a running process uses. `condition` also receives the bytes freed so far.
  ///
  /// Deleting is slow, and must not block other processes. Entries are therefore first moved to a
  /// trash folder, which is deleted after the cache is unlocked.
  private List<CacheEntry> removeWhile(
      List<CacheEntry> entries, BiPredicate<CacheEntry, Long> condition) throws IOException {
    List<CacheEntry> removedEntries = new ArrayList<>();
    Path trashFolder = tempDirectory.createFolder("removed");
    Iterator<CacheEntry> iterator = entries.iterator();
    long[] freedBytes = new long[1];
    try {
      while (iterator.hasNext()) {
        usageTracker.runLocked(() -> {
          Instant inUseCutoff = inUseCutoff();
          for (int i = 0; i < REMOVAL_BATCH_SIZE && iterator.hasNext(); i++) {
            CacheEntry entry = iterator.next();
            if (!condition.test(entry, freedBytes[0])) {
              iterator.forEachRemaining(_ -> {});
            } else if (tryMoveToTrash(entry.path(), inUseCutoff, trashFolder)) {
              removedEntries.add(entry);
              freedBytes[0] += entry.bytes();
            }
          }
        });
      }
      return removedEntries;
    } finally {
      tempDirectory.delete(trashFolder);
    }
  }

  /// Returns the start time of the oldest running asaman process, minus a safety margin. Cache
  /// entries used after that time may still be in use, and must not be evicted.
  private Instant inUseCutoff() throws IOException {
    Optional<Instant> oldestRunStart = tempDirectory.oldestRunStart(currentRunFinished);
    if (oldestRunStart.isEmpty()) {
      return Instant.MAX;
    }
    // A start time in the future means that the system clock was changed. Timestamps are then
    // unreliable, so use `Instant.EPOCH`, which makes every cache entry count as in use.
    Instant startTime =
        oldestRunStart.get().isAfter(Instant.now()) ? Instant.EPOCH : oldestRunStart.get();
    return startTime.minus(CacheUsageTracker.UPDATE_INTERVAL);
  }

  /// Moves an entry to the trash unless it is in use, and returns true on success. I/O errors are
  /// ignored, so that one bad entry does not stop the cleanup.
  private boolean tryMoveToTrash(Path path, Instant inUseCutoff, Path trashFolder) {
    try {
      if (EntryAttributes.read(path).lastUsed().isBefore(inUseCutoff)) {
        Files.move(path, trashFolder.resolve(tempDirectory.newFilePath().getFileName()));
        return true;
      }
      return false;
    } catch (IOException _) {
      return false;
    }
  }

  /// Deletes cache entries that may be corrupt. Later runs recreate the entries that they need.
  ///
  /// A blob is deleted if its hash differs from its file name. Cached folders cannot be checked
  /// that way, so every folder is deleted unless it is in use.
  public RepairResult repair() throws IOException {
    int corruptFiles = 0;
    for (CacheEntry entry : listEntries("cas")) {
      if (isCorrupt(entry.path())) {
        Files.deleteIfExists(entry.path());
        corruptFiles++;
      }
    }
    List<CacheEntry> folders = new ArrayList<>(listEntries("trees"));
    folders.addAll(listEntries("roots"));
    folders.addAll(listEntries("git"));
    return new RepairResult(
        corruptFiles, folders.size() - removeWhile(folders, (_, _) -> true).size());
  }

  private static boolean isCorrupt(Path file) {
    try {
      return !Digest.ofFile(file).hash().equals(String.valueOf(file.getFileName()));
    } catch (NoSuchFileException _) {
      return false; // Another process removed the file.
    } catch (IOException _) {
      return true;
    }
  }

  List<Path> listBlobs() throws IOException {
    return listEntries("cas").stream().map(CacheEntry::path).toList();
  }

  /// Returns the number and size of the backups of wheels that `asaman sync` deleted or replaced.
  public Size measureBackups() throws IOException {
    return totalSize(listEntries(DiskCacheStore.BACKUP_FOLDER));
  }

  private List<CacheEntry> listEntries(String section) throws IOException {
    List<CacheEntry> entries = new ArrayList<>();
    collectEntries(root.resolve(section), ENTRY_DEPTH_BY_SECTION.getOrDefault(section, 1), entries);
    return entries;
  }

  private static void collectEntries(Path folder, int depth, List<CacheEntry> entries)
      throws IOException {
    for (Path child : DirectoryLister.globUntracked(folder, "*")) {
      try {
        if (depth > 1) {
          collectEntries(child, depth - 1, entries);
        } else {
          EntryAttributes attributes = EntryAttributes.read(child);
          boolean isFolder = Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS);
          long size = isFolder ? measureFiles(child).bytes() : bytesOnDisk(attributes);
          entries.add(new CacheEntry(child, size, attributes.lastUsed()));
        }
      } catch (IOException _) {
        // Another process removed the entry, or it is a stray file such as `.DS_Store`.
      }
    }
  }

  /// Returns the number of files below `folder`, and their disk usage. Skips what cannot be read.
  static Size measureFiles(Path folder) throws IOException {
    Size size = Size.NONE;
    for (Path child : DirectoryLister.globUntracked(folder, "*")) {
      size =
          size.plus(
              ExceptionTranslator.tryRead(() ->
                      Files.isDirectory(child, LinkOption.NOFOLLOW_LINKS)
                          ? measureFiles(child)
                          : new Size(1, bytesOnDisk(EntryAttributes.read(child))))
                  .orElse(Size.NONE));
    }
    return size;
  }

  /// Estimates a file's disk usage by rounding its size up to whole blocks. The result is divided
  /// by the number of hard links, so that a sum over all links counts the file only once.
  private static long bytesOnDisk(EntryAttributes attributes) {
    return (attributes.size() + BLOCK_BYTES - 1)
        / BLOCK_BYTES
        * BLOCK_BYTES
        / Math.max(1, attributes.linkCount());
  }
}
