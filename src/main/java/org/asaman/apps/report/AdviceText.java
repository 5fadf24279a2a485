package org.asaman.apps.report;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.verify.Verification;

/// What to do about a failure: rebuild the wheel, or change the exceptions.
public final class AdviceText {
  static final String REBUILD = "A rebuild may explain it: run asaman verify without --quick.";
  static final String ACCEPT =
      "To accept a finding after a look, run asaman verify again with --accept.";

  private AdviceText() {}

  static boolean rebuildMayHelp(WheelGroup group) {
    if (group.repository().isPresent()) {
      return group.wheel().quick().isPresent()
          && group.files().stream().anyMatch(file -> !file.made());
    }
    return group.decision().isFailure()
        && group.wheel().quick().filter(contents -> !contents.isTraced()).isPresent();
  }

  /// The rules and causes behind these failures, the worst first.
  static List<String> rules(List<WheelGroup> groups) {
    return groups.stream()
        .flatMap(group ->
            Stream.<Stream<?>>of(
                    group.files().stream().map(Finding::rule),
                    group.open().stream()
                        .flatMap(outcome -> outcome.obstacles().stream())
                        .map(RepositoryOutcome.Obstacle::reason),
                    group.files().isEmpty() && group.repository().isEmpty()
                        ? group.wheel().rebuild().causes().stream()
                        : Stream.empty())
                .flatMap(ids -> ids.map(Object::toString)))
        .distinct()
        .filter(id -> RuleGuide.of(id).isPresent())
        .toList();
  }

  static boolean mayAccept(List<WheelGroup> groups) {
    return groups.stream().anyMatch(group -> !group.review().open().isEmpty());
  }

  static String subject(VerifyConfig.Allowed exception) {
    return exception.name() + exception.version().map(version -> "==" + version).orElse("");
  }

  public static List<String> warnings(Verification verification) {
    return verification.stale().stream()
        .map(stale ->
            "the exception for %s (%s) no longer applies: %s; remove it"
                .formatted(
                    subject(stale.exception()),
                    stale.exception().result(),
                    switch (stale.why()) {
                      case OTHER_RESULT -> "the wheel has another result now";
                      case OTHER_VERSION -> "your file lists another version";
                      case REMOVED -> "the package is not in the lock file";
                    }))
        .distinct()
        .toList();
  }

  /// The settings that help with what a comparison with the repository left open.
  static List<String> repositoryHints(List<WheelGroup> groups) {
    Set<String> hints = new LinkedHashSet<>();
    for (RepositoryOutcome outcome :
        groups.stream().flatMap(group -> group.open().stream()).toList()) {
      Set<RepositoryOutcome.Reason> reasons =
          outcome.obstacles().stream()
              .map(RepositoryOutcome.Obstacle::reason)
              .collect(Collectors.toSet());
      if (reasons.contains(RepositoryOutcome.Reason.NO_REPOSITORY)
          || reasons.contains(RepositoryOutcome.Reason.OTHER_REPOSITORY)) {
        hints.add(
            "If you know the right repository, add NAME = \"URL\" to [tool.asaman.verify.repositories].");
      }
      if (reasons.contains(RepositoryOutcome.Reason.HOST_NOT_ALLOWED)) {
        hints.add("If you trust the host, add it to repository-hosts in [tool.asaman.verify].");
      }
      if (outcome.isTemporary()) {
        hints.add(
            "A failed fetch is not remembered: check that git reaches the host, and run again.");
      }
    }
    return List.copyOf(hints);
  }
}
