package org.asaman.proof.result.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SkippedOnlineChecks;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.result.DistributionFileId;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.QuickVerificationResult;
import org.asaman.proof.result.RebuildCheckResult;
import org.asaman.proof.result.TrustedBuilderResults;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.VerificationNotRunResult;
import org.asaman.proof.result.VerificationResultCause;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.VerificationStrictness;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.WheelPublicationInfo;
import org.asaman.proof.result.WheelToSdistComparisonResult;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.recipe.BuildInputOrigin;

/// Decides whether verification results pass, given the user's settings and accepted findings. The
/// command line and `asaman serve` both leave this decision to this class.
///
/// @param requiredLevel the worst match level that passes
public record VerificationPolicy(WheelMatchLevel requiredLevel, VerificationConfig config) {
  /// The failure causes that the user must fix instead of waiving with `--accept`, such as an
  /// unreachable index, a deleted file or a tampered wheel.
  private static final Set<VerificationResultCause> UNACCEPTABLE_CAUSES =
      Set.of(
          VerificationResultCause.NO_ANSWER,
          VerificationResultCause.UNREADABLE,
          VerificationResultCause.NOT_IN_INDEX,
          VerificationResultCause.OLD_PYTHON,
          VerificationResultCause.CHANGED);

  /// Creates the policy from the settings.
  ///
  /// @param commandLineLevel the value of `--require`, which overrides the settings
  public static VerificationPolicy of(
      Optional<VerificationResultLabel> commandLineLevel, VerificationConfig config) {
    return new VerificationPolicy(
        commandLineLevel
            .or(config::require)
            .map(WheelMatchLevel::fromLabel)
            .orElse(WheelMatchLevel.COMPILED),
        config);
  }

  VerificationPolicy withAcceptedFindings(List<AcceptedFinding> acceptedFindings) {
    return new VerificationPolicy(requiredLevel, config.withAcceptedFindings(acceptedFindings));
  }

  public VerificationStrictness strictness() {
    return config.isEnabled(BooleanVerificationSetting.STRICT)
        ? VerificationStrictness.STRICT
        : requiredLevel != WheelMatchLevel.COMPILED
            ? VerificationStrictness.MINOR_FINDINGS_FAIL
            : VerificationStrictness.DEFAULT;
  }

  /// Returns true if verification fails when the build lock, the lock file of build dependencies,
  /// pins a yanked version. By default it does not fail, because the version may have been yanked
  /// after it was locked. This does not apply to a version that the package or the user explicitly
  /// requires.
  ///
  /// @param isNewPin true if the pin was added after the Git revision given with `--since`
  public boolean rejectsYankedBuildDependency(boolean isNewPin) {
    return isNewPin || strictness() == VerificationStrictness.STRICT;
  }

  /// Returns true if a locked release that was removed from the index fails unless the user accepts
  /// it. The removal may mean that the index has quarantined the release as malware.
  public boolean rejectsUnlistedRelease() {
    return checksUpdates() || strictness() == VerificationStrictness.STRICT;
  }

  /// Returns true if `asaman review` may skip the requirement without failing. Except with
  /// `--strict`, it may skip those that it cannot check, such as a URL or a version range.
  public boolean mayStayUnchecked(WheelVerificationResult requirement) {
    return strictness() != VerificationStrictness.STRICT
        && (requirement.hasCause(VerificationResultCause.DIRECT_REFERENCE)
            || requirement.artifact().release().isEmpty());
  }

  public boolean requiresRepository() {
    return config.isEnabled(BooleanVerificationSetting.REPOSITORY);
  }

  public boolean checksUpdates() {
    return config.isEnabled(BooleanVerificationSetting.CHECK_UPDATES);
  }

  public VerificationRunResult evaluate(
      List<WheelVerificationResult> results, VerificationScope coverage) {
    return new VerificationRunResult(results.stream().map(this::evaluate).toList(), coverage);
  }

  /// Adds to an offline run what it could not confirm. `--strict` asks for a proof, so it fails if
  /// an online run would prove more. Nothing can waive that failure, as it names no release.
  public VerificationRunResult evaluateOffline(
      VerificationRunResult run, SkippedOnlineChecks skippedChecks) {
    List<WheelVerificationResult> results = new ArrayList<>(run.results());
    if (strictness() == VerificationStrictness.STRICT && skippedChecks.weakensProof()) {
      results.add(
          WheelVerificationResult.ofFailure(
              DistributionFileId.ofName(
                  DisplayTextSanitizer.escape(skippedChecks.bundle().toString())),
              WheelMatchLevel.UNKNOWN,
              Message.of(
                  "a strict verification needs checks that cannot run offline",
                  Hint.of(
                      "verify online, or run `asaman verify` without `--strict` and the `strict` setting")),
              VerificationResultCause.OFFLINE));
    }
    return evaluate(results, run.coverage().withOffline(skippedChecks));
  }

