package org.asaman.check.result.policy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.gate.JudgedWheel;
import org.asaman.gate.WheelComparison;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationNotRunResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// States the results of a wheel's comparisons as observations for the gate.
final class WheelFacts {
  /// The causes after which no finding describes the wheel's content.
  private static final Set<VerificationResultCause> UNREAD_CAUSES =
      Set.of(
          VerificationResultCause.UNREADABLE,
          VerificationResultCause.NOT_IN_INDEX,
          VerificationResultCause.OLD_PYTHON,
          VerificationResultCause.CHANGED);

  private WheelFacts() {}

  static JudgedWheel identify(WheelVerificationResult wheel) {
    return new JudgedWheel(
        wheel.artifact(),
        wheel.localRebuild().provenance().isPresent()
            && wheel.publication().status() != WheelPublicationInfo.Status.PUBLISHED,
        wheel.hasCause(VerificationResultCause.DIRECT_REFERENCE),
        wheel.wheelComparison() instanceof QuickVerificationResult quickCheck
            ? quickCheck.isExplainedBySdist() && !quickCheck.hasMachineCode()
            : wheel.matchLevel().isAtLeastAsGoodAs(WheelMatchLevel.REPACKED),
        wheel.publication().lastVersionWithSdist(),
        wheel.update().flatMap(UpdateCheckResult::lockedRelease));
  }

  /// Describes the comparison of a wheel with its sdist.
  ///
  /// @param matchesCommit whether the release matches its commit, which can stand in for a missing
  ///   sdist
  static WheelComparison ofComparison(WheelVerificationResult wheel, boolean matchesCommit) {
    WheelToSdistComparisonResult comparison = wheel.wheelComparison();
    Optional<WheelMatchLevel> level =
        switch (comparison) {
          case RebuildCheckResult rebuild -> Optional.of(rebuild.matchLevel());
          case QuickVerificationResult quickCheck -> Optional.of(toMatchLevel(quickCheck));
          case VerificationNotRunResult _ ->
              Optional.of(bestLevelWithoutRebuild(wheel.artifact().isPlatformSpecificWheel()))
                  .filter(_ ->
                      wheel.isComparedWithCommit()
                          && matchesCommit
                          && wheel.builderResults().stream()
                              .allMatch(TrustedBuilderResults::reachesQuorum)
                          && !wheel.hasCause(VerificationResultCause.QUARANTINED));
        };
    return new WheelComparison(
        describe(wheel),
        level,
        computeLevelIgnoringMismatches(comparison),
        wheel.effectiveWheelComparison().findings().stream()
            .filter(VerificationFinding::isMismatch)
            .toList());
  }

  /// Returns what else has been seen in a wheel, whatever its comparison says.
  static List<Observation> ofRemarks(WheelVerificationResult wheel) {
    List<Observation> observations = new ArrayList<>();
    if (wheel.hasCause(VerificationResultCause.OTHER_INSTRUCTIONS)) {
      observations.add(Observation.of(Set.of(Fact.HAS_OTHER_INSTRUCTIONS)));
    }
    wheel
        .publication()
        .newCapabilities()
        .forEach(
            finding -> observations.add(Observation.of(finding, Set.of(Fact.HAS_NEW_CAPABILITY))));
    return List.copyOf(observations);
  }

