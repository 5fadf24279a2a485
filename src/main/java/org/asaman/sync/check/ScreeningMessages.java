package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.VerificationMessageFormatter;
import org.asaman.proof.result.VerificationResultCause;
import org.asaman.proof.result.WheelToSdistComparisonResult;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.policy.VerificationPolicyDecision;
import org.asaman.proof.result.policy.WheelVerificationVerdict;
import org.asaman.proof.service.PublishedWheelScreening;
import org.asaman.proof.service.PublishedWheelScreening.Rebuild;

/// Creates the warnings and notes that a sync prints about a new `only-binary` wheel which may fail
/// `asaman verify wheels`.
///
/// @param wheelDirectory the argument of `asaman verify`, usually `wheels`
record ScreeningMessages(Path wheelDirectory, PackageSettingsFile settingsFile) {
  private static final int MAX_NAMED_PACKAGES = 8;

  /// Returns a warning if the wheel has failed the comparison with its sdist.
  Optional<Message> warning(PublishedWheelScreening screening) {
    VerificationPolicyDecision<WheelToSdistComparisonResult> decision =
        screening.verdict().wheelDecision();
    if (!decision.fails()) {
      return Optional.empty();
    }
    WheelVerificationResult result = screening.verdict().result();
    List<VerificationFinding> findings =
        decision.remainingResult().findings().stream()
            .filter(VerificationFinding::isMismatch)
            .toList();
    if (findings.isEmpty()) {
      return Optional.of(comparisonFailure(screening.verdict()));
    }
    return Optional.of(
        Message.of("the published wheel of " + result.displayName() + " differs from its sdist")
            .withCause(VerificationMessageFormatter.summarizeWorstFinding(findings))
            .withDetail(
                command()
                    + " will fail until you accept this"
                    + (screening.rebuild() == Rebuild.NONE ? "" : ", unless a rebuild explains it"))
            .withHints(acceptHint("to review and accept the differences, run")));
  }

  private Message comparisonFailure(WheelVerificationVerdict verdict) {
    WheelVerificationResult result = verdict.result();
    Message warning =
        Message.of(
                "failed to compare the published wheel of "
                    + result.displayName()
                    + " with its sdist")
            .withCause(result.wheelComparison().explanation().orElse(Message.of(result.summary())));
    if (result.hasCause(VerificationResultCause.UNREADABLE) && !result.isAltered()) {
      return warning
          .withoutHints()
          .withDetail(command() + " will fail for the same reason")
          .withHints(verdict.suggestAllowEntry(result.wheelComparison().label(), settingsFile));
    }
    return warning.withHints(
        Hint.command("to compare them again, run", "asaman", "verify", wheelDirectory));
  }

  /// Returns notes about the wheels that match their sdists, but may still fail when `asaman verify
  /// wheels` rebuilds them.
  List<Message> rebuildNotes(List<PublishedWheelScreening> screenings) {
    return Stream.of(
            rebuildNote(
                screenings,
                Rebuild.ATTEMPTED,
                "a failed build passes, but a rebuild that differs does not"),
            rebuildNote(
                screenings,
                Rebuild.REQUIRED,
                "it fails if the build fails, or if the rebuild differs"))
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<Message> rebuildNote(
      List<PublishedWheelScreening> screenings, Rebuild rebuild, String consequence) {
    List<String> releases =
        screenings.stream()
            .filter(screening ->
                screening.rebuild() == rebuild
                    && screening.verdict().result().quickCheck().isPresent()
                    && !screening.verdict().wheelDecision().fails())
            .map(screening -> screening.verdict().result().displayName())
            .distinct()
            .toList();
    if (releases.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Message.of(
                command()
                    + " will try to rebuild "
                    + ProblemFormatter.abbreviateList(releases, MAX_NAMED_PACKAGES))
            .withDetail(consequence)
            .withHints(acceptHint("if it fails, review and accept the findings with")));
  }

  private String command() {
    return "`asaman verify " + ShellQuoter.quote(wheelDirectory.toString()) + "`";
  }

  private Hint acceptHint(String text) {
    return Hint.command(text, "asaman", "verify", wheelDirectory, "--accept");
  }
}
