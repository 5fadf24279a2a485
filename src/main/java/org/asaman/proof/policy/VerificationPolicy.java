package org.asaman.proof.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.CheckNotRunResult;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.RebuildCheckResult;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.VerificationStrictness;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.UsedRebuildInputs;

/// Turns outcomes, settings and accepted findings into decisions. Exit codes and the server follow
/// these alone. It reads and writes nothing.
///
/// @param require the worst result that passes
public record VerificationPolicy(WheelMatchLevel require, VerificationConfig config) {
  /// These are or may be faults of the run, files that the index has withdrawn, or own wheels that
  /// somebody changed.
  private static final Set<MismatchOrFailureCause> NEVER_ACCEPTED =
      Set.of(
          MismatchOrFailureCause.NO_ANSWER,
          MismatchOrFailureCause.UNREADABLE,
          MismatchOrFailureCause.NOT_IN_INDEX,
          MismatchOrFailureCause.OLD_PYTHON,
          MismatchOrFailureCause.CHANGED);

  /// The policy of the settings; a `require` from the command line overrides theirs.
  public static VerificationPolicy of(
      Optional<VerificationResultLabel> require, VerificationConfig config) {
    return new VerificationPolicy(
        require.or(config::require).map(WheelMatchLevel::of).orElse(WheelMatchLevel.COMPILED),
        config);
  }

  public VerificationStrictness strictness() {
    return config.isEnabled(BooleanVerificationSetting.STRICT)
        ? VerificationStrictness.STRICT
        : require != WheelMatchLevel.COMPILED
            ? VerificationStrictness.NOTES_FAIL
            : VerificationStrictness.DEFAULT;
  }

  public boolean requiresRepository() {
    return config.isEnabled(BooleanVerificationSetting.REPOSITORY);
  }

  public VerificationRunResult decide(
      List<WheelVerificationResult> results, VerificationCoverage coverage) {
    return new VerificationRunResult(results.stream().map(this::decide).toList(), coverage);
  }

  public WheelWithPolicyDecisions decide(WheelVerificationResult found) {
    WheelVerificationResult result = strictness().apply(found);
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> source =
        switch (result.source()) {
          case CheckNotRunResult _ -> Optional.empty();
          case GitRepositoryCheckResult outcome ->
              result
                  .artifact()
                  .release()
                  .filter(_ -> requiresRepository())
                  .map(release -> decideSource(result, release, outcome));
        };
    boolean verified = source.filter(one -> one.open().isVerified()).isPresent();
    return new WheelWithPolicyDecisions(result, decideWheel(result, verified), source);
  }

  /// The link from the sdist to the wheel: first the outcome, then exceptions, then accepted
  /// findings.
  private VerificationPolicyDecision<WheelToSdistStageResult> decideWheel(
      WheelVerificationResult wheel, boolean sourceVerified) {
    PolicyDecisionStatus ruling = byOutcome(wheel, sourceVerified);
    WheelToSdistStageResult found = wheel.deepestCheck();
    List<VerificationConfig.AllowEntry> exceptions = List.of();
    List<PolicyViolation> objections = new ArrayList<>();
    if (ruling == PolicyDecisionStatus.FAILS || ruling == PolicyDecisionStatus.UNCONFIRMED) {
      exceptions =
          exception(wheel)
              .filter(_ -> mayBeAllowed(wheel))
              // An exception for a release is about its published wheels, and not about any that
              // somebody builds.
              .filter(one ->
                  one.sha256().isPresent()
                      || wheel.attempt().inputs().isEmpty()
                      || wheel.publication().status() == WheelPublicationInfo.Status.PUBLISHED)
              .stream()
              .toList();
      if (!exceptions.isEmpty()) {
        ruling = PolicyDecisionStatus.ALLOWED;
      } else if (ruling == PolicyDecisionStatus.FAILS && mayBeAccepted(wheel)) {
        objections.addAll(PolicyViolation.ofWheel(wheel, require, strictness()));
      } else {
        return new VerificationPolicyDecision<>(
            ruling, found, List.of(), OpenAndAcceptedViolations.NONE);
      }
    }
    if (strictness() == VerificationStrictness.STRICT) {
      objections.addAll(PolicyViolation.ofUpdate(wheel));
    }
    if (objections.isEmpty()) {
      return new VerificationPolicyDecision<>(
          ruling, found, exceptions, OpenAndAcceptedViolations.NONE);
    }
    OpenAndAcceptedViolations review =
        OpenAndAcceptedViolations.of(wheel, objections, config.acceptedFindings());
    Set<VerificationFinding> accepted = review.acceptedFindings();
    WheelToSdistStageResult open =
        found.with(found.findings().stream().filter(one -> !accepted.contains(one)).toList());
    return new VerificationPolicyDecision<>(
        review.isSettled() ? PolicyDecisionStatus.ACCEPTED : PolicyDecisionStatus.FAILS,
        open,
        List.of(),
        review);
  }

