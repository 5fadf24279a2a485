package org.asaman.sync.read;

import java.net.URI;
import java.util.List;

/// Where a sync gets the wheels that the output folder lacks.
///
/// @param wheelhouses the `--wheels-from` URLs, which are tried in order before building
/// @param mayBuild false with `--no-build`
public record WheelSources(List<URI> wheelhouses, boolean mayBuild) {
  public static final WheelSources BUILD_ONLY = new WheelSources(List.of(), true);

  public boolean hasWheelhouse() {
    return !wheelhouses.isEmpty();
  }
}
