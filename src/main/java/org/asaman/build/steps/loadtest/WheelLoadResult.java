package org.asaman.build.steps.loadtest;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.problem.SuggestedBuildSettings;

/// The result of importing one wheel in a sandbox. Do not rename these fields: they are stored as
/// JSON keys.
///
/// @param reason why the import failed or was skipped
/// @param imported the modules that were imported
/// @param advice settings that may fix the failure; not saved to JSON
public record WheelLoadResult(
    Status status,
    String reason,
    List<String> imported,
    @JsonIgnore Optional<SuggestedBuildSettings> advice) {
  public WheelLoadResult(Status status, String reason, List<String> imported) {
    this(status, reason, imported, Optional.empty());
  }

  public enum Status {
    LOADS,
    NOT_TRIED,
    FAILS;

    /// Returns the name used in the JSON report, such as `not-tried`.
    public String jsonName() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
