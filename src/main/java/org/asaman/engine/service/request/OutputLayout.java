package org.asaman.engine.service.request;

import java.nio.file.Path;

/// What a run writes into the output folder.
public enum OutputLayout {
  /// Wheels, each beside its record.
  WHEELS,
  /// Those, and the source distributions.
  WITH_SOURCES,
  /// Only what can be uploaded. The records lie in a hidden folder.
  RELEASE;

  /// The folder for records and signatures.
  public Path records(Path output) {
    return this == RELEASE ? output.resolve(".records") : output;
  }
}
