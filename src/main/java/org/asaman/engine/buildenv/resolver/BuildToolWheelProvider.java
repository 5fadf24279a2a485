package org.asaman.engine.buildenv.resolver;

import java.util.List;

/// Provides the wheels for a package's pinned build requirements, either downloaded or built from
/// source.
@FunctionalInterface
public interface BuildToolWheelProvider {

  /// Returns the wheel for a pin, after making sure that it is in the cache.
  ///
  /// @param subject the package being built, for error messages
  BuildToolWheel fetch(String subject, PinnedBuildRequirement pin);

  default List<BuildToolWheel> fetchAll(String subject, List<PinnedBuildRequirement> pins) {
    return pins.stream().map(pin -> fetch(subject, pin)).toList();
  }
}
