package org.asaman.proof.result;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;

/// The results of all dependency updates that one run checked, keyed by the new release.
public record UpdateSummary(Map<Release, UpdateCheckResult> results) {

  public static UpdateSummary of(List<WheelVerificationResult> wheels) {
    Map<Release, UpdateCheckResult> results = new TreeMap<>();
    for (WheelVerificationResult wheel : wheels) {
      wheel
          .artifact()
          .release()
          .ifPresent(release -> wheel.update().ifPresent(update -> results.put(release, update)));
    }
    return new UpdateSummary(results);
  }

  /// Returns a warning that says for how many updates the Git host could not be reached, or empty
  /// if there are none. The report already lists each update, so the warning omits the package
  /// names.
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
