package org.asaman.formats.problem;

import java.nio.file.Path;
import java.util.Objects;

/// A file that pins the inputs of a build. Its kind decides how the user renews it.
///
/// @param strict whether a pin that cannot be checked fails, as in a verification. A build only
///   warns
public record PinFile(Path path, Kind kind, boolean strict) {
  public PinFile(Path path, Kind kind) {
    this(path, kind, kind == Kind.RECORD_OR_RECIPE);
  }

  public static PinFile strict(Path path, Kind kind) {
    return new PinFile(path, kind, /* strict= */ true);
  }

  /// The error for a pin that the source, the settings or the index do not support.
  public AsamanException refuse(String what) {
    return refuse(what, "");
  }

  /// The same, with what helps if the file is honest.
  public AsamanException refuse(String what, String remedy) {
    return new AsamanException(new Problem.BadPin(this, what, remedy));
  }

  /// The requirements file or project folder that a lock is for, as far as its name tells.
  public String input() {
    return kind == Kind.PROJECT_LOCK
        ? Objects.toString(path.getParent(), ".")
        : path.toString()
            .replaceFirst("(?<!\\.(lock|toml|in|pip))\\.build\\.toml$", ".txt")
            .replaceFirst("\\.build\\.toml$", "");
  }

  public enum Kind {
    PROJECT_LOCK,
    REQUIREMENTS_LOCK,
    BUNDLE,
    RECORD_OR_RECIPE
  }
}