  private static Set<Fact> describe(WheelVerificationResult wheel) {
    Optional<TrustedBuilderResults> shortVotes =
        wheel.builderResults().filter(votes -> !votes.reachesQuorum());
    boolean isDirect = wheel.hasCause(VerificationResultCause.DIRECT_REFERENCE);
    Set<Fact> facts = EnumSet.noneOf(Fact.class);
    switch (wheel.wheelComparison()) {
      case RebuildCheckResult _ -> {
        facts.add(Fact.IS_REBUILT);
        Fact.LACKS_QUORUM.addIf(shortVotes.isPresent(), facts);
      }
      case QuickVerificationResult _ -> {}
      case VerificationNotRunResult _ -> {
        Fact.HAS_NOTHING_TO_COMPARE.addIf(
            wheel.hasCause(VerificationResultCause.NO_WHEEL)
                || wheel.hasLockStatus(BuildInputOrigin.LockStatus.HASH_ONLY),
            facts);
        Fact.LACKS_QUORUM.addIf(
            shortVotes.filter(votes -> !votes.includesLocalRebuild()).isPresent(), facts);
        Fact.IS_DISPUTED.addIf(
            wheel
                .builderResults()
                .filter(votes -> !votes.groupDisagreeingBuildersByReason().isEmpty())
                .isPresent(),
            facts);
      }
    }
    Fact.IS_JUDGED_AS_UPDATE.addIf(
        wheel.isScreened()
            && wheel.update().filter(UpdateCheckResult::coversQuickCheck).isPresent(),
        facts);
    Fact.IS_QUARANTINED.addIf(wheel.hasCause(VerificationResultCause.QUARANTINED), facts);
    Fact.IS_ALTERED.addIf(wheel.isAltered(), facts);
    Fact.HAS_OTHER_INPUTS.addIf(
        wheel.hasCause(VerificationResultCause.OTHER_INPUTS)
            || wheel.hasCause(VerificationResultCause.NOT_IN_PLAN),
        facts);
    Fact.GOT_NO_ANSWER.addIf(wheel.hasCause(VerificationResultCause.NO_ANSWER), facts);
    Fact.IS_NO_RELEASE.addIf(wheel.artifact().release().isEmpty() && !isDirect, facts);
    Fact.IS_DIRECT_REFERENCE.addIf(isDirect, facts);
    Fact.MOVES_TO_URL.addIf(
        isDirect && wheel.update().filter(UpdateCheckResult::movesToUrl).isPresent(), facts);
    Fact.IS_UPDATE.addIf(wheel.update().isPresent(), facts);
    Fact.IS_WITHDRAWN.addIf(wheel.isWithdrawn(), facts);
    Fact.HAS_NOTHING_TO_ACCEPT.addIf(
        (wheel.artifact().sha256().isEmpty() && !isDirect)
            || (!wheel.isWithdrawn() && UNREAD_CAUSES.stream().anyMatch(wheel::hasCause)),
        facts);
    return facts;
  }

  static WheelMatchLevel toMatchLevel(QuickVerificationResult quickCheck) {
    return quickCheck.isExplainedBySdist()
        ? bestLevelWithoutRebuild(quickCheck.hasMachineCode())
        : WheelMatchLevel.DIFFERS;
  }

  private static WheelMatchLevel bestLevelWithoutRebuild(boolean hasMachineCode) {
    return hasMachineCode ? WheelMatchLevel.COMPILED : WheelMatchLevel.REPACKED;
  }

  /// Returns the match level that the wheel would reach if the user accepted every mismatching
  /// file.
  static WheelMatchLevel computeLevelIgnoringMismatches(WheelToSdistComparisonResult comparison) {
    if (comparison instanceof QuickVerificationResult quickCheck) {
      return bestLevelWithoutRebuild(quickCheck.hasMachineCode());
    }
    return comparison.matchLevel() != WheelMatchLevel.DIFFERS
            || comparison.findings().stream().noneMatch(VerificationFinding::isMismatch)
        ? comparison.matchLevel()
        : comparison.findings().stream()
            .filter(finding -> !finding.isMismatch())
            .map(finding -> finding.category().matchLevel())
            .reduce(WheelMatchLevel.REPACKED, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  /// Returns an observation for each file that `--repository` reports.
  static List<Observation> ofFiles(GitRepositoryCheckResult comparison) {
    return comparison.blockingFindings().stream()
        .map(finding -> Observation.of(finding, Set.of(Fact.DIFFERS)))
        .toList();
  }

  /// Returns the observations of `--repository` on a release as a whole. That check has no old
  /// release, so nothing excuses a problem.
  static List<Observation> ofRepository(GitRepositoryCheckResult comparison) {
    if (comparison.problems().isEmpty()) {
      boolean hasCommit =
          comparison.source().flatMap(GitRepositoryCheckResult.SourceRevision::commit).isPresent();
      return List.of(Observation.of(Set.of(hasCommit ? Fact.HAS_COMMIT : Fact.HAS_NO_COMMIT)));
    }
    return comparison.problems().stream()
        .map(problem -> {
          Set<Fact> facts = EnumSet.noneOf(Fact.class);
          Fact.HOST_DID_NOT_ANSWER.addIf(problem.isUnanswered(), facts);
          Fact.FETCH_FAILED.addIf(
              comparison.isTransientFailure()
                  || (comparison.comparedFile().isEmpty() && comparison.source().isEmpty()),
              facts);
          return Observation.of(problem, facts);
        })
        .toList();
  }
}
