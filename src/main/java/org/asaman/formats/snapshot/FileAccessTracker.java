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

/// Tracks which files a command reads. If none of those files changes, asaman can skip the command
/// next time.
///
/// [#run] tracks only the reads of the calling thread. [#runWithChildThreads] also tracks the reads
/// of child threads.
///
/// This class also caches parsed files while the command runs. Child threads never use that cache.
public final class FileAccessTracker {
  private static final ScopedValue<FileAccessTracker> CURRENT = ScopedValue.newInstance();
  private static final InheritableThreadLocal<FileAccessTracker> INHERITED =
      new InheritableThreadLocal<>();

  /// The metadata of each tracked file at its first access, or empty if the file was missing.
  private final Map<Path, Optional<FileStat>> initialStats = new ConcurrentHashMap<>();

  /// The first result of each [FileChangeProbe], such as a folder listing. The key is the
  /// serialized probe.
  private final Map<String, SortedMap<Path, String>> probeResults = new ConcurrentHashMap<>();

  private final Map<CacheKey, Object> parseCache = new HashMap<>();

  private record FileStat(@Nullable Object inode, long size, FileTime modifiedTime) {}

  /// Identifies a cached parse result. Includes the file's size and modification time, so that a
  /// changed file is parsed again.
  private record CacheKey(Path file, Optional<FileStat> stat, Object format) {}

  private FileAccessTracker() {}

  /// Calls `command`, and tracks which files it reads. Those files are cached for the duration of
  /// the call. A nested call to this method reuses the outer call's tracker.
  public static <T, X extends Throwable> T run(ScopedValue.CallableOp<T, X> command) throws X {
    return CURRENT.isBound()
        ? command.call()
        : ScopedValue.where(CURRENT, new FileAccessTracker()).call(command);
  }

  /// Runs `command` and tracks which files it reads, including reads by its child threads.
  ///
  /// Do not use this for a long-running server, because the list of files would grow forever.
  public static <T, X extends Throwable> T runWithChildThreads(ScopedValue.CallableOp<T, X> command)
      throws X {
    return run(() -> {
      FileAccessTracker previousTracker = INHERITED.get();
      INHERITED.set(CURRENT.get());
      try {
        return command.call();
      } finally {
        INHERITED.set(previousTracker);
      }
    });
  }

  /// Calls `action` without tracking its reads. Use this for temporary files, which would look
  /// deleted to the next run.
  public static <T, X extends Throwable> T runUntracked(ScopedValue.CallableOp<T, X> action)
      throws X {
    return ScopedValue.where(CURRENT, new FileAccessTracker()).call(action);
  }

  private static @Nullable FileAccessTracker current() {
    return CURRENT.isBound() ? CURRENT.get() : INHERITED.get();
  }

  /// Parses a file with `parser`, or returns the cached result.
  ///
  /// @param format a cache key that distinguishes different ways of parsing the same file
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

  /// Tracks a file as an input of the current asaman command, so that the next run can detect a
  /// change. Track missing files too, as they may be created later. Returns the given path.
  public static Path track(Path file) {
    FileAccessTracker tracker = current();
    if (tracker != null) {
      tracker.initialStats.computeIfAbsent(file.toAbsolutePath(), FileAccessTracker::stat);
    }
    return file;
  }

  /// Tracks a path's existence and file type, but not its content. Returns the path.
  public static Path trackType(Path path) {
    trackProbe(new FileChangeProbe.FileType(path.toAbsolutePath()));
    return path;
  }

  /// Tracks a path's ctime, or the fact that the path does not exist. Unlike [#track], this does
  /// not track a folder's contents. Returns the path.
  public static Path trackChangeTime(Path path) {
    trackProbe(
        Files.exists(path)
            ? new FileChangeProbe.ChangeTime(path.toAbsolutePath())
            : new FileChangeProbe.FileType(path.toAbsolutePath()));
    return path;
  }

  /// Like [Files#exists], but saves the result so that the next run can detect a change.
  public static boolean exists(Path path) {
    return Files.exists(trackType(path));
  }

  /// Like [Files#isRegularFile], but saves the result so that the next run can detect a change.
  public static boolean isRegularFile(Path path) {
    return Files.isRegularFile(trackType(path));
  }

  /// Like [Files#isDirectory], but saves the result so that the next run can detect a change.
  public static boolean isDirectory(Path path) {
    return Files.isDirectory(trackType(path));
  }

  /// Tracks which files in a folder match a glob, so that the next run can detect added or removed
  /// files. Returns `folder`.
  public static Path trackListing(Path folder, String glob) {
    trackProbe(new FileChangeProbe.Listing(folder.toAbsolutePath(), glob));
    return folder;
  }

  private static void trackProbe(FileChangeProbe probe) {
    FileAccessTracker tracker = current();
    if (tracker != null) {
      tracker.probeResults.computeIfAbsent(probe.serialize(), _ -> probe.execute());
    }
  }

  /// Visits each [FileChangeProbe] that the current command has run, such as a folder listing, with
  /// its result. If a probe was repeated, the visitor gets the first result.
  public static void forEachProbe(BiConsumer<FileChangeProbe, SortedMap<Path, String>> visitor) {
    CURRENT
        .get()
        .probeResults
        .forEach((serializedProbe, result) ->
            visitor.accept(FileChangeProbe.parse(serializedProbe), result));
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
