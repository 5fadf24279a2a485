package org.asaman.formats.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Tracks and caches the project files that one command reads. Each file is opened and parsed once,
/// and the next run uses the list of tracked files to detect whether anything has changed.
///
/// Only the thread inside [#run] uses the cache. Other threads always read from disk, and their
/// reads are tracked if they were started inside [#runWithChildThreads].
public final class FileSnapshot {
  private static final ScopedValue<FileSnapshot> CURRENT = ScopedValue.newInstance();
  private static final InheritableThreadLocal<FileSnapshot> INHERITED =
      new InheritableThreadLocal<>();

  /// The metadata of each tracked file at its first access, or empty if the file was missing.
  private final Map<Path, Optional<FileStat>> initialStats = new ConcurrentHashMap<>();

  /// The first result of each file system query, keyed by the serialized query.
  private final Map<String, SortedMap<Path, String>> queryResults = new ConcurrentHashMap<>();

  private final Map<CacheKey, Object> parseCache = new HashMap<>();

  private record FileStat(@Nullable Object inode, long size, FileTime modifiedTime) {}

  /// The key includes the file's metadata, so that a file rewritten during the command is read
  /// again.
  private record CacheKey(Path file, Optional<FileStat> stat, Object format) {}

  private FileSnapshot() {}

  /// Runs a command with file tracking and caching. A nested call shares the caller's snapshot.
  public static <T, X extends Throwable> T run(ScopedValue.CallableOp<T, X> command) throws X {
    return CURRENT.isBound()
        ? command.call()
        : ScopedValue.where(CURRENT, new FileSnapshot()).call(command);
  }

  /// Like [#run], but also tracks the reads of threads that the command starts. Do not use it for a
  /// server, whose list of tracked files would grow without bound.
  public static <T, X extends Throwable> T runWithChildThreads(ScopedValue.CallableOp<T, X> command)
      throws X {
    return run(() -> {
      FileSnapshot previousSnapshot = INHERITED.get();
      INHERITED.set(CURRENT.get());
      try {
        return command.call();
      } finally {
        INHERITED.set(previousSnapshot);
      }
    });
  }

  private static @Nullable FileSnapshot current() {
    return CURRENT.isBound() ? CURRENT.get() : INHERITED.get();
  }

  /// Returns the cached result for this file and `format`, and calls `parser` on a cache miss.
  @SuppressWarnings("unchecked")
  public static <T, X extends Throwable> T parseCached(
      Path file, Object format, ScopedValue.CallableOp<T, X> parser) throws X {
    track(file);
    if (!CURRENT.isBound()) {
      return parser.call();
    }
    CacheKey key = new CacheKey(file.toAbsolutePath(), stat(file), format);
    Map<CacheKey, Object> parseCache = CURRENT.get().parseCache;
    T value = (T) parseCache.get(key);
    if (value == null) {
      value = parser.call();
      parseCache.put(key, value);
    }
    return value;
  }

  /// Reads at most `maxBytes` of a file. The array is cached, so the caller must not modify it.
  public static byte[] read(Path file, int maxBytes) throws IOException {
    return parseCached(
        file,
        Math.min(maxBytes, Files.size(file)),
        () -> {
          try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(maxBytes);
          }
        });
  }

  /// Records that the command depends on a file, and returns the path. Also call it for a missing
  /// file whose creation would change the result.
  public static Path track(Path file) {
    FileSnapshot snapshot = current();
    if (snapshot != null) {
      snapshot.initialStats.computeIfAbsent(file.toAbsolutePath(), FileSnapshot::stat);
    }
    return file;
  }

  /// Records that the command depends on a path's existence and file type, but not on its content.
  /// Returns the path.
  public static Path trackType(Path path) {
    recordQuery(new FileSystemQuery.FileType(path.toAbsolutePath()));
    return path;
  }

  /// Like [Files#exists], but records the result for change detection.
  public static boolean exists(Path path) {
    return Files.exists(trackType(path));
  }

  /// Like [Files#isRegularFile], but records the result for change detection.
  public static boolean isRegularFile(Path path) {
    return Files.isRegularFile(trackType(path));
  }

  /// Like [Files#isDirectory], but records the result for change detection.
  public static boolean isDirectory(Path path) {
    return Files.isDirectory(trackType(path));
  }

  /// Records which entries of a folder match a glob, and returns the folder.
  public static Path trackListing(Path folder, String glob) {
    recordQuery(new FileSystemQuery.Listing(folder.toAbsolutePath(), glob));
    return folder;
  }

  private static void recordQuery(FileSystemQuery query) {
    FileSnapshot snapshot = current();
    if (snapshot != null) {
      snapshot.queryResults.computeIfAbsent(query.serialize(), _ -> query.execute());
    }
  }

  /// Visits every file system query that this command made, with its first result.
  public static void forEachQuery(BiConsumer<FileSystemQuery, SortedMap<Path, String>> visitor) {
    CURRENT
        .get()
        .queryResults
        .forEach((serializedQuery, result) ->
            visitor.accept(FileSystemQuery.parse(serializedQuery), result));
  }

  /// Returns every file that this command has read or looked for.
  public static List<Path> trackedFiles() {
    return List.copyOf(CURRENT.get().initialStats.keySet());
  }

  /// Returns true if a tracked file has changed since this command first accessed it.
  public static boolean hasChanged(Path file) {
    return !stat(file).equals(CURRENT.get().initialStats.get(file));
  }

  private static Optional<FileStat> stat(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return Optional.of(
          new FileStat(attributes.fileKey(), attributes.size(), attributes.lastModifiedTime()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
