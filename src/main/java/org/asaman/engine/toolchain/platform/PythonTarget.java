package org.asaman.engine.toolchain.platform;

import java.util.List;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.config.PythonName;

/// A Python on a platform. A hermetic lock has pins for each such target.
///
/// @param python the minor version, such as `3.14` or `3.14t`

public record PythonTarget(String python, Platform platform) {
  /// A platform without hermetic builds counts as the builder's, as its lock has only one target.
  public static PythonTarget of(String python, String platform) {
    return new PythonTarget(python, Platform.find(platform).orElse(Platform.BUILDER));
  }

  /// Whether markers have the same values for both, as they do for 3.14 and 3.14t.
  public boolean hasMarkersOf(PythonTarget other) {
    return platform == other.platform
        && PythonName.of(python).version().equals(PythonName.of(other.python).version());
  }

  /// Whether this entry of `only-binary` takes the published wheel here.
  public boolean isCoveredBy(OnlyBinary entry) {
    return entry.platform().map(platform.toString()::equals).orElse(true)
        && entry.python().map(python::equals).orElse(true);
  }

  @Override
  public String toString() {
    return python + Platform.on(List.of(platform));
  }
}
