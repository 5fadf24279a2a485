package org.asaman.formats.project;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;

/// Detects Git LFS pointers: the small placeholder files that git checks out when LFS is not
/// installed.
public final class GitLfsPointerDetector {
  private static final String POINTER_PREFIX = "version https://git-lfs.github.com/spec/";

  private static final int MAX_POINTER_BYTES = 1024;

  public static final List<Hint> PULL_HINTS =
      List.of(
          Hint.command("to download the files, run", "git", "lfs", "pull"),
          Hint.of("in GitHub Actions, set `lfs: true` for actions/checkout"));

  private GitLfsPointerDetector() {}

  /// Returns the paths of an archive whose files are Git LFS pointers. Skips test directories.
  ///
  /// @param reader returns the content of a file, unless it is larger than the given size
  public static List<String> findPointers(
      Collection<String> paths, BiFunction<String, Integer, Optional<byte[]>> reader) {
    return paths.stream()
        .filter(path -> !path.matches("(?s)(.*/)?tests?/.*"))
        .filter(path ->
            reader
                .apply(path, MAX_POINTER_BYTES)
                .filter(content -> new String(content, ISO_8859_1).startsWith(POINTER_PREFIX))
                .isPresent())
        .toList();
  }

  public static boolean isPointer(Path file) {
    return ProjectDependencyFiles.readPrefix(file, POINTER_PREFIX.length()).equals(POINTER_PREFIX);
  }

  /// Throws if the file is a Git LFS pointer instead of a wheel.
  public static void rejectPointer(Path file) {
    if (isPointer(file)) {
      throw AsamanException.badFile(
          file,
          "the file is a Git LFS pointer, not the wheel itself",
          PULL_HINTS.toArray(Hint[]::new));
    }
  }
}