  private PolicyDecisionStatus byOutcome(WheelVerificationResult wheel, boolean sourceVerified) {
    boolean confirmed = wheel.votes().map(TrustedBuilderVotes::suffice).orElse(true);
    boolean pure = wheel.artifact().filename().endsWith("-none-any.whl");
    return switch (wheel.outcome()) {
      case RebuildCheckResult rebuild
          when !rebuild.result().isAsGoodAs(require) || strictness().refusesProof(rebuild) ->
          PolicyDecisionStatus.FAILS;
      case RebuildCheckResult _ ->
          confirmed ? PolicyDecisionStatus.PASSES : PolicyDecisionStatus.UNCONFIRMED;
      case QuickCheckResult screening ->
          rank(screening).isAsGoodAs(require)
              ? PolicyDecisionStatus.PASSES
              : PolicyDecisionStatus.FAILS;
      case CheckNotRunResult _ when wheel.has(MismatchOrFailureCause.QUARANTINED) ->
          PolicyDecisionStatus.FAILS;
      // The wheel has no sdist, and the commit explains it.
      case CheckNotRunResult _
          when wheel.isComparedWithCommit()
              && sourceVerified
              && confirmed
              && bestWithoutRebuild(!pure).isAsGoodAs(require) ->
          PolicyDecisionStatus.PASSES;
      case CheckNotRunResult _
          when wheel.has(MismatchOrFailureCause.NO_WHEEL)
              || wheel.hasInputs(UsedRebuildInputs.Kind.HASH_ONLY) ->
          PolicyDecisionStatus.NOT_COUNTED;
      case CheckNotRunResult _ ->
          confirmed || wheel.votes().orElseThrow().fromHere()
              ? PolicyDecisionStatus.FAILS
              : PolicyDecisionStatus.UNCONFIRMED;
    };
  }

  private static WheelMatchLevel rank(QuickCheckResult screening) {
    return screening.isTraced()
        ? bestWithoutRebuild(screening.hasMachineCode())
        : WheelMatchLevel.DIFFERS;
  }

  static WheelMatchLevel bestWithoutRebuild(boolean hasMachineCode) {
    return hasMachineCode ? WheelMatchLevel.COMPILED : WheelMatchLevel.REPACKED;
  }

  /// An exception names the wheel's result, or the one that it ranks as.
  private Optional<VerificationConfig.AllowEntry> exception(WheelVerificationResult wheel) {
    List<VerificationResultLabel> words =
        wheel.outcome() instanceof QuickCheckResult screening
            ? List.of(screening.word(), rank(screening).word(), VerificationResultLabel.DIFFERS)
            : List.of(wheel.result().word(), wheel.result().withoutProof().word());
    DistributionFileId file = wheel.artifact();
    Optional<VerificationConfig.AllowEntry> named =
        file.release().flatMap(release -> exception(release, words, file.sha256()));
    return named.isEmpty() && wheel.has(MismatchOrFailureCause.DIRECT_REFERENCE)
        ? config.findUnversionedAllowEntry(ProjectName.of(file.name()))
        : named;
  }

