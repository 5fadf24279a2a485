package org.asaman.engine.buildenv.resolver;

import java.util.List;

/// Gives the wheels that stand for the pins of one package: from an index, or built here.
@FunctionalInterface
public interface ToolWheels {

  /// The wheel that stands for a pin, in the store.
  ToolWheel of(String subject, BuildPin pin);

  default List<ToolWheel> of(String subject, List<BuildPin> pins) {
    return pins.stream().map(pin -> of(subject, pin)).toList();
  }
}
