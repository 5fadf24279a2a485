package org.asaman.report;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.gate.Reason;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;

/// Suggests fixes for verification failures that the user cannot accept with `--accept`, such as a
/// package that PyPI has quarantined.
public final class VerificationFixSuggester {
  private static final Set<FindingType> INSTALLED_FILE_TYPES =
      EnumSet.of(
          FindingType.INSTALLED_CHANGED,
          FindingType.INSTALLED_REMOVED,
          FindingType.INSTALLED_STRAY,
          FindingType.INSTALLED_LINK,
          FindingType.INSTALLED_BYTECODE,
          FindingType.INSTALLED_LAUNCHER);

  private VerificationFixSuggester() {}

  /// Returns a `cannot accept PACKAGE` warning for each failure that `--accept` cannot waive.
  public static List<Message> createWarnings(VerificationReport report) {
    return report.failures().stream()
        .filter(group -> !group.canBeAccepted())
        .map(group ->
            Message.of("cannot accept " + group.subject())
                .withCause(
                    findRequiredFix(group, report)
                        .map(fix -> fix.withoutHints().withHints(report.hintsFor(group)))
                        .orElseGet(() -> suggestAllowEntry(group, report.settingsFile()))))
        .distinct()
        .toList();
  }

  /// Returns a message that tells the user how to fix the failure of these wheels, such as removing
  /// a package that PyPI has quarantined. Returns empty if the user may choose to tolerate the
  /// failure instead.
  static Optional<Message> findRequiredFix(
      WheelsWithSameFindings group, VerificationReport report) {
    WheelVerificationResult wheel = group.firstResult();
    boolean isNonPackage = VerificationResultCounts.isNonPackageFailure(wheel);
    if (wheel.hasCause(VerificationResultCause.NOT_IN_PLAN)
        && wheel.matchLevel() == WheelMatchLevel.UNKNOWN
        && isNonPackage) {
      return Optional.of(
          Message.of("it is outdated", Hint.command("to update it, run", "asaman", "sync")));
    }
    if (wheel.hasCause(VerificationResultCause.CHANGED)
        || wheel.hasCause(VerificationResultCause.NOT_IN_PLAN)) {
      return fix(
          "it does not match your lock file and settings",
          "find out who changed it, then restore or delete it");
    }
    List<FindingType> types = group.findings().stream().map(VerificationFinding::type).toList();
    if (types.contains(FindingType.INSTALLED_OWN_FILE)) {
      return fix(
          "its installed files do not match your project",
          "if the project has changed, install it again");
    }
    if (isNonPackage) {
      return fix(
          "the virtual environment has content that belongs to no package",
          "find out who changed the virtual environment, then create it again");
    }
    if (types.stream().anyMatch(INSTALLED_FILE_TYPES::contains)) {
      return Optional.of(describeChangedInstallation(group, report));
    }
    if (wheel.isAltered()) {
      return fix(
          "its files are not the expected ones",
          "check the hashes in your lock file, then download or install it again");
    }
    if (wheel.hasCause(VerificationResultCause.OTHER_INPUTS)) {
      return fix(
          "it was not built from your lock file and settings",
          "find out where the wheel came from, then delete it and build it again");
    }
    if (wheel.hasCause(VerificationResultCause.QUARANTINED)) {
      return fix("the index has quarantined it", "remove it from your dependencies");
    }
    if (wheel.hasCause(VerificationResultCause.NO_ANSWER)
        || group
            .repositoryResult()
            .filter(GitRepositoryCheckResult::isTransientFailure)
            .isPresent()) {
      return fix(
          "a server or a tool did not respond",
          "check that the server is reachable, and run again");
    }
    if (group.decision().verdicts().stream()
        .anyMatch(verdict -> verdict.reason() == Reason.UNPINNED_DEPENDENCY)) {
      return fix(
          "the installer would choose a version that nobody has checked",
          "pin every dependency, as `uv pip compile` and `pip-compile --allow-unsafe` do");
    }
    if (group.isUnconfirmed()
        || wheel
            .builderResults()
            .filter(votes -> !votes.groupDisagreeingBuildersByReason().isEmpty())
            .isPresent()) {
      return fix(
          "the builders that you trust do not confirm it",
          "ask the builders in your `trust` settings to rebuild and sign it");
    }
    if (wheel.localRebuild().provenance().isPresent()
        && wheel.hasCause(VerificationResultCause.NOT_IN_INDEX)) {
      return fix(
          "one of its build inputs is on no index",
          "pass `--find-links` with the directory that has the missing file");
    }
    return wheel.artifact().release().isEmpty()
        ? fix("it has no exact version", "require one version with `==`, or remove it")
        : Optional.empty();
  }

  private static Message describeChangedInstallation(
      WheelsWithSameFindings group, VerificationReport report) {
    // A reinstall removes only the files listed in `RECORD`, so the user must delete extra files.
    boolean hasExtraFiles =
        group.findings().stream()
            .anyMatch(finding -> finding.type() == FindingType.INSTALLED_STRAY);
    return Message.of(
        "its files were changed after they were installed",
        Hint.of(
            "find out who changed these files"
                + (hasExtraFiles ? ", and delete those that its wheel lacks" : "")),
        group
            .artifact()
            .release()
            .flatMap(release ->
                report.command().reinstallHint(release, report.coverage().wheelDirectory()))
            .orElse(Hint.of("then install it again, without your installer's cache")));
  }

  private static Optional<Message> fix(String reason, String advice) {
    return Optional.of(Message.of(reason, Hint.of(advice)));
  }

  private static Message suggestAllowEntry(
      WheelsWithSameFindings group, PackageSettingsFile settingsFile) {
    WheelVerificationResult wheel = group.firstResult();
    Message reason =
        wheel.hasCause(VerificationResultCause.NOT_IN_INDEX)
            ? Message.of(
                "no index has its file",
                Hint.of("configure its index with `--extra-index-url`, or update your lock file"))
            : wheel.hasCause(VerificationResultCause.OLD_PYTHON)
                ? Message.of(
                    "its build needs an older Python",
                    Hint.of("install an older Python, or run `asaman verify` with `--quick`"))
                : Message.of("its files could not be compared", Hint.of("choose another version"));
    return reason.withHints(
        group.wheels().getFirst().suggestAllowEntry(group.resultLabel(), settingsFile));
  }
}
