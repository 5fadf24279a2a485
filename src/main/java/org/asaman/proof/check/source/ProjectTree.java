package org.asaman.proof.check.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.commons.io.FilenameUtils;
import org.asaman.engine.git.CommitTree;
import org.asaman.engine.git.CommitTree.Entry;
import org.asaman.engine.git.CommitTree.Mode;
import org.asaman.proof.check.content.FilePaths;
import org.asaman.proof.check.content.SdistFiles;

/// The project's folder in a commit. Paths are relative to it, and links are followed inside the
/// repository.
///
/// @param folder empty, or with its last slash
record ProjectTree(CommitTree tree, String folder) {
  private static final int MOST_LINKS = 16;
  private static final int MOST_TARGET_BYTES = 4096;

  /// The entry itself, even if it is a link.
  Optional<Entry> entry(String path) {
    return tree.entry(folder + path);
  }

  Optional<Entry> file(String path) {
    return resolve(folder + path, MOST_LINKS).filter(Entry::isBlob);
  }

  /// The files of this path in the folders above the project.
  List<Entry> above(String path) {
    List<Entry> found = new ArrayList<>();
    String outer = folder;
    while (!outer.isEmpty()) {
      outer = FilePaths.folder(FilePaths.normal(outer));
      resolve(outer + path, MOST_LINKS).filter(Entry::isBlob).ifPresent(found::add);
    }
    return found;
  }

  Optional<byte[]> content(Entry file) {
    return tree.content(file, SdistFiles.MOST_TEXT);
  }

  String text(String path) {
    return file(path)
        .flatMap(this::content)
        .map(bytes -> new String(bytes, UTF_8).replace("\r\n", "\n"))
        .orElse("");
  }

  void walk(String path, Consumer<String> visitor) {
    tree.walk(
        FilePaths.normal(folder + path),
        entry -> {
          if (entry.isBlob()) {
            visitor.accept(entry.path().substring(folder.length()));
          }
        });
  }

  /// Where a link leads, from the top of the repository.
  Optional<String> target(Entry link) {
    return Optional.of(link)
        .filter(entry -> entry.mode() == Mode.LINK)
        .flatMap(entry -> tree.content(entry, MOST_TARGET_BYTES))
        .map(bytes -> new String(bytes, UTF_8))
        .filter(text -> !text.startsWith("/"))
        .map(text ->
            FilenameUtils.normalizeNoEndSeparator(
                (FilePaths.folder(link.path()) + text).replace('\0', '?'), true));
  }

  private Optional<Entry> resolve(String path, int linksLeft) {
    for (int end = path.length(); end > 0 && linksLeft > 0; end = path.lastIndexOf('/', end - 1)) {
      Optional<Entry> entry = tree.entry(path.substring(0, end));
      String rest = path.substring(end);
      if (entry.isPresent()) {
        return entry.get().mode() == Mode.LINK
            ? target(entry.get())
                .flatMap(target -> resolve(FilePaths.normal(target + rest), linksLeft - 1))
            : entry.filter(_ -> rest.isEmpty());
      }
    }
    return Optional.empty();
  }
}
