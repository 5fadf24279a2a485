package org.asaman.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.PolicyDecisionStatus;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;

/// The wheel counts of a verification run. A missing sdist, a release without a wheel, a fault that
/// is reported beside its wheel and the stray files of a virtual environment do not count as
/// wheels.
///
/// @param screened the number of wheels checked without a rebuild, as with `verify --quick`
/// @param results the number of wheels with each result, such as `match`
/// @param byRelease the number of results of any kind for each release, such as `six 1.16.0`
public record VerificationResultCounts(
    long wheels,
    long failing,
    long screened,
    Map<VerificationResultLabel, Long> results,
    @JsonIgnore Map<String, Long> byRelease) {
  static VerificationResultCounts of(VerificationRunResult run) {
    List<WheelVerificationVerdict> wheels =
        run.evaluatedWheels().stream().filter(VerificationResultCounts::isWheel).toList();
    Map<VerificationResultLabel, Long> results = new EnumMap<>(VerificationResultLabel.class);
    wheels.forEach(wheel -> results.merge(wheel.result().wheelComparison().label(), 1L, Long::sum));
    return new VerificationResultCounts(
        wheels.size(),
        wheels.stream().filter(WheelVerificationVerdict::fails).count(),
        wheels.stream()
            .filter(wheel -> wheel.result().wheelComparison() instanceof QuickVerificationResult)
            .count(),
        results,
        run.results().stream()
            .collect(
                Collectors.groupingBy(
                    WheelVerificationResult::displayName, Collectors.counting())));
  }

  long countWithResult(VerificationResultLabel result) {
    return results.getOrDefault(result, 0L);
  }

  static boolean isWheel(WheelVerificationVerdict entry) {
    return entry.wheelDecision().status() != PolicyDecisionStatus.NOT_COUNTED
        && !DistributionFileId.isSdist(entry.result().artifact().filename())
        && entry.result().statedFact().isEmpty()
        && !isNonPackageFailure(entry.result());
  }

  /// Returns true if the result is a failure that belongs to no package, such as a stray file in a
  /// virtual environment.
  static boolean isNonPackageFailure(WheelVerificationResult entry) {
    return (entry.matchLevel() == WheelMatchLevel.DIFFERS
            || entry.isAltered()
            || entry.hasCause(VerificationResultCause.NOT_IN_PLAN))
        && entry.artifact().version().isEmpty();
  }
}