  public WheelVerificationVerdict evaluate(WheelVerificationResult originalResult) {
    WheelVerificationResult result = strictness().apply(originalResult);
    Optional<Release> release = result.artifact().release();
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> repositoryDecision =
        result
            .repositoryCheck()
            .filter(_ -> requiresRepository() && release.isPresent())
            .map(check ->
                evaluateRepositoryCheck(
                    result,
                    release.orElseThrow(),
                    check,
                    check.isTransientFailure(),
                    /* lockedRelease= */ Optional.empty()));
    boolean isRepositoryVerified =
        repositoryDecision.filter(decision -> decision.remainingResult().isVerified()).isPresent();
    Optional<UpdatePolicy> updatePolicy =
        release.flatMap(
            known -> result.update().map(update -> new UpdatePolicy(this, result, known, update)));
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> updateDecision =
        updatePolicy.flatMap(UpdatePolicy::evaluate);
    // The verdict has only one field for the decisions of the repository check and the update
    // check. Use the first decision that fails, or else the first one.
    List<VerificationPolicyDecision<GitRepositoryCheckResult>> decisions =
        Stream.concat(repositoryDecision.stream(), updateDecision.stream()).toList();
    return new WheelVerificationVerdict(
        result,
        evaluateWheelComparison(result, isRepositoryVerified),
        decisions.stream()
            .filter(VerificationPolicyDecision::fails)
            .findFirst()
            .or(() -> decisions.stream().findFirst()),
        updatePolicy.map(policy -> policy.decideFiles(updateDecision)).orElse(List.of()));
  }

  /// Decides whether the comparison of the wheel with its sdist passes, taking into account the
  /// failures that the user has waived.
  ///
  /// @param isRepositoryVerified true if the release matches its Git commit, which can let a wheel
  ///   without an sdist pass
  private VerificationPolicyDecision<WheelToSdistComparisonResult> evaluateWheelComparison(
      WheelVerificationResult wheel, boolean isRepositoryVerified) {
    PolicyDecisionStatus status = determineInitialStatus(wheel, isRepositoryVerified);
    WheelToSdistComparisonResult comparison = wheel.effectiveWheelComparison();
    List<VerificationConfig.AllowEntry> allowEntries = List.of();
    List<VerificationPolicyViolation> violations = new ArrayList<>();
    if (status == PolicyDecisionStatus.FAILS || status == PolicyDecisionStatus.UNCONFIRMED) {
      allowEntries =
          findAllowEntry(wheel)
              .filter(_ -> mayBeAllowed(wheel) && !wheel.isWithdrawn())
              // An allow entry without a hash covers only the published wheels of a release, not
              // locally built wheels.
              .filter(allowEntry ->
                  allowEntry.sha256().isPresent()
                      || wheel.localRebuild().provenance().isEmpty()
                      || wheel.publication().status() == WheelPublicationInfo.Status.PUBLISHED)
              .stream()
              .toList();
      if (!allowEntries.isEmpty()) {
        status = PolicyDecisionStatus.ALLOWED;
      } else if (status == PolicyDecisionStatus.FAILS && mayBeAccepted(wheel)) {
        violations.addAll(
            VerificationPolicyViolation.findWheelViolations(wheel, requiredLevel, strictness()));
      } else {
        return new VerificationPolicyDecision<>(
            status, comparison, List.of(), WheelPolicyViolations.NONE);
      }
    }
    if (strictness() == VerificationStrictness.STRICT) {
      violations.addAll(VerificationPolicyViolation.findUpdateViolations(wheel));
    }
    if (violations.isEmpty()) {
      return new VerificationPolicyDecision<>(
          status, comparison, allowEntries, WheelPolicyViolations.NONE);
    }
    WheelPolicyViolations partitionedViolations =
        WheelPolicyViolations.partition(wheel, violations, config.acceptedFindings());
    Set<VerificationFinding> acceptedFindings = partitionedViolations.acceptedFindings();
    // An allow entry covers the wheel's differences, but not its new capabilities.
    WheelToSdistComparisonResult remainingResult =
        comparison.withFindings(
            status == PolicyDecisionStatus.ALLOWED
                ? List.of()
                : comparison.findings().stream()
                    .filter(finding -> !acceptedFindings.contains(finding))
                    .toList());
    return new VerificationPolicyDecision<>(
        partitionedViolations.areAllAccepted()
            ? PolicyDecisionStatus.ACCEPTED
            : PolicyDecisionStatus.FAILS,
        remainingResult,
        allowEntries,
        partitionedViolations);
  }

