package org.asaman.formats.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Reads which commit is checked out, without running git.
final class GitHeadReader {
  private static final long MAX_FILE_BYTES = 64L << 20;

  private GitHeadReader() {}

  /// Returns the `HEAD` commit of the repository that contains the folder. Returns empty outside a
  /// repository, or if `HEAD` cannot be resolved.
  static Optional<String> findCommit(Path folder) {
    try {
      for (Path ancestor = folder; ancestor != null; ancestor = ancestor.getParent()) {
        Path dotGit = ancestor.resolve(".git");
        if (FileAccessTracker.exists(dotGit)) {
          return resolveHead(
              FileAccessTracker.isDirectory(dotGit)
                  ? dotGit
                  : ancestor.resolve(readOrEmpty(dotGit).replaceFirst("^gitdir: ", "")));
        }
      }
      return Optional.empty();
    } catch (IOException | InvalidPathException _) {
      return Optional.empty();
    }
  }

  private static Optional<String> resolveHead(Path gitDir) throws IOException {
    String head = readOrEmpty(gitDir.resolve("HEAD")).replaceFirst("^ref: ", "");
    Path commonDir = gitDir.resolve(readOrEmpty(gitDir.resolve("commondir")));
    Stream<String> packedCommits =
        readOrEmpty(commonDir.resolve("packed-refs"))
            .lines()
            .filter(line -> line.endsWith(" " + head))
            .map(line -> line.split(" ", 2)[0]);
    return Stream.concat(Stream.of(head, readOrEmpty(commonDir.resolve(head))), packedCommits)
        .filter(id -> id.matches("[0-9a-f]{40,64}"))
        .findFirst();
  }

  private static String readOrEmpty(Path file) throws IOException {
    return Files.isRegularFile(FileAccessTracker.track(file)) && Files.size(file) <= MAX_FILE_BYTES
        ? Files.readString(file).strip()
        : "";
  }
}
