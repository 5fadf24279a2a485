package org.asaman.formats.project;

import java.nio.file.Path;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;

/// The short text that a checkout without Git LFS has in place of a large file.
public final class LfsPointer {
  private static final String START = "version https://git-lfs.github.com/spec/";

  private LfsPointer() {}

  public static boolean is(Path file) {
    return ProjectFiles.start(file, START.length()).equals(START);
  }

  /// Throws if a wheel is one.
  public static void refuse(Path file) {
    if (is(file)) {
      throw new AsamanException(problem(file));
    }
  }

  public static Problem problem(Path file) {
    return new Problem.BadFile(
        file.toString(),
        "is a pointer of Git LFS, and not the wheel",
        "run git lfs pull, or give actions/checkout the input lfs: true");
  }
}
