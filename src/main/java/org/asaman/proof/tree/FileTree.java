package org.asaman.proof.tree;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import org.asaman.formats.problem.ExceptionTranslator;

/// The files of a commit, a source distribution or a wheel. A folder ends with a slash, and the top
/// folder is empty.
public interface FileTree {
  /// The largest file that is read as a whole. Larger ones are only compared by hash.
  int MAX_CONTENT_BYTES = 4 << 20;

  int MAX_METADATA_BYTES = 16 << 20;

  NavigableSet<String> paths();

  /// The file must exist.
  FileContentFingerprint fingerprint(String path);

  /// Empty if the file is missing or larger than `maxBytes` bytes. A source gives 4 MiB at most.
  Optional<byte[]> readBytes(String path, int maxBytes);

  /// A file of metadata, of at most [#MAX_METADATA_BYTES] bytes. A missing one reads as empty.
  default Optional<byte[]> readMetadataFile(String path) {
    return hasFile(path) ? readBytes(path, MAX_METADATA_BYTES) : Optional.of(new byte[0]);
  }

  /// Whether any installer makes the file executable. The file must exist.
  boolean isExecutable(String path);

  /// Whether the tree has a symbolic link at this path.
  boolean isSymlink(String path);

  /// The folders that have an entry, and no file below them. Git has none.
  default SortedSet<String> emptyDirectories() {
    return Collections.emptySortedSet();
  }

  /// Announces that these files will be read. A commit then fetches them in one request.
  default void prefetch(Collection<String> paths) {}

  /// The file must exist. Where a tree cannot stream, a file above 4 MiB looks empty.
  default InputStream open(String path) {
    return new ByteArrayInputStream(readBytes(path).orElse(new byte[0]));
  }

  default Optional<byte[]> readBytes(String path) {
    return readBytes(path, MAX_CONTENT_BYTES);
  }

  default byte[] readFirstBytes(String path, int maxBytes) {
    return ExceptionTranslator.read(path, () -> open(path), in -> in.readNBytes(maxBytes));
  }

  /// UTF-8 with LF for each CRLF; empty if the file is missing or too large.
  default String readText(String path) {
    return readBytes(path).map(bytes -> new String(bytes, UTF_8).replace("\r\n", "\n")).orElse("");
  }

  default boolean hasFile(String path) {
    return paths().contains(path);
  }

  default boolean hasDirectory(String directory) {
    return !pathsUnder(directory).isEmpty();
  }

  /// The paths below a folder.
  default NavigableSet<String> pathsUnder(String directory) {
    // `0` is the character after the slash.
    return directory.isEmpty()
        ? paths()
        : paths()
            .subSet(directory, true, directory.substring(0, directory.length() - 1) + "0", false);
  }
}
