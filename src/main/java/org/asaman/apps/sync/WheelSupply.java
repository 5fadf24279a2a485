package org.asaman.apps.sync;

import java.net.URI;
import java.util.List;

/// How a sync gets the wheels that the output folder lacks.
///
/// @param places where it looks for them first, in this order
public record WheelSupply(List<URI> places, boolean mayBuild) {
  static final WheelSupply BUILDS = new WheelSupply(List.of(), true);

  boolean hasPlaces() {
    return !places.isEmpty();
  }
}
