package org.asaman.apps.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.policy.DecidedWheel;
import org.asaman.proof.policy.Ruling;
import org.asaman.proof.policy.Verification;

/// The figures of a run. A missing sdist, a release without a wheel and the stray files of an
/// environment are no wheels.
///
/// @param results how many wheels have each result
/// @param screened how many were not rebuilt, and only screened
/// @param byRelease how many results each release has, whether of wheels or not
public record Counts(
    long wheels,
    long failing,
    long screened,
    Map<VerificationResultLabel, Long> results,
    @JsonIgnore Map<String, Long> byRelease) {
  static Counts of(Verification run) {
    List<DecidedWheel> wheels = run.entries().stream().filter(Counts::isWheel).toList();
    Map<VerificationResultLabel, Long> results = new EnumMap<>(VerificationResultLabel.class);
    wheels.forEach(wheel -> results.merge(wheel.result().outcome().word(), 1L, Long::sum));
    return new Counts(
        wheels.size(),
        wheels.stream().filter(DecidedWheel::fails).count(),
        wheels.stream().filter(wheel -> wheel.result().outcome() instanceof Screening).count(),
        results,
        run.results().stream()
            .collect(Collectors.groupingBy(VerificationResult::subject, Collectors.counting())));
  }

  long with(VerificationResultLabel result) {
    return results.getOrDefault(result, 0L);
  }

  static boolean isWheel(DecidedWheel entry) {
    return entry.wheel().ruling() != Ruling.NOT_COUNTED
        && !Artifact.isSdist(entry.result().artifact().filename())
        && !isStray(entry.result());
  }

  /// Whether it stands for a generated file, or for installed files that belong to no package.
  static boolean isStray(VerificationResult entry) {
    return (entry.result() == Result.DIFFERS || entry.isAltered() || entry.has(Cause.NOT_IN_PLAN))
        && entry.artifact().version().isEmpty();
  }
}
