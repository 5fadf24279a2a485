package org.asaman.engine.build.loadtest;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.problem.SuggestedBuildSettings;

/// What the load test found for one wheel.
///
/// @param reason why it fails, or was not tried
/// @param advice the settings that may make it load. Only the run that tried the wheel has them
public record LoadTestResult(
    Status status, String reason, List<String> imported, @JsonIgnore Optional<SuggestedBuildSettings> advice) {
  public LoadTestResult(Status status, String reason, List<String> imported) {
    this(status, reason, imported, Optional.empty());
  }

  public enum Status {
    LOADS,
    NOT_TRIED,
    FAILS;

    /// As the JSON report has it.
    public String word() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
