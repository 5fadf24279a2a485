package org.asaman.proof.stress;

import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.proof.compare.BuildDifferenceCause;
import org.asaman.proof.compare.BuildInputDifference;
import org.asaman.proof.model.ArchiveDifference;

/// Something that a wheel depends on, and what it does to the wheel.
///
/// @param variations the smallest set of variations that brings the differences about
/// @param inputs those of the build that are not the record's
/// @param differences where the wheels differ, each place once
public record NondeterminismFinding(
    BuildDifferenceCause influence,
    Set<BuildConditionVariation> variations,
    List<BuildInputDifference> inputs,
    List<ArchiveDifference> differences) {

  NondeterminismFinding(
      BuildDifferenceCause influence,
      Set<BuildConditionVariation> variations,
      Collection<ArchiveDifference> differences) {
    this(influence, variations, List.of(), List.copyOf(differences));
  }

  /// The members that differ, each once.
  public List<String> members() {
    return differences.stream()
        .flatMap(d ->
            d.member().isEmpty()
                ? d.lines().stream().map(line -> line.replaceFirst(": .+ became .+", ""))
                : Stream.of(d.member()))
        .distinct()
        .toList();
  }

  /// One finding for each influence, in the order of [BuildDifferenceCause]; what makes no
  /// difference is left out.
  static List<NondeterminismFinding> merged(List<NondeterminismFinding> findings) {
    Map<BuildDifferenceCause, NondeterminismFinding> merged =
        new EnumMap<>(BuildDifferenceCause.class);
    for (NondeterminismFinding finding : findings) {
      if (!finding.differences.isEmpty()) {
        merged.merge(finding.influence, finding, NondeterminismFinding::and);
      }
    }
    return List.copyOf(merged.values());
  }

  NondeterminismFinding without(Set<String> places) {
    return new NondeterminismFinding(
        influence,
        variations,
        differences.stream().filter(difference -> !places.contains(difference.key())).toList());
  }

  private NondeterminismFinding and(NondeterminismFinding other) {
    Set<BuildConditionVariation> allVariations = new TreeSet<>(variations);
    allVariations.addAll(other.variations);
    Map<String, ArchiveDifference> places = new LinkedHashMap<>();
    Stream.concat(differences.stream(), other.differences.stream())
        .forEach(difference -> places.putIfAbsent(difference.key(), difference));
    return new NondeterminismFinding(
        influence,
        allVariations,
        Stream.concat(inputs.stream(), other.inputs.stream()).toList(),
        List.copyOf(places.values()));
  }
}
