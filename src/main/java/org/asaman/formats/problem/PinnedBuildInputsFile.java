package org.asaman.formats.problem;

import java.nio.file.Path;
import java.util.Objects;

/// The path and type of a file that pins a build's inputs, such as the build lock.
///
/// @param kind determines which command an error message suggests for regenerating the file
/// @param strict true to fail if a pinned package cannot be verified, for example because the index
///   is down; false to only warn
public record PinnedBuildInputsFile(Path path, Kind kind, boolean strict) {
  public PinnedBuildInputsFile(Path path, Kind kind) {
    this(path, kind, kind == Kind.RECORD_OR_RECIPE);
  }

  public static PinnedBuildInputsFile strict(Path path, Kind kind) {
    return new PinnedBuildInputsFile(path, kind, /* strict= */ true);
  }

  /// Returns the error for an entry in this file that contradicts the package's source, the user's
  /// settings or the index.
  ///
  /// @param hints the fixes to suggest in case nobody has tampered with the file
  public AsamanException invalidPin(String message, Hint... hints) {
    return invalidPin(Message.of(message, hints));
  }

  public AsamanException invalidPin(Message message) {
    return new AsamanException(new Problem.InvalidPin(this, message));
  }

  /// Infers from this lock's path which requirements file or project folder it was generated from.
  /// For example, `requirements.build.toml` gives `requirements.txt`.
  public String inputPath() {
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
