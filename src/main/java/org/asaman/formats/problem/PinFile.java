package org.asaman.formats.problem;

import java.nio.file.Path;

/// A file that pins the inputs of a build. Its kind decides how the user renews it.
///
/// @param strict whether a pin that cannot be checked fails, as in a verification. A build only
///   warns
public record PinFile(Path path, Kind kind, boolean strict) {
  public PinFile(Path path, Kind kind) {
    this(path, kind, kind == Kind.RECORD_OR_RECIPE);
  }

  /// The error for a pin that the source, the settings or the index do not support.
  public AsamanException refuse(String what) {
    return refuse(what, "");
  }

  /// The same, with what helps if the file is honest.
  public AsamanException refuse(String what, String remedy) {
    return new AsamanException(new Problem.BadPin(this, what, remedy));
  }

  public enum Kind {
    PROJECT_LOCK,
    REQUIREMENTS_LOCK,
    BUNDLE,
    RECORD_OR_RECIPE
  }
}
