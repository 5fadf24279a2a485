package org.asaman.apps.report;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.recipe.UsedRebuildInputs;

/// What to do about some failures.
///
/// @param rebuild how to get a rebuild, if that may explain one
/// @param hints settings that help with a repository
/// @param rules the ids of the rules and causes behind them, the worst first
/// @param accept whether one can be accepted
record VerificationFailureHints(
    Optional<Hint> rebuild, Set<Hint> hints, Set<String> rules, boolean accept) {
  static final String ACCEPT =
      "To accept a finding after a look, run asaman verify again with --accept.";

  static VerificationFailureHints on(List<WheelsWithSameFindings> failures) {
    Set<Hint> hints = new LinkedHashSet<>();
    Set<String> rules = new LinkedHashSet<>();
    for (WheelsWithSameFindings group : failures) {
      group.files().forEach(file -> rules.add(file.rule().toString()));
      group.obstacles().forEach(one -> rules.add(one.reason().toString()));
      group.obstacles().forEach(one -> hint(one.reason()).ifPresent(hints::add));
      if (group.files().isEmpty() && group.repository().isEmpty()) {
        group.first().outcome().causes().forEach(cause -> rules.add(cause.toString()));
      }
    }

    rules.removeIf(id -> FindingTypeDocumentation.of(id).isEmpty());
    boolean accept = failures.stream().anyMatch(one -> !one.decision().review().open().isEmpty());
    return new VerificationFailureHints(
        failures.stream().flatMap(group -> rebuildHint(group).stream()).findFirst(),
        hints,
        rules,
        accept);
  }

  static Optional<Hint> rebuildHint(WheelsWithSameFindings group) {
    String command =
        group.first().hasInputs(UsedRebuildInputs.Kind.PUBLISHED)
            ? "with a compiler installed, run asaman verify "
                + group.first().artifact().release().map(ShellQuoter::quote).orElse("NAME==VERSION")
                + ". If that matches, accept the finding."
            : "run asaman verify without --quick.";
    return Optional.of(Hint.of("A rebuild may explain it: " + command))
        .filter(_ -> rebuildMayHelp(group));
  }

  private static boolean rebuildMayHelp(WheelsWithSameFindings group) {
    return group.word() == VerificationResultLabel.UNEXPLAINED
        || (group.repository().isPresent()
            && group.first().outcome() instanceof QuickCheckResult
            && !group.files().stream().allMatch(VerificationFinding::expected));
  }

  private static Optional<Hint> hint(GitRepositoryCheckResult.Reason reason) {
    return switch (reason) {
      case NO_REPOSITORY, OTHER_REPOSITORY ->
          Optional.of(
              Hint.of(
                  "If you know the right repository, add NAME = \"URL\" to [tool.asaman.verify.repositories]."));
      case HOST_NOT_ALLOWED ->
          Optional.of(
              Hint.of(
                  "If you trust the host, add it to repository-hosts in [tool.asaman.verify]."));
      case UNREACHABLE, SUBMODULE ->
          Optional.of(
              Hint.of(
                  "A failed fetch is not remembered: check that git reaches the host, and run again."));
      default -> Optional.empty();
    };
  }
}