  private Optional<VerificationConfig.AllowEntry> exception(
      Release release, List<VerificationResultLabel> words, String sha256) {
    return words.stream()
        .flatMap(word -> config.findAllowEntry(release, word, sha256).stream())
        .findFirst();
  }

  private static boolean mayBeAllowed(WheelVerificationResult wheel) {
    // That nothing is known here is no answer to builders who object.
    boolean disputed =
        wheel.outcome() instanceof CheckNotRunResult
            && wheel.votes().filter(votes -> !votes.objections().isEmpty()).isPresent();
    return wheel.has(MismatchOrFailureCause.DIRECT_REFERENCE)
        || (wheel.artifact().release().isPresent()
            && !wheel.has(MismatchOrFailureCause.QUARANTINED)
            && !wheel.has(MismatchOrFailureCause.OTHER_INPUTS)
            && !wheel.has(MismatchOrFailureCause.NOT_IN_PLAN)
            && !wheel.isAltered()
            && !disputed);
  }

  private static boolean mayBeAccepted(WheelVerificationResult wheel) {
    return mayBeAllowed(wheel)
        && NEVER_ACCEPTED.stream().noneMatch(wheel::has)
        && (!wheel.artifact().sha256().isEmpty()
            || wheel.has(MismatchOrFailureCause.DIRECT_REFERENCE));
  }

  /// The link from the commit to the sdist: first exceptions for generated paths, then accepted
  /// findings, then an exception for the release.
  private VerificationPolicyDecision<GitRepositoryCheckResult> decideSource(
      WheelVerificationResult wheel, Release release, GitRepositoryCheckResult outcome) {
    List<VerificationConfig.AllowEntry> used = new ArrayList<>(config.allow());
    used.removeIf(one ->
        !one.name().equals(release.name())
            || outcome.files().stream().noneMatch(file -> allows(one, file)));
    GitRepositoryCheckResult rest =
        outcome.without(file -> used.stream().anyMatch(one -> allows(one, file)), _ -> false);

    // Nobody knows what there is to accept until the release is read, and every host has answered.
    boolean unread = rest.isTemporary() || (rest.compared().isEmpty() && rest.source().isEmpty());
    OpenAndAcceptedViolations review =
        unread || wheel.isAltered()
            ? OpenAndAcceptedViolations.NONE
            : OpenAndAcceptedViolations.of(
                wheel, PolicyViolation.ofRepository(rest), config.acceptedFindings());
    GitRepositoryCheckResult open =
        rest.without(
            review.acceptedFindings()::contains,
            obstacle -> review.accepted().containsKey(PolicyViolation.ofObstacle(rest, obstacle)));
    if (review.isSettled()) {
      return new VerificationPolicyDecision<>(PolicyDecisionStatus.ACCEPTED, open, used, review);
    }

    if (!open.isVerified()) {
      Optional<VerificationConfig.AllowEntry> exception =
          exception(
              release,
              List.of(open.word(), VerificationResultLabel.REPOSITORY_DIFFERS),
              open.file().sha256());
      if (exception.isEmpty()) {
        return new VerificationPolicyDecision<>(PolicyDecisionStatus.FAILS, open, used, review);
      }
      used.add(exception.get());
    }
    return new VerificationPolicyDecision<>(
        used.isEmpty() ? PolicyDecisionStatus.PASSES : PolicyDecisionStatus.ALLOWED,
        open,
        used,
        OpenAndAcceptedViolations.NONE);
  }

  /// A wildcard never allows a change to a file that the commit has.
  private static boolean allows(VerificationConfig.AllowEntry exception, VerificationFinding file) {
    return exception.paths().stream()
        .anyMatch(path ->
            file.expected() ? path.text().equals(file.member()) : path.matches(file.member()));
  }
}
