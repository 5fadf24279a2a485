package org.asaman.engine.toolchain.platform;

import java.util.List;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.config.PythonName;

/// A Python version on a platform. A hermetic build lock has pins for each target.
///
/// @param python the minor version, such as `3.14` or `3.14t`

public record PythonTarget(String python, Platform platform) {
  /// Creates a target from a platform name. A platform without hermetic builds maps to
  /// [Platform#BUILD_HOST], since its build lock has only one target anyway.
  public static PythonTarget of(String python, String platform) {
    return new PythonTarget(python, Platform.find(platform).orElse(Platform.BUILD_HOST));
  }

  /// Returns true if both targets have the same environment marker values, as 3.14 and 3.14t do.
  public boolean hasSameMarkersAs(PythonTarget other) {
    return platform == other.platform
        && PythonName.of(python).version().equals(PythonName.of(other.python).version());
  }

  /// Returns true if the `only-binary` entry applies to this Python version and platform.
  public boolean isCoveredBy(OnlyBinary entry) {
    return entry.platform().map(platform.toString()::equals).orElse(true)
        && entry.python().map(python::equals).orElse(true);
  }

  @Override
  public String toString() {
    return python + Platform.messageSuffix(List.of(platform));
  }
}
