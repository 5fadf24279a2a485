package org.asaman.formats.problem;

import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/// What a run with `--bundle` could not confirm.
///
/// @param subjects the packages that each check would have covered, such as `six 1.16.0`. The list
///   is empty for a check that concerns all packages
/// @param hasKnownHash whether the bundle has the hash that the user passed, which vouches for its
///   files
public record SkippedOnlineChecks(
    Path bundle, SortedMap<OnlineCheck, List<String>> subjects, boolean hasKnownHash) {
  public static final Hint BUNDLE_HASH_HINT =
      Hint.of("pass `--bundle-hash` with the hash from the machine that created the bundle");

  private static final int MAX_NAMED_SUBJECTS = 3;
  private static final int MAX_LINE_LENGTH = 98;

  public SkippedOnlineChecks withKnownHash() {
    return new SkippedOnlineChecks(bundle, subjects, true);
  }

  /// Whether an edited build lock and a matching bundle could have changed what a wheel contains.
  public boolean hasUntrustedInputs() {
    return !hasKnownHash
        && subjects.keySet().stream()
            .anyMatch(check -> check.gap == OnlineCheck.Gap.UNTRUSTED_INPUT);
  }

  /// Whether an online run proves more about the content of the wheels.
  public boolean weakensProof() {
    return subjects.keySet().stream().anyMatch(check -> check.gap != OnlineCheck.Gap.ADVISORY);
  }

  /// Returns one line for each check, however many packages it concerns.
  public List<String> describe() {
    return subjects.entrySet().stream()
        .map(entry -> describe(entry.getKey(), entry.getValue()))
        .toList();
  }

  private static String describe(OnlineCheck check, List<String> names) {
    if (names.isEmpty()) {
      return check.description();
    }
    String line =
        check.description() + ": " + ProblemFormatter.abbreviateList(names, MAX_NAMED_SUBJECTS);
    return line.length() <= MAX_LINE_LENGTH
        ? line
        : check.description() + ": " + ProblemFormatter.abbreviateList(names, 1);
  }
}