  private PolicyDecisionStatus determineInitialStatus(
      WheelVerificationResult wheel, boolean isRepositoryVerified) {
    if (wheel.isScreened()
        && wheel.update().filter(UpdateCheckResult::coversQuickCheck).isPresent()) {
      return PolicyDecisionStatus.PASSES;
    }
    boolean isQuorumSatisfied =
        wheel.builderResults().map(TrustedBuilderResults::reachesQuorum).orElse(true);
    boolean isPureWheel = wheel.artifact().filename().endsWith("-none-any.whl");
    return switch (wheel.wheelComparison()) {
      case RebuildCheckResult rebuild
          when !rebuild.matchLevel().isAtLeastAsGoodAs(requiredLevel)
              || strictness().rejectsMachineCodeProof(rebuild) ->
          PolicyDecisionStatus.FAILS;
      case RebuildCheckResult _ ->
          isQuorumSatisfied ? PolicyDecisionStatus.PASSES : PolicyDecisionStatus.UNCONFIRMED;
      case QuickVerificationResult quickCheck ->
          toMatchLevel(quickCheck).isAtLeastAsGoodAs(requiredLevel)
              ? PolicyDecisionStatus.PASSES
              : PolicyDecisionStatus.FAILS;
      case VerificationNotRunResult _ when wheel.hasCause(VerificationResultCause.QUARANTINED) ->
          PolicyDecisionStatus.FAILS;
      // A wheel without an sdist can pass by matching the commit directly.
      case VerificationNotRunResult _
          when wheel.isComparedWithCommit()
              && isRepositoryVerified
              && isQuorumSatisfied
              && bestLevelWithoutRebuild(!isPureWheel).isAtLeastAsGoodAs(requiredLevel) ->
          PolicyDecisionStatus.PASSES;
      case VerificationNotRunResult _
          when wheel.hasCause(VerificationResultCause.NO_WHEEL)
              || wheel.hasLockStatus(BuildInputOrigin.LockStatus.HASH_ONLY) ->
          PolicyDecisionStatus.NOT_COUNTED;
      case VerificationNotRunResult _ ->
          isQuorumSatisfied || wheel.builderResults().orElseThrow().includesLocalRebuild()
              ? PolicyDecisionStatus.FAILS
              : PolicyDecisionStatus.UNCONFIRMED;
    };
  }

  private static WheelMatchLevel toMatchLevel(QuickVerificationResult quickCheck) {
    return quickCheck.isExplainedBySdist()
        ? bestLevelWithoutRebuild(quickCheck.hasMachineCode())
        : WheelMatchLevel.DIFFERS;
  }

  static WheelMatchLevel bestLevelWithoutRebuild(boolean hasMachineCode) {
    return hasMachineCode ? WheelMatchLevel.COMPILED : WheelMatchLevel.REPACKED;
  }

  /// Returns the entry in the `allow` setting that tolerates this wheel's failure, if any.
  private Optional<VerificationConfig.AllowEntry> findAllowEntry(WheelVerificationResult wheel) {
    // An entry for `differs` also tolerates a failure of `verify --quick`.
    List<VerificationResultLabel> labels =
        wheel.wheelComparison() instanceof QuickVerificationResult quickCheck
            ? List.of(
                quickCheck.label(),
                toMatchLevel(quickCheck).label(),
                VerificationResultLabel.DIFFERS)
            : List.of(
                wheel.matchLevel().label(), wheel.matchLevel().withoutMachineCodeProof().label());
    DistributionFileId file = wheel.artifact();
    Optional<VerificationConfig.AllowEntry> releaseEntry =
        file.release().flatMap(release -> findAllowEntry(release, labels, file.sha256()));
    return releaseEntry.isEmpty() && wheel.hasCause(VerificationResultCause.DIRECT_REFERENCE)
        ? config.findUnversionedAllowEntry(ProjectName.of(file.name()))
        : releaseEntry;
  }

  private Optional<VerificationConfig.AllowEntry> findAllowEntry(
      Release release, List<VerificationResultLabel> labels, String sha256) {
    return labels.stream()
        .flatMap(label -> config.findAllowEntry(release, label, sha256).stream())
        .findFirst();
  }

  private static boolean mayBeAllowed(WheelVerificationResult wheel) {
    // An allow entry for an `unknown` result must not override trusted builders that dispute the
    // wheel.
    boolean isDisputedByBuilders =
        wheel.wheelComparison() instanceof VerificationNotRunResult
            && wheel
                .builderResults()
                .filter(votes -> !votes.groupDisagreeingBuildersByReason().isEmpty())
                .isPresent();
    return wheel.hasCause(VerificationResultCause.DIRECT_REFERENCE)
        || (wheel.artifact().release().isPresent()
            && !wheel.hasCause(VerificationResultCause.QUARANTINED)
            && !wheel.hasCause(VerificationResultCause.OTHER_INPUTS)
            && !wheel.hasCause(VerificationResultCause.NOT_IN_PLAN)
            && !wheel.isAltered()
            && !isDisputedByBuilders);
  }

