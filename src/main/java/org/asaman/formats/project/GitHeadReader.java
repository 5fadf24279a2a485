package org.asaman.formats.project;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;

/// Reads which commit is checked out, without running git.
public final class GitHeadReader {
  private static final long MAX_FILE_BYTES = 64L << 20;

  private GitHeadReader() {}

  /// Returns the `HEAD` commit of the repository that contains the folder. Returns empty outside a
  /// repository, or if `HEAD` cannot be resolved.
  public static Optional<String> findCommit(Path folder) {
    try {
      Optional<Path> gitDir = findGitDir(folder);
      return gitDir.isPresent() ? resolveHead(gitDir.get()) : Optional.empty();
    } catch (IOException | InvalidPathException _) {
      return Optional.empty();
    }
  }

  /// Tracks the tags of the repository that contains `folder`, so that a changed tag invalidates
  /// the command's cached result.
  public static void trackTags(Path folder) {
    try {
      Optional<Path> gitDir = findGitDir(folder);
      if (gitDir.isPresent()) {
        Path commonDir = findCommonDir(gitDir.get());
        FileAccessTracker.track(commonDir.resolve("packed-refs"));
        FileAccessTracker.track(commonDir.resolve("refs/tags"));
      }
    } catch (IOException | InvalidPathException _) {
      // An unreadable repository is treated as having no tags.
    }
  }

  private static Optional<Path> findGitDir(Path folder) throws IOException {
    for (Path ancestor = folder; ancestor != null; ancestor = ancestor.getParent()) {
      Path dotGit = ancestor.resolve(".git");
      if (FileAccessTracker.exists(dotGit)) {
        return Optional.of(
            FileAccessTracker.isDirectory(dotGit)
                ? dotGit
                : ancestor.resolve(readOrEmpty(dotGit).replaceFirst("^gitdir: ", "")));
      }
    }
    return Optional.empty();
  }

  /// Returns the folder with the branches and tags, which all worktrees of a repository share.
  private static Path findCommonDir(Path gitDir) throws IOException {
    return gitDir.resolve(readOrEmpty(gitDir.resolve("commondir")));
  }

  private static Optional<String> resolveHead(Path gitDir) throws IOException {
    String head = readOrEmpty(gitDir.resolve("HEAD")).replaceFirst("^ref: ", "");
    Path commonDir = findCommonDir(gitDir);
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
    return InputFile.of(file).isRegularFile() && Files.size(file) <= MAX_FILE_BYTES
        ? Files.readString(file).strip()
        : "";
  }
}
