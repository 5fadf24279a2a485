package org.asaman.check.result.policy;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.gate.Gate;
import org.asaman.gate.Verdict;
import org.asaman.gate.VerificationStrictness;
import org.asaman.gate.Waiver;
import org.asaman.gate.WheelTable;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.UpdateIdentity;
import org.asaman.gate.facts.WheelMatchLevel;

/// The user's requirements and waivers. Hands what the checks have found to the [Gate], and returns
/// its verdicts.
///
/// @param requiredLevel the worst match level that passes
public record VerificationPolicy(WheelMatchLevel requiredLevel, VerificationConfig config) {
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

  /// Asks the gate whether a pin stops the run if the index lacks it or has yanked it.
  public boolean stopsWithdrawnPin(boolean isNew) {
    Set<Fact> facts = EnumSet.of(Fact.IS_WITHDRAWN);
    Fact.IS_OLD_PIN.addIf(!isNew, facts);
    return Gate.decideInput(Observation.of(facts), strictness() == VerificationStrictness.STRICT)
        .fails();
  }

  public boolean requiresRepository() {
    return config.isEnabled(BooleanVerificationSetting.REPOSITORY);
  }

  public boolean checksUpdates() {
    return config.checksUpdates();
  }

  public VerificationRunResult evaluate(
      List<WheelVerificationResult> results, VerificationScope coverage) {
    return new VerificationRunResult(
        results.stream().map(this::evaluate).toList(),
        coverage,
        strictness() == VerificationStrictness.STRICT);
  }

  public WheelVerificationVerdict evaluate(WheelVerificationResult originalResult) {
    WheelVerificationResult wheel = originalResult.ratedAt(strictness());
    DistributionFileId file = wheel.artifact();
    Gate gate =
        new Gate(
            WheelFacts.identify(wheel),
            strictness() == VerificationStrictness.STRICT,
            Waiver.readAll(config, file.normalizedName()));

    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> repository =
        wheel
            .repositoryCheck()
            .filter(_ -> requiresRepository() && file.release().isPresent())
            .map(check ->
                VerificationPolicyDecision.ofCommit(
                    check,
                    gate.decideRelease(
                        WheelFacts.ofFiles(check),
                        WheelFacts.ofRepository(check),
                        seen ->
                            WaiverKeys.ofCommitComparison(seen, check, file, Optional.empty()))));
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> update =
        wheel
            .update()
            .map(check ->
                VerificationPolicyDecision.ofCommit(
                    check.comparison(),
                    gate.decideRelease(
                        check.files(),
                        check.release(),
                        seen ->
                            WaiverKeys.ofCommitComparison(
                                seen,
                                check.comparison(),
                                file,
                                check.lockedRelease().map(UpdateIdentity::toAccept)))));

    boolean matchesCommit =
        repository.filter(decision -> decision.remainingResult().isVerified()).isPresent();
    Stream<Observation> observations =
        wheel
            .statedFact()
            .map(stated -> Stream.of(Observation.of(Set.of(stated.fact()))))
            .orElseGet(() ->
                Stream.concat(
                    WheelFacts.ofComparison(wheel, matchesCommit).measure(requiredLevel).stream(),
                    WheelFacts.ofRemarks(wheel).stream()));
    List<Verdict> verdicts =
        observations
            .map(observation ->
                gate.decide(
                    WheelTable.TABLE,
                    observation,
                    seen -> Optional.of(WaiverKeys.ofWheelComparison(seen, wheel))))
            .toList();
    return new WheelVerificationVerdict(
        wheel,
        VerificationPolicyDecision.ofWheel(wheel.effectiveWheelComparison(), verdicts),
        repository,
        update);
  }
}
