package org.asaman.check.compare.filetree;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.MachineCode;

/// A read-only view of the files in a Git commit, sdist, wheel or directory. A directory path ends
/// with a slash, and the root directory is the empty string.
public interface FileTree {
  /// The default size limit for reading a file into memory. Larger files are compared only by hash.
  int MAX_CONTENT_BYTES = 4 << 20;

  int MAX_METADATA_BYTES = 16 << 20;

  NavigableSet<String> paths();

  /// Returns the hashes and size of the file at `path`, which must exist.
  FileContentFingerprint fingerprint(String path);

  /// Reads a file, or returns empty if the file is missing or larger than `maxBytes`. To bound
  /// memory use, an implementation may lower the limit to [#MAX_CONTENT_BYTES].
  Optional<byte[]> readBytes(String path, int maxBytes);

  /// Reads a file such as `METADATA` or `RECORD`, treating a missing file as zero bytes long.
  /// Returns `Optional.empty()` if the file is too large.
  default Optional<byte[]> readMetadataFile(String path) {
    return hasFile(path) ? readBytes(path, MAX_METADATA_BYTES) : Optional.of(new byte[0]);
  }

  /// Returns true if the file at `path`, which must exist, is executable. In a wheel, this means
  /// that pip or uv would install the file as executable.
  boolean isExecutable(String path);

  boolean isSymlink(String path);

  /// Returns the directories that contain no files at any depth. A Git commit never has such
  /// directories.
  default SortedSet<String> emptyDirectories() {
    return Collections.emptySortedSet();
  }

  /// Hints that the given files will be read soon, so that a Git-backed tree can fetch them in one
  /// request.
  default void prefetch(Collection<String> paths) {}

  /// Opens the file at `path`, which must exist.
  default InputStream open(String path) {
    // This default buffers the file in memory, so a file larger than `MAX_CONTENT_BYTES` gives an
    // empty stream.
    return new ByteArrayInputStream(readBytes(path).orElse(new byte[0]));
  }

  default Optional<byte[]> readBytes(String path) {
    return readBytes(path, MAX_CONTENT_BYTES);
  }

  default byte[] readFirstBytes(String path, int maxBytes) {
    return ExceptionTranslator.read(path, () -> open(path), in -> in.readNBytes(maxBytes));
  }

  /// Returns true if the file at `path` is a native binary, judging by its name and its first
  /// bytes.
  default boolean isMachineCode(String path) {
    return MachineCode.hasBinaryNameAndHeader(path, maxBytes -> readFirstBytes(path, maxBytes));
  }

  /// Reads a file as UTF-8 and replaces each CRLF with LF. Returns an empty string if the file is
  /// missing or too large.
  default String readText(String path) {
    return readBytes(path).map(bytes -> new String(bytes, UTF_8).replace("\r\n", "\n")).orElse("");
  }

  default boolean hasFile(String path) {
    return paths().contains(path);
  }

  /// Returns true if both trees have a file at `path`, with identical content.
  default boolean hasSameFile(FileTree other, String path) {
    return hasFile(path)
        && other.hasFile(path)
        && fingerprint(path).equals(other.fingerprint(path));
  }

  /// Like [#hasSameFile], but text files may differ in their line endings (CRLF or LF).
  default boolean hasSameLines(FileTree other, String path) {
    return hasFile(path)
        && other.hasFile(path)
        && fingerprint(path).equalsIgnoringLineEndings(other.fingerprint(path));
  }

  default boolean hasDirectory(String directory) {
    return !pathsUnder(directory).isEmpty();
  }

  /// Returns the paths of all files in `directory` and its subdirectories.
  default NavigableSet<String> pathsUnder(String directory) {
    // `0` follows `/` in ASCII, so the range from `dir/` to `dir0` holds exactly the paths under
    // `dir/`.
    return directory.isEmpty()
        ? paths()
        : paths()
            .subSet(directory, true, directory.substring(0, directory.length() - 1) + "0", false);
  }
}
