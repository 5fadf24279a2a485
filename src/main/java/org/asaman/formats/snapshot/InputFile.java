package org.asaman.formats.snapshot;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.asaman.formats.problem.ExceptionTranslator;

/// A file as a command saw it. Use this class to read any file of the user, so that the next run
/// notices a change.
///
/// A command looks at each settings or lock file once, and reads and parses it once. So all its
/// steps work on the same version of that file, until the command itself replaces it.
public final class InputFile {
  private final Path path;
  private final Optional<UnixFileStat> entry;
  private final Optional<UnixFileStat> target;
  private final Map<Object, Object> parsed = new ConcurrentHashMap<>();
  private byte[] content = new byte[0];
  private int readLimit;

  private InputFile(Path path, Optional<UnixFileStat> entry, Optional<UnixFileStat> target) {
    this.path = path;
    this.entry = entry;
    this.target = target;
  }

  /// Returns the current command's view of a file, which need not exist.
  public static InputFile of(Path path) {
    return FileAccessTracker.current().open(path);
  }

  /// Returns the command's view of a file if it has one, and otherwise looks without tracking.
  public static InputFile peek(Path path) {
    return FileAccessTracker.current().findKnown(path).orElseGet(() -> asOfNow(path));
  }

  /// Looks at the file system, whatever the command has seen before.
  public static InputFile asOfNow(Path path) {
    Optional<UnixFileStat> entry = ExceptionTranslator.tryRead(() -> UnixFileStat.of(path));
    return new InputFile(
        path,
        entry,
        entry.filter(UnixFileStat::isSymlink).isPresent()
            ? ExceptionTranslator.tryRead(() -> UnixFileStat.ofTarget(path))
            : entry);
  }

  /// The state of the file, or of the target of a link. It is empty if that does not exist.
  public Optional<UnixFileStat> stat() {
    return target;
  }

  public boolean exists() {
    return target.isPresent();
  }

  public boolean isRegularFile() {
    return target.filter(UnixFileStat::isRegularFile).isPresent();
  }

  public boolean isDirectory() {
    return target.filter(UnixFileStat::isDirectory).isPresent();
  }

  public boolean isSymlink() {
    return entry.filter(UnixFileStat::isSymlink).isPresent();
  }

  /// Whether the folder has this name, if only for a broken link.
  public boolean hasEntry() {
    return entry.isPresent();
  }

  /// Unlike the opposite of [#exists], this is false for a link that cannot be followed.
  public boolean isMissing() {
    return !exists() && (!isSymlink() || Files.notExists(path));
  }

  public long size() {
    return target.map(UnixFileStat::size).orElse(0L);
  }

  /// Returns at most `maxBytes` of the file. The caller must not modify the array.
  public synchronized byte[] read(int maxBytes) throws IOException {
    if (content.length == readLimit && readLimit < maxBytes) {
      try (InputStream in = Files.newInputStream(path)) {
        content = in.readNBytes(maxBytes);
        readLimit = maxBytes;
      }
    }
    return content.length > maxBytes ? Arrays.copyOf(content, maxBytes) : content;
  }

  /// Opens a file, or the content that the command has read if it is a settings or lock file.
  public static InputStream open(Path path) throws IOException {
    Optional<InputFile> known = FileAccessTracker.current().findKnown(path);
    return known.isPresent()
        ? new ByteArrayInputStream(known.get().read(Integer.MAX_VALUE))
        : Files.newInputStream(path);
  }

  /// Calls `parser`, unless the file has been parsed in this format before.
  ///
  /// @param format any value that tells this way of parsing from the others
  @SuppressWarnings("unchecked")
  public <T> T parse(Object format, Supplier<T> parser) {
    // A parser may parse the same file in another format, which `computeIfAbsent` forbids.
    T value = (T) parsed.get(format);
    if (value == null) {
      value = parser.get();
      parsed.put(format, value);
    }
    return value;
  }

  /// Returns the answer to a [FileChangeProbe.FileType].
  public String describeType() {
    if (!exists()) {
      return isSymlink() ? "broken link" : "missing";
    }
    boolean isProgram = (target.orElseThrow().mode() & 0111) != 0 && Files.isExecutable(path);
    return (isDirectory() ? "folder " : isProgram ? "program " : "file ") + realPath();
  }

  public Path realPath() {
    return parse(Path.class, () -> resolve(path));
  }

  /// Resolves the links in a path. One that does not exist is only made absolute and normalized.
  public static Path realPathOf(Path path) {
    return FileAccessTracker.current()
        .findKnown(path)
        .map(InputFile::realPath)
        .orElseGet(() -> resolve(path));
  }

  private static Path resolve(Path path) {
    return ExceptionTranslator.tryRead(path::toRealPath)
        .orElseGet(() -> path.toAbsolutePath().normalize());
  }

  public boolean isReadable() {
    return parse(AccessMode.READ, () -> Files.isReadable(path));
  }

  /// Returns a view that keeps no content in memory.
  InputFile withoutContent() {
    return new InputFile(path, entry, target);
  }

  /// Whether both views show the same file with the same size and modification time.
  public boolean isSameVersion(InputFile other) {
    return version().equals(other.version());
  }

  private Optional<List<Long>> version() {
    return target.map(stat -> List.of(stat.inode(), stat.size(), stat.mtime()));
  }
}
