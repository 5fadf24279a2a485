package org.asaman.gate;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelMatchLevel;

/// How close a wheel is to its source.
///
/// @param level empty if nothing was compared
/// @param levelOfRest the level that the wheel would reach if the user accepted all `mismatches`
public record WheelComparison(
    Set<Fact> facts,
    Optional<WheelMatchLevel> level,
    WheelMatchLevel levelOfRest,
    List<VerificationFinding> mismatches) {
  /// Measures the wheel against the level that the user requires. Returns an observation for each
  /// differing file, and one for the whole wheel unless those files are all that is wrong.
  public List<Observation> measure(WheelMatchLevel required) {
    Set<Fact> all = new HashSet<>(facts);
    if (level.filter(reached -> reached.isAtLeastAsGoodAs(required)).isPresent()) {
      all.add(Fact.HAS_REQUIRED_LEVEL);
      return List.of(Observation.of(all));
    }
    if (facts.contains(Fact.IS_REBUILT)) {
      // The difference is then the reason to stop, and the missing votes follow from it.
      all.add(Fact.DIFFERS);
      all.remove(Fact.LACKS_QUORUM);
    }
    List<Observation> observations = new ArrayList<>();
    mismatches.forEach(finding ->
        observations.add(Observation.of(finding, all).withAddedFacts(Set.of(Fact.DIFFERS))));
    if (mismatches.isEmpty() || !levelOfRest.isAtLeastAsGoodAs(required)) {
      observations.add(Observation.of(all));
    }
    return List.copyOf(observations);
  }
}
