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

/// The project's files as one command has read them. Each is opened and parsed once, however many
/// readers need it. The list of these files tells the next run whether anything has changed.
///
/// Only the thread inside [#during] gets cached values. Other threads read from the disk each time,
/// and their files are listed if they were started inside [#acrossThreads].
public final class FileSnapshot {
  private static final ScopedValue<FileSnapshot> CURRENT = ScopedValue.newInstance();
  private static final InheritableThreadLocal<FileSnapshot> INHERITED =
      new InheritableThreadLocal<>();

  /// The state of each file when it was first asked for.
  private final Map<Path, Optional<Stamp>> stamps = new ConcurrentHashMap<>();

  /// The first answer to each lookup, by the text of the lookup.
  private final Map<String, SortedMap<Path, String>> lookups = new ConcurrentHashMap<>();

  private final Map<Key, Object> values = new HashMap<>();

  private record Stamp(@Nullable Object inode, long size, FileTime modified) {}

  /// A file that this command has rewritten has a new stamp, and is read again.
  private record Key(Path file, Optional<Stamp> stamp, Object format) {}

  private FileSnapshot() {}

  /// Runs a command with a snapshot. A nested call shares that of its caller.
  public static <T, X extends Throwable> T during(ScopedValue.CallableOp<T, X> command) throws X {
    return CURRENT.isBound()
        ? command.call()
        : ScopedValue.where(CURRENT, new FileSnapshot()).call(command);
  }

  /// Like [#during], but also lists what the threads read that the command starts. A server must
  /// not run in here, as the list would grow without end.
  public static <T, X extends Throwable> T acrossThreads(ScopedValue.CallableOp<T, X> command)
      throws X {
    return during(() -> {
      FileSnapshot outer = INHERITED.get();
      INHERITED.set(CURRENT.get());
      try {
        return command.call();
      } finally {
        INHERITED.set(outer);
      }
    });
  }

  private static @Nullable FileSnapshot current() {
    return CURRENT.isBound() ? CURRENT.get() : INHERITED.get();
  }

  /// Returns what `parser` gave for this file and `format` before, or else calls it.
  @SuppressWarnings("unchecked")
  public static <T, X extends Throwable> T parse(
      Path file, Object format, ScopedValue.CallableOp<T, X> parser) throws X {
    track(file);
    if (!CURRENT.isBound()) {
      return parser.call();
    }
    Key key = new Key(file.toAbsolutePath(), stamp(file), format);
    Map<Key, Object> values = CURRENT.get().values;
    T value = (T) values.get(key);
    if (value == null) {
      value = parser.call();
      values.put(key, value);
    }
    return value;
  }

  /// Reads at most `limit` bytes. The caller must not change them.
  public static byte[] read(Path file, int limit) throws IOException {
    return parse(
        file,
        Math.min(limit, Files.size(file)),
        () -> {
          try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(limit);
          }
        });
  }

  /// Adds a path to the [#files], and returns it. Call it where a missing file matters too.
  public static Path track(Path file) {
    FileSnapshot snapshot = current();
    if (snapshot != null) {
      snapshot.stamps.computeIfAbsent(file.toAbsolutePath(), FileSnapshot::stamp);
    }
    return file;
  }

  /// Records whether a path exists and what type it has, and returns it. Its content may change.
  public static Path trackType(Path path) {
    add(new FileSystemQuery.FileType(path.toAbsolutePath()));
    return path;
  }

  /// Like [Files#exists], and records the answer.
  public static boolean exists(Path path) {
    return Files.exists(trackType(path));
  }

  /// Like [Files#isRegularFile], and records the answer.
  public static boolean isRegularFile(Path path) {
    return Files.isRegularFile(trackType(path));
  }

  /// Like [Files#isDirectory], and records the answer.
  public static boolean isDirectory(Path path) {
    return Files.isDirectory(trackType(path));
  }

  /// Records which entries of a folder match a glob, and returns the folder.
  public static Path trackListing(Path folder, String glob) {
    add(new FileSystemQuery.Listing(folder.toAbsolutePath(), glob));
    return folder;
  }

  private static void add(FileSystemQuery lookup) {
    FileSnapshot snapshot = current();
    if (snapshot != null) {
      snapshot.lookups.computeIfAbsent(lookup.text(), _ -> lookup.answer());
    }
  }

  /// Visits every lookup of this command, with its first answer.
  public static void forEachLookup(BiConsumer<FileSystemQuery, SortedMap<Path, String>> visitor) {
    CURRENT.get().lookups.forEach((text, answer) -> visitor.accept(FileSystemQuery.parse(text), answer));
  }

  /// Every file that this command has read or looked for.
  public static List<Path> files() {
    return List.copyOf(CURRENT.get().stamps.keySet());
  }

  /// Whether one of the [#files] has changed since this command first asked for it.
  public static boolean hasChanged(Path file) {
    return !stamp(file).equals(CURRENT.get().stamps.get(file));
  }

  private static Optional<Stamp> stamp(Path file) {
    try {
      BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
      return Optional.of(
          new Stamp(attributes.fileKey(), attributes.size(), attributes.lastModifiedTime()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
