package org.asaman.host.platform;

import java.util.List;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.config.PythonVersionName;

/// A Python version and a platform to build wheels for. `asaman lock --hermetic` pins the build
/// tools for each such pair.
///
/// @param python the minor version, such as `3.14` or `3.14t`
public record PythonBuildTarget(String python, LinuxTargetPlatform platform) {
  /// Creates a target from a Python version and a platform name such as `linux-aarch64`.
  ///
  /// An unknown platform, such as macOS, gets `linux-x86_64` as a placeholder. The placeholder
  /// cannot clash with a real Linux target, because a build lock file for such a platform lists no
  /// other platform.
  public static PythonBuildTarget of(String python, String platform) {
    return new PythonBuildTarget(
        python, LinuxTargetPlatform.find(platform).orElse(LinuxTargetPlatform.BUILD_HOST));
  }

  /// Returns true if both targets have the same environment marker values, as 3.14 and 3.14t do.
  public boolean hasSameMarkersAs(PythonBuildTarget other) {
    return platform == other.platform
        && PythonVersionName.of(python)
            .version()
            .equals(PythonVersionName.of(other.python).version());
  }

  /// Returns true if the `only-binary` entry applies to this Python version and platform.
  public boolean isCoveredBy(OnlyBinaryOptionValue entry) {
    return entry.platform().map(platform.toString()::equals).orElse(true)
        && entry.python().map(python::equals).orElse(true);
  }

  @Override
  public String toString() {
    return python + LinuxTargetPlatform.messageSuffix(List.of(platform));
  }
}