  private static boolean mayBeAccepted(WheelVerificationResult wheel) {
    return mayBeAllowed(wheel)
        && (wheel.isWithdrawn() || UNACCEPTABLE_CAUSES.stream().noneMatch(wheel::hasCause))
        && (!wheel.artifact().sha256().isEmpty()
            || wheel.hasCause(VerificationResultCause.DIRECT_REFERENCE));
  }

  /// Decides whether the comparison of the sdist with its commit passes, taking into account the
  /// failures that the user has waived.
  ///
  /// @param lockedRelease when checking a dependency update, identifies the release so that the
  ///   user can accept it as a whole; otherwise empty
  VerificationPolicyDecision<GitRepositoryCheckResult> evaluateRepositoryCheck(
      WheelVerificationResult wheel,
      Release release,
      GitRepositoryCheckResult repositoryResult,
      boolean hasFailedFetch,
      Optional<AcceptedFinding.LockedRelease> lockedRelease) {
    // Apply the `allow` entries for single paths first, then the accepted findings, then an `allow`
    // entry for the whole release.
    List<VerificationConfig.AllowEntry> usedAllowEntries = new ArrayList<>(config.allow());
    usedAllowEntries.removeIf(entry ->
        !entry.name().equals(release.name())
            || repositoryResult.blockingFindings().stream()
                .noneMatch(finding -> allowsFinding(entry, finding)));
    GitRepositoryCheckResult resultWithoutAllowedFiles =
        repositoryResult.withoutAccepted(
            finding -> usedAllowEntries.stream().anyMatch(entry -> allowsFinding(entry, finding)),
            _ -> false);

    // Nothing can be accepted if the release could not be read or a fetch failed, because the
    // findings are incomplete.
    boolean isCheckIncomplete =
        hasFailedFetch
            || (resultWithoutAllowedFiles.comparedFile().isEmpty()
                && resultWithoutAllowedFiles.source().isEmpty());
    WheelPolicyViolations partitionedViolations =
        isCheckIncomplete || wheel.isAltered()
            ? WheelPolicyViolations.NONE
            : WheelPolicyViolations.partition(
                wheel,
                VerificationPolicyViolation.findRepositoryViolations(
                        resultWithoutAllowedFiles, wheel.artifact())
                    .stream()
                    .map(violation -> violation.withRelease(lockedRelease))
                    .toList(),
                config.acceptedFindings());
    GitRepositoryCheckResult remainingResult =
        resultWithoutAllowedFiles.withoutAccepted(
            partitionedViolations.acceptedFindings()::contains,
            problem ->
                partitionedViolations
                    .acceptedViolations()
                    .containsKey(
                        VerificationPolicyViolation.fromRepositoryProblem(
                                resultWithoutAllowedFiles, problem)
                            .withRelease(lockedRelease)));
    if (partitionedViolations.areAllAccepted()) {
      return new VerificationPolicyDecision<>(
          PolicyDecisionStatus.ACCEPTED, remainingResult, usedAllowEntries, partitionedViolations);
    }

    if (!remainingResult.isVerified()) {
      Optional<VerificationConfig.AllowEntry> allowEntry =
          findAllowEntry(
              release,
              List.of(remainingResult.label(), VerificationResultLabel.REPOSITORY_DIFFERS),
              remainingResult.comparedFileOrEmpty().sha256());
      if (allowEntry.isEmpty()) {
        return new VerificationPolicyDecision<>(
            PolicyDecisionStatus.FAILS, remainingResult, usedAllowEntries, partitionedViolations);
      }
      usedAllowEntries.add(allowEntry.get());
    }
    return new VerificationPolicyDecision<>(
        usedAllowEntries.isEmpty() ? PolicyDecisionStatus.PASSES : PolicyDecisionStatus.ALLOWED,
        remainingResult,
        usedAllowEntries,
        WheelPolicyViolations.NONE);
  }

  /// Returns true if one of the path patterns in `allowEntry` matches the differing file.
  static boolean allowsFinding(
      VerificationConfig.AllowEntry allowEntry, VerificationFinding finding) {
    // A file that exists in the commit must be listed exactly, so that a wildcard cannot allow
    // changes to committed files.
    return finding.type() != FindingType.NEW_IN_UPDATE
        && allowEntry.paths().stream()
            .anyMatch(glob ->
                finding.existsInReference()
                    ? glob.text().equals(finding.path())
                    : glob.matches(finding.path()));
  }
}
