package org.asaman.sync.read;

import java.net.URI;
import java.util.List;

/// Where a sync gets the wheels that the output folder lacks.
///
/// @param wheelhouses the addresses of `--wheels-from`, which are tried first and in this order
/// @param mayBuild false with `--no-build`
public record WheelSources(List<URI> wheelhouses, boolean mayBuild) {
  public static final WheelSources BUILD_ONLY = new WheelSources(List.of(), true);

  public boolean hasWheelhouse() {
    return !wheelhouses.isEmpty();
  }
}
