package org.asaman.build.buildenv.resolver;

import java.util.List;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;

/// Provides the wheels for a package's pinned build requirements, either downloaded or built from
/// source.
@FunctionalInterface
public interface BuildToolWheelProvider {

  /// Returns the wheel for a pinned requirement. Downloads or builds the wheel if it is not cached
  /// yet.
  ///
  /// @param packageLabel the package being built, such as `foo 1.0`, for error messages
  BuildToolWheel fetch(String packageLabel, PinnedBuildRequirement pin);

  default List<BuildToolWheel> fetchAll(String packageLabel, List<PinnedBuildRequirement> pins) {
    return pins.stream().map(pin -> fetch(packageLabel, pin)).toList();
  }
}
