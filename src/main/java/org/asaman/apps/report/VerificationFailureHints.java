package org.asaman.apps.report;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.QuickCheckResult;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.recipe.UsedRebuildInputs;

/// The hints that a report prints after the verification failures.
///
/// @param rebuildHint how to run a rebuild, if a rebuild might resolve a failure
/// @param repositoryHints fixes for failed comparisons with a git repository
/// @param ruleIds the IDs of the sections of `docs/rules.md` that explain the failures, most severe
///   first
/// @param canAccept whether `--accept` can waive at least one failure
record VerificationFailureHints(
    Optional<Hint> rebuildHint, Set<Hint> repositoryHints, Set<String> ruleIds, boolean canAccept) {
  static final String ACCEPT_HINT =
      "To accept a finding after a look, run asaman verify again with --accept.";

  static VerificationFailureHints forFailures(List<WheelsWithSameFindings> failures) {
    Set<Hint> repositoryHints = new LinkedHashSet<>();
    Set<String> ruleIds = new LinkedHashSet<>();
    for (WheelsWithSameFindings group : failures) {
      group.findings().forEach(finding -> ruleIds.add(finding.type().toString()));
      group.repositoryObstacles().forEach(obstacle -> ruleIds.add(obstacle.reason().toString()));
      group
          .repositoryObstacles()
          .forEach(
              obstacle -> suggestRepositoryFix(obstacle.reason()).ifPresent(repositoryHints::add));
      if (group.findings().isEmpty() && group.repositoryResult().isEmpty()) {
        group
            .firstResult()
            .wheelComparison()
            .causes()
            .forEach(cause -> ruleIds.add(cause.toString()));
      }
    }

    ruleIds.removeIf(id -> FindingTypeDocumentation.findById(id).isEmpty());
    boolean canAccept =
        failures.stream()
            .anyMatch(failure -> !failure.decision().violations().unacceptedViolations().isEmpty());
    return new VerificationFailureHints(
        failures.stream().flatMap(group -> suggestRebuild(group).stream()).findFirst(),
        repositoryHints,
        ruleIds,
        canAccept);
  }

  static Optional<Hint> suggestRebuild(WheelsWithSameFindings group) {
    String command =
        group.firstResult().hasRebuildInputsOfKind(UsedRebuildInputs.LockCoverage.PUBLISHED)
            ? "with a compiler installed, run asaman verify "
                + group
                    .firstResult()
                    .artifact()
                    .release()
                    .map(ShellQuoter::quote)
                    .orElse("NAME==VERSION")
                + ". If that matches, accept the finding."
            : "run asaman verify without --quick.";
    return Optional.of(Hint.of("A rebuild may explain it: " + command))
        .filter(_ -> rebuildMayHelp(group));
  }

  private static boolean rebuildMayHelp(WheelsWithSameFindings group) {
    return group.resultLabel() == VerificationResultLabel.UNEXPLAINED
        || (group.repositoryResult().isPresent()
            && group.firstResult().wheelComparison() instanceof QuickCheckResult
            && !group.findings().stream().allMatch(VerificationFinding::existsInReference));
  }

  private static Optional<Hint> suggestRepositoryFix(
      GitRepositoryCheckResult.ProblemReason reason) {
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
