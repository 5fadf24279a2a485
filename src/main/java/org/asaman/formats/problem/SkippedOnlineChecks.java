package org.asaman.formats.problem;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/// What a run with `--bundle` could not confirm.
///
/// @param subjects the packages that each check would have covered, such as `six 1.16.0`. The list
///   is empty for a check that concerns all packages
public record SkippedOnlineChecks(Path bundle, SortedMap<OnlineCheck, List<String>> subjects) {
  private static final int MAX_NAMED_SUBJECTS = 3;

  /// Whether an edited build lock and a matching bundle could have changed what a wheel contains.
  public boolean hasUntrustedInputs() {
    return subjects.keySet().stream()
        .anyMatch(check -> check.gap == OnlineCheck.Gap.UNTRUSTED_INPUT);
  }

  /// Whether an online run proves more about the content of the wheels.
  public boolean weakensProof() {
    return subjects.keySet().stream().anyMatch(check -> check.gap != OnlineCheck.Gap.ADVISORY);
  }

  /// Returns one line for each check, however many packages it concerns.
  public List<String> describe() {
    return subjects.entrySet().stream()
        .map(entry ->
            entry.getKey().description()
                + (entry.getValue().isEmpty()
                    ? ""
                    : ": " + ProblemFormatter.abbreviateList(entry.getValue(), MAX_NAMED_SUBJECTS)))
        .toList();
  }
}
