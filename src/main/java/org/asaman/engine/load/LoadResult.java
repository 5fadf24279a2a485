package org.asaman.engine.load;

import java.util.List;
import java.util.Locale;

/// What the load test found for one wheel.
///
/// @param reason why it fails, or was not tried
public record LoadResult(Status status, String reason, List<String> imported) {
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
