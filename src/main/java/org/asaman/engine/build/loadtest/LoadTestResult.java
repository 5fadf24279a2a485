package org.asaman.engine.build.loadtest;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.problem.SuggestedBuildSettings;

/// The result of importing one wheel in a sandbox. The component names are stored in JSON.
///
/// @param reason why the wheel failed to load, or was not tested
/// @param imported the modules that were imported
/// @param advice settings that may fix the failure; not stored, so only the run that tested the
///   wheel has them
public record LoadTestResult(
    Status status,
    String reason,
    List<String> imported,
    @JsonIgnore Optional<SuggestedBuildSettings> advice) {
  public LoadTestResult(Status status, String reason, List<String> imported) {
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
