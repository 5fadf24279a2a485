package org.asaman.formats.project;

import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;

/// Detects Git LFS pointers: the small placeholder files that git checks out when LFS is not
/// installed.
public final class GitLfsPointerDetector {
  private static final String POINTER_PREFIX = "version https://git-lfs.github.com/spec/";

  private GitLfsPointerDetector() {}

  public static boolean isPointer(Path file) {
    return ProjectDependencyFiles.readPrefix(file, POINTER_PREFIX.length()).equals(POINTER_PREFIX);
  }

  /// Throws if the file is a Git LFS pointer instead of a wheel.
  public static void rejectPointer(Path file) {
    if (isPointer(file)) {
      throw AsamanException.badFile(
          file,
          "the file is a Git LFS pointer, not the wheel itself",
          Hint.command("to download the wheel, run", "git", "lfs", "pull"),
          Hint.of("in GitHub Actions, set `lfs: true` for actions/checkout"));
    }
  }
}
