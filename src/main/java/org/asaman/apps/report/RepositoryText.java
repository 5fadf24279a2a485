package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.verify.Decision;
import org.asaman.proof.verify.Verification;

/// Sums up the comparisons with repositories.
final class RepositoryText {
  private RepositoryText() {}

  /// Empty if no repository was asked for.
  static List<String> summary(Verification verification) {
    List<WheelGroup> groups = WheelGroup.ofRepositories(verification);
    if (groups.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(List.of(total(groups)));
    for (WheelGroup group : groups) {
      if (group.wheel().isComparedWithCommit() && group.decision() instanceof Decision.Passes) {
        lines.add("no source distribution, but the commit explains the wheel: " + subject(group));
      }
      group
          .repository()
          .orElseThrow()
          .exceptions()
          .forEach(one ->
              lines.add(
                  "allowed: %s: %s (%s)".formatted(subject(group), one.result(), one.reason())));
    }
    return lines.stream().distinct().toList();
  }

  private static String total(List<WheelGroup> groups) {
    Collection<RepositoryOutcome.Status> releases =
        groups.stream()
            .collect(
                Collectors.toMap(
                    RepositoryText::subject,
                    group -> group.wheel().repository().orElseThrow().status(),
                    (one, other) -> one.compareTo(other) > 0 ? one : other))
            .values();
    int differing = Collections.frequency(releases, RepositoryOutcome.Status.DIFFERS);
    int unknown = Collections.frequency(releases, RepositoryOutcome.Status.UNKNOWN);
    return (releases.size() - differing - unknown)
        + " of "
        + releases.size()
        + (releases.size() == 1
            ? " release verified against its repository"
            : " releases verified against their repository")
        + (differing == 0 ? "" : "; " + differing + (differing == 1 ? " differs" : " differ"))
        + (unknown == 0 ? "" : "; " + unknown + " unknown");
  }

  /// A line for each verified release, with its repository and commit.
  static List<String> verified(Verification verification) {
    return WheelGroup.ofRepositories(verification).stream()
        .filter(group -> group.decision() instanceof Decision.Passes)
        .map(group ->
            subject(group)
                + ": "
                + group.open().flatMap(RepositoryOutcome::source).orElseThrow().sentence())
        .distinct()
        .toList();
  }

  private static String subject(WheelGroup group) {
    return group.wheel().artifact().subject();
  }
}
