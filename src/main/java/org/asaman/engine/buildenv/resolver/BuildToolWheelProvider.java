package org.asaman.engine.buildenv.resolver;

import java.util.List;

/// Gives the wheels that stand for the pins of one package: from an index, or built here.
@FunctionalInterface
public interface BuildToolWheelProvider {

  /// The wheel that stands for a pin, in the store.
  BuildToolWheel of(String subject, PinnedBuildRequirement pin);

  default List<BuildToolWheel> of(String subject, List<PinnedBuildRequirement> pins) {
    return pins.stream().map(pin -> of(subject, pin)).toList();
  }
}
