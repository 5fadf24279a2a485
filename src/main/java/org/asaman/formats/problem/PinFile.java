package org.asaman.formats.problem;

import java.nio.file.Path;

/// A file that pins the inputs of a build. Its kind decides how the user renews it.
public record PinFile(Path path, Kind kind) {
  public enum Kind {
    PROJECT_LOCK,
    REQUIREMENTS_LOCK,
    BUNDLE,
    RECORD_OR_RECIPE
  }
}
