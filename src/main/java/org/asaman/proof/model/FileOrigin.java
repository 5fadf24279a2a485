package org.asaman.proof.model;

import java.util.Locale;
import java.util.Optional;

/// Where one file of a wheel comes from.
///
/// @param source the file of the source distribution that it is copied or generated from
public record FileOrigin(String path, Kind kind, Optional<String> source) {
  /// How the source distribution accounts for a file.
  public enum Kind {
    COPIED,
    /// A build writes it, and it was checked against its template or input.
    GENERATED,
    /// Not checked.
    MACHINE_CODE,
    UNEXPLAINED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
