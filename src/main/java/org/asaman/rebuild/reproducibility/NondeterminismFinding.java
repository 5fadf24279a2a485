package org.asaman.rebuild.reproducibility;

import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.BuildDifferenceCause;
import org.asaman.check.compare.diff.BuildInputDifference;
import org.asaman.gate.facts.ArchiveDifference;

/// One reason why two builds of a wheel differ, such as the time zone.
///
/// @param variations the smallest set of changed build conditions that makes the wheels differ
/// @param inputDifferences how the inputs of the two builds differ, such as in the compiler version
/// @param differences how the two wheels differ
public record NondeterminismFinding(
    BuildDifferenceCause cause,
    Set<BuildConditionVariation> variations,
    List<BuildInputDifference> inputDifferences,
    List<ArchiveDifference> differences) {

  NondeterminismFinding(
      BuildDifferenceCause cause,
      Set<BuildConditionVariation> variations,
      Collection<ArchiveDifference> differences) {
    this(cause, variations, List.of(), List.copyOf(differences));
  }

  /// Returns the paths of the wheel members that differ, without duplicates.
  public List<String> affectedMembers() {
    return differences.stream()
        .flatMap(difference ->
            difference.member().isEmpty()
                ? difference.lines().stream().map(line -> line.replaceFirst(": .+ became .+", ""))
                : Stream.of(difference.member()))
        .distinct()
        .toList();
  }

  /// Returns one merged finding per cause, sorted by cause. Findings without differences are
  /// dropped.
  static List<NondeterminismFinding> mergeByCause(List<NondeterminismFinding> findings) {
    Map<BuildDifferenceCause, NondeterminismFinding> findingsByCause =
        new EnumMap<>(BuildDifferenceCause.class);
    for (NondeterminismFinding finding : findings) {
      if (!finding.differences.isEmpty()) {
        findingsByCause.merge(finding.cause, finding, NondeterminismFinding::mergeWith);
      }
    }
    return List.copyOf(findingsByCause.values());
  }

  NondeterminismFinding withoutDifferences(Set<String> differenceKeys) {
    return new NondeterminismFinding(
        cause,
        variations,
        differences.stream()
            .filter(difference -> !differenceKeys.contains(difference.locationKey()))
            .toList());
  }

  private NondeterminismFinding mergeWith(NondeterminismFinding other) {
    Set<BuildConditionVariation> allVariations = new TreeSet<>(variations);
    allVariations.addAll(other.variations);
    Map<String, ArchiveDifference> differencesByKey = new LinkedHashMap<>();
    Stream.concat(differences.stream(), other.differences.stream())
        .forEach(difference -> differencesByKey.putIfAbsent(difference.locationKey(), difference));
    return new NondeterminismFinding(
        cause,
        allVariations,
        Stream.concat(inputDifferences.stream(), other.inputDifferences.stream()).toList(),
        List.copyOf(differencesByKey.values()));
  }
}
