package org.asaman.formats.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileSnapshot;

/// Reads which commit is checked out, without running git.
final class GitHead {
  private static final long LIMIT = 64L << 20;

  private GitHead() {}

  /// Empty outside a repository, and if its files do not say.
  static Optional<String> of(Path folder) {
    try {
      for (Path each = folder; each != null; each = each.getParent()) {
        Path git = each.resolve(".git");
        if (FileSnapshot.exists(git)) {
          return commit(
              FileSnapshot.isDirectory(git)
                  ? git
                  : each.resolve(text(git).replaceFirst("^gitdir: ", "")));
        }
      }
      return Optional.empty();
    } catch (IOException | InvalidPathException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> commit(Path git) throws IOException {
    String head = text(git.resolve("HEAD")).replaceFirst("^ref: ", "");
    Path common = git.resolve(text(git.resolve("commondir")));
    Stream<String> packed =
        text(common.resolve("packed-refs"))
            .lines()
            .filter(line -> line.endsWith(" " + head))
            .map(line -> line.split(" ", 2)[0]);
    return Stream.concat(Stream.of(head, text(common.resolve(head))), packed)
        .filter(id -> id.matches("[0-9a-f]{40,64}"))
        .findFirst();
  }

  private static String text(Path file) throws IOException {
    return Files.isRegularFile(FileSnapshot.track(file)) && Files.size(file) <= LIMIT
        ? Files.readString(file).strip()
        : "";
  }
}
