package org.asaman.proof.result;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;

/// The results of the update check in one run, by release.
public record UpdateSummary(Map<Release, UpdateCheckResult> results) {

  public static UpdateSummary of(List<WheelVerificationResult> wheels) {
    Map<Release, UpdateCheckResult> results = new TreeMap<>();
    for (WheelVerificationResult wheel : wheels) {
      wheel
          .update()
          .ifPresent(update -> results.put(wheel.artifact().release().orElseThrow(), update));
    }
    return new UpdateSummary(results);
  }

  /// Returns one warning with the number of updates whose code host did not answer. It omits their
  /// names, because the report already lists each update.
  public Optional<Message> createWarning() {
    List<UpdateCheckResult> incomplete =
        results.values().stream().filter(UpdateCheckResult::isIncomplete).toList();
    return incomplete.stream()
        .findFirst()
        .map(first ->
            Message.of(
                    "could not fetch the repository of "
                        + ProblemFormatter.pluralize(incomplete.size(), "update"))
                .withCause(first.obstacle().orElseThrow().detail()));
  }
}
