package org.asaman.formats.problem;

import java.nio.file.Path;
import java.util.Objects;

/// A file that pins the inputs of a build: a build lock, bundle, build record or recipe. Its kind
/// determines how errors tell the user to regenerate it.
///
/// @param strict true if a pin that cannot be checked is an error, as in verification. A build only
///   warns.
public record PinFile(Path path, Kind kind, boolean strict) {
  public PinFile(Path path, Kind kind) {
    this(path, kind, kind == Kind.RECORD_OR_RECIPE);
  }

  public static PinFile strict(Path path, Kind kind) {
    return new PinFile(path, kind, /* strict= */ true);
  }

  /// Returns the error for a pin that is inconsistent with the source, the settings or the index.
  public AsamanException invalidPin(String message) {
    return invalidPin(message, "");
  }

  /// Returns the error for an invalid pin, with a hint for the case that the file was not tampered
  /// with.
  public AsamanException invalidPin(String message, String hint) {
    return new AsamanException(new Problem.InvalidPin(this, message, hint));
  }

  /// Returns the requirements file or project folder that this build lock belongs to, inferred from
  /// the lock's path.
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
