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
  int MOST_TEXT = 4 << 20;

  int MOST_METADATA = 16 << 20;

  NavigableSet<String> paths();

  /// The file must exist.
  FileContentFingerprint fingerprint(String path);

  /// Empty if the file is missing or larger than `most` bytes. A source gives 4 MiB at most.
  Optional<byte[]> content(String path, int most);

  /// A file of metadata, of at most [#MOST_METADATA] bytes. A missing one reads as empty.
  default Optional<byte[]> metadata(String path) {
    return has(path) ? content(path, MOST_METADATA) : Optional.of(new byte[0]);
  }

  /// Whether any installer makes the file executable. The file must exist.
  boolean isExecutable(String path);

  /// Whether the tree has a symbolic link at this path.
  boolean isLink(String path);

  /// The folders that have an entry, and no file below them. Git has none.
  default SortedSet<String> emptyFolders() {
    return Collections.emptySortedSet();
  }

  /// Announces that these files will be read. A commit then fetches them in one request.
  default void prefetch(Collection<String> paths) {}

  /// The file must exist. Where a tree cannot stream, a file above 4 MiB looks empty.
  default InputStream open(String path) {
    return new ByteArrayInputStream(content(path).orElse(new byte[0]));
  }

  default Optional<byte[]> content(String path) {
    return content(path, MOST_TEXT);
  }

  default byte[] head(String path, int length) {
    return ExceptionTranslator.read(path, () -> open(path), in -> in.readNBytes(length));
  }

  /// UTF-8 with LF for each CRLF; empty if the file is missing or too large.
  default String text(String path) {
    return content(path).map(bytes -> new String(bytes, UTF_8).replace("\r\n", "\n")).orElse("");
  }

  default boolean has(String path) {
    return paths().contains(path);
  }

  default boolean hasFolder(String folder) {
    return !below(folder).isEmpty();
  }

  /// The paths below a folder.
  default NavigableSet<String> below(String folder) {
    // `0` is the character after the slash.
    return folder.isEmpty()
        ? paths()
        : paths().subSet(folder, true, folder.substring(0, folder.length() - 1) + "0", false);
  }
}
