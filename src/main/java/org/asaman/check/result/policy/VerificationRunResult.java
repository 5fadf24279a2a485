package org.asaman.check.result.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.Gate;
import org.asaman.gate.Verdict;

/// The results of all wheels in a verification run, each with the policy's pass or fail decisions.
///
/// @param isStrict whether `--strict` applies to the inputs of the run
public record VerificationRunResult(
    List<WheelVerificationVerdict> evaluatedWheels, VerificationScope coverage, boolean isStrict) {
  public VerificationRunResult(
      List<WheelVerificationVerdict> evaluatedWheels, VerificationScope coverage) {
    this(evaluatedWheels, coverage, /* isStrict= */ false);
  }

  /// Returns true if the gate lets the run pass, which means exit code 0. It asks about every
  /// verdict: those on wheels, on the files of updates, on releases and on the inputs of the run.
  public boolean passes() {
    return Gate.passes(
        Stream.concat(
            evaluatedWheels.stream().flatMap(WheelVerificationVerdict::verdicts), inputVerdicts()));
  }

  /// Returns the verdicts on the inputs of the run, such as an outdated lock.
  public Stream<Verdict> inputVerdicts() {
    return coverage.observations().map(seen -> Gate.decideInput(seen, isStrict));
  }

  public List<WheelVerificationResult> results() {
    return evaluatedWheels.stream().map(WheelVerificationVerdict::result).toList();
  }

  /// Returns the result of each update that this run has checked, keyed by the new release.
  public Map<Release, UpdateCheckResult> updates() {
    Map<Release, UpdateCheckResult> updates = new TreeMap<>();
    for (WheelVerificationResult wheel : results()) {
      wheel
          .artifact()
          .release()
          .ifPresent(release -> wheel.update().ifPresent(update -> updates.put(release, update)));
    }
    return updates;
  }

  /// Returns the entries of the `allow` setting that waived a failure in this run, without
  /// duplicates.
  public List<VerificationConfig.AllowEntry> usedAllowEntries() {
    return evaluatedWheels.stream()
        .flatMap(WheelVerificationVerdict::decisions)
        .flatMap(decision -> decision.allowEntries().stream())
        .distinct()
        .toList();
  }

  /// Returns a copy with `mapper` applied to the error message of each wheel. The decisions stay.
  public VerificationRunResult mapExplanations(UnaryOperator<Message> mapper) {
    List<WheelVerificationVerdict> verdicts = new ArrayList<>();
    for (WheelVerificationVerdict verdict : evaluatedWheels) {
      WheelVerificationResult result = verdict.result();
      verdicts.add(
          new WheelVerificationVerdict(
              result.withWheelComparison(result.wheelComparison().mapExplanation(mapper)),
              verdict.wheelDecision(),
              verdict.repository(),
              verdict.update()));
    }
    return new VerificationRunResult(List.copyOf(verdicts), coverage, isStrict);
  }
}
