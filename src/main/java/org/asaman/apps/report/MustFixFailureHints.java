package org.asaman.apps.report;

import java.util.List;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.MismatchOrFailureCause;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.WheelVerificationResult;

/// Suggests fixes for verification failures that `--accept` cannot waive, such as a quarantined
/// package.
public final class MustFixFailureHints {
  private MustFixFailureHints() {}

  /// Returns a `cannot accept PACKAGE: ADVICE` line for each failure that `--accept` cannot waive.
  public static List<String> formatHints(VerificationReport report) {
    return report.failures().stream()
        .filter(group -> group.decision().violations().unacceptedViolations().isEmpty())
        .map(group -> "cannot accept " + group.subject() + ": " + suggestFix(group))
        .distinct()
        .toList();
  }

  private static String suggestFix(WheelsWithSameFindings group) {
    WheelVerificationResult wheel = group.firstResult();
    if (wheel.hasCause(MismatchOrFailureCause.NOT_IN_PLAN)
        && wheel.matchLevel() == WheelMatchLevel.UNKNOWN
        && VerificationResultCounts.isNonPackageFailure(wheel)) {
      return "it is outdated; run asaman sync";
    }
    if (wheel.hasCause(MismatchOrFailureCause.CHANGED)
        || wheel.hasCause(MismatchOrFailureCause.NOT_IN_PLAN)) {
      return "your files do not give it; find out who changed it, and restore or delete it";
    }
    if (wheel.isAltered() || VerificationResultCounts.isNonPackageFailure(wheel)) {
      return "its files are not the published ones; download or install it again, and check the hashes in your lock";
    }
    if (wheel.hasCause(MismatchOrFailureCause.OTHER_INPUTS)) {
      return "it was not built from your inputs; build it again with asaman sync or asaman build";
    }
    if (wheel.hasCause(MismatchOrFailureCause.QUARANTINED)) {
      return "the index has quarantined it; remove it from your dependencies";
    }
    if (wheel.hasCause(MismatchOrFailureCause.NO_ANSWER)
        || group
            .repositoryResult()
            .filter(GitRepositoryCheckResult::isTransientFailure)
            .isPresent()) {
      return "a host or a tool did not answer; check the network, and run again";
    }
    if (group.isUnconfirmed()
        || wheel.votes().filter(votes -> !votes.groupDissentersByReason().isEmpty()).isPresent()) {
      return "the builders that you trust do not confirm it; ask them to sign it, or change [tool.asaman.trust]";
    }
    if (wheel.localRebuild().inputs().isPresent()
        && wheel.hasCause(MismatchOrFailureCause.NOT_IN_INDEX)) {
      return "no index has one of its inputs; name the folder that has it with --find-links";
    }
    if (wheel.artifact().release().isEmpty()) {
      return "it names no release; pin it as NAME==VERSION, or remove it";
    }
    String causeAndFix =
        wheel.hasCause(MismatchOrFailureCause.NOT_IN_INDEX)
            ? "no index has its file; configure its index, lock again"
            : wheel.hasCause(MismatchOrFailureCause.OLD_PYTHON)
                ? "its build needs an older Python; install one, run asaman verify --quick"
                : "its files could not be compared; choose another version";
    return "%s, or add { package = \"%s\", result = \"%s\", reason = \"WHY\" } to allow in [tool.asaman.verify]"
        .formatted(causeAndFix, wheel.displayName().replace(" ", "=="), group.resultLabel());
  }
}
