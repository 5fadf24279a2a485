package org.asaman.formats.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The project's files as one command has read them. Each is opened and parsed once, however many
/// readers need it. The list of these files tells the next run whether anything has changed.
///
/// It serves only the thread inside [#during]. Other threads read from the disk each time.
public final class FileSnapshot {
  private static final ScopedValue<FileSnapshot> CURRENT = ScopedValue.newInstance();

  /// The state of each file when it was first asked for.
  private final Map<Path, Optional<Stamp>> stamps = new LinkedHashMap<>();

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

  /// Returns what `parser` gave for this file and `format` before, or else calls it.
  @SuppressWarnings("unchecked")
  public static <T, X extends Throwable> T parse(
      Path file, Object format, ScopedValue.CallableOp<T, X> parser) throws X {
    if (!CURRENT.isBound()) {
      return parser.call();
    }
    Key key = new Key(file.toAbsolutePath(), stamp(track(file)), format);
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
    if (CURRENT.isBound()) {
      CURRENT.get().stamps.computeIfAbsent(file.toAbsolutePath(), FileSnapshot::stamp);
    }
    return file;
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
