package org.asaman.engine.platform;

import java.util.List;

/// A Python on a platform. A hermetic lock has pins for each such target.
///
/// @param python the minor version

public record PythonTarget(String python, Platform platform) {
  /// A platform without hermetic builds counts as the builder's, as its lock has only one target.
  public static PythonTarget of(String python, String platform) {
    return new PythonTarget(python, Platform.find(platform).orElse(Platform.BUILDER));
  }

  @Override
  public String toString() {
    return python + Platform.on(List.of(platform));
  }
}
