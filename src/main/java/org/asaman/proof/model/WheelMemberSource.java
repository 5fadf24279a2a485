package org.asaman.proof.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;
import java.util.Optional;

/// Where one file of a wheel comes from.
///
/// @param source the file of the source distribution that it is copied or generated from
/// @param explainedBy the name of the file rule that explains it, unless it is an exact copy
public record WheelMemberSource(
    String path,
    Kind kind,
    Optional<String> source,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) @JsonProperty("explained-by")
        Optional<String> explainedBy) {
  public WheelMemberSource(String path, Kind kind, Optional<String> source) {
    this(path, kind, source, Optional.empty());
  }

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
