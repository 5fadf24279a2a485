package org.asaman.formats.snapshot;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.asaman.formats.problem.CommandScope;

/// Tracks which files a command reads, on all its threads. If none of those files changes, asaman
/// can skip the command next time.

public final class FileAccessTracker {
  /// How the names of settings and lock files end. A command looks at such a file only once.
  private static final Set<String> SETTINGS_AND_LOCK_ENDINGS =
      Set.of(
          "toml",
          "lock",
          "txt",
          "in",
          "conf",
          "ini",
          "Pipfile",
          "python-version",
          "python-versions");

  private static final ScopedValue<Boolean> UNTRACKED = ScopedValue.newInstance();

  private final Map<Path, InputFile> settingsAndLocks = new ConcurrentHashMap<>();

  /// Each tracked file as it was at its first access.
  private final Map<Path, InputFile> firstVersions = new ConcurrentHashMap<>();

  /// The first result of each [FileChangeProbe], such as a folder listing.
  private final Map<FileChangeProbe, SortedMap<Path, String>> probeResults =
      new ConcurrentHashMap<>();

  private final Set<Path> excludedFolders = ConcurrentHashMap.newKeySet();

  private FileAccessTracker() {}

  static FileAccessTracker current() {
    return CommandScope.get(FileAccessTracker.class, FileAccessTracker::new);
  }

  /// Calls `action` without tracking what this thread reads meanwhile.
  public static <T, X extends Throwable> T runUntracked(ScopedValue.CallableOp<T, X> action)
      throws X {
    return ScopedValue.where(UNTRACKED, true).call(action);
  }

  /// Stops tracking the files in a folder that asaman itself writes, such as the cache.
  public static void exclude(Path folder) {
    current().excludedFolders.add(toKey(folder));
  }

  /// Makes the command look at a file again, after it has replaced or deleted the file.
  public static void forget(Path file) {
    current()
        .settingsAndLocks
        .entrySet()
        .removeIf(
            entry -> entry.getKey().endsWith(file.getFileName()) || entry.getValue().isSymlink());
  }

  /// Makes the command look again at the files that another process has changed.
  public static void forgetChanged() {
    current()
        .settingsAndLocks
        .entrySet()
        .removeIf(entry -> !entry.getValue().isSameVersion(InputFile.asOfNow(entry.getKey())));
  }

  InputFile open(Path file) {
    InputFile version = look(file);
    if (isTracked(toKey(file))) {
      firstVersions.computeIfAbsent(toKey(file), _ -> version.withoutContent());
    }
    return version;
  }

  Optional<InputFile> findKnown(Path file) {
    return isSettingsOrLock(file) && !isExcluded(toKey(file))
        ? Optional.ofNullable(settingsAndLocks.get(toKey(file)))
        : Optional.empty();
  }

  private static boolean isSettingsOrLock(Path file) {
    String name = String.valueOf(file.getFileName());
    return SETTINGS_AND_LOCK_ENDINGS.contains(name.substring(name.lastIndexOf('.') + 1));
  }

  private InputFile look(Path file) {
    Path key = toKey(file);
    return isSettingsOrLock(key) && !isExcluded(key)
        ? settingsAndLocks.computeIfAbsent(key, _ -> InputFile.asOfNow(file))
        : InputFile.asOfNow(file);
  }

  /// Makes a path absolute. Does not normalize `..`, because `link/..` need not be the folder that
  /// holds the link.
  private static Path toKey(Path file) {
    Path absolute = file.toAbsolutePath();
    return absolute.toString().contains("..") ? absolute : absolute.normalize();
  }

  private boolean isExcluded(Path key) {
    return excludedFolders.stream().anyMatch(key::startsWith);
  }

  private boolean isTracked(Path key) {
    return !UNTRACKED.isBound() && !isExcluded(key);
  }

  /// Tracks the content of a file that something other than an [InputFile] reads. Returns the path.
  public static Path track(Path file) {
    InputFile _ = current().open(file);
    return file;
  }

  /// Tracks a path's existence and file type, but not its content. Returns the path.
  public static Path trackType(Path path) {
    InputFile _ = current().probeType(path);
    return path;
  }

  private InputFile probeType(Path path) {
    InputFile file = look(path);
    Path key = toKey(path);
    trackProbe(
        new FileChangeProbe.FileType(key), () -> new TreeMap<>(Map.of(key, file.describeType())));
    return file;
  }

  /// Tracks a path's ctime, or the fact that the path does not exist. Unlike [#track], this does
  /// not track a folder's contents. Returns the path.
  public static Path trackChangeTime(Path path) {
    current()
        .probeType(path)
        .stat()
        .ifPresent(stat ->
            current()
                .trackProbe(
                    new FileChangeProbe.ChangeTime(toKey(path)),
                    () -> new TreeMap<>(Map.of(toKey(path), Long.toString(stat.ctime())))));
    return path;
  }

  /// Like [Files#exists], but saves the result so that the next run can detect a change.
  public static boolean exists(Path path) {
    return current().probeType(path).exists();
  }

  /// Like [Files#isRegularFile], but saves the result so that the next run can detect a change.
  public static boolean isRegularFile(Path path) {
    return current().probeType(path).isRegularFile();
  }

  /// Like [Files#isDirectory], but saves the result so that the next run can detect a change.
  public static boolean isDirectory(Path path) {
    return current().probeType(path).isDirectory();
  }

  /// Tracks which files in a folder match a glob, so that the next run can detect added or removed
  /// files. Returns `folder`.
  public static Path trackListing(Path folder, String glob) {
    FileChangeProbe probe = new FileChangeProbe.Listing(toKey(folder), glob);
    current().trackProbe(probe, probe::execute);
    return folder;
  }

  private void trackProbe(FileChangeProbe probe, Supplier<SortedMap<Path, String>> result) {
    if (isTracked(probe.path())) {
      probeResults.computeIfAbsent(probe, _ -> result.get());
    }
  }

  /// Returns the first result of each [FileChangeProbe] that the current command has run.
  public static Map<FileChangeProbe, SortedMap<Path, String>> probes() {
    return Map.copyOf(current().probeResults);
  }

  /// Returns every file that this command has read or looked for, as it first saw the file.
  public static Map<Path, InputFile> trackedFiles() {
    return Map.copyOf(current().firstVersions);
  }

  /// Returns true if a file has changed since this command first read it.
  public static boolean hasChanged(Path file) {
    InputFile first = current().firstVersions.get(toKey(file));
    return first != null && !first.isSameVersion(InputFile.asOfNow(file));
  }
}
