package org.asaman.proof.stress;

import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.proof.compare.Influence;
import org.asaman.proof.compare.InputDifference;
import org.asaman.proof.model.Difference;

/// Something that a wheel depends on, and what it does to the wheel.
///
/// @param variations the smallest set of variations that brings the differences about
/// @param inputs those of the build that are not the record's
/// @param differences where the wheels differ, each place once
public record StressFinding(
    Influence influence,
    Set<Variation> variations,
    List<InputDifference> inputs,
    List<Difference> differences) {

  StressFinding(
      Influence influence, Set<Variation> variations, Collection<Difference> differences) {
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

  /// One finding for each influence, in the order of [Influence]; what makes no difference is left
  /// out.
  static List<StressFinding> merged(List<StressFinding> findings) {
    Map<Influence, StressFinding> merged = new EnumMap<>(Influence.class);
    for (StressFinding finding : findings) {
      if (!finding.differences.isEmpty()) {
        merged.merge(finding.influence, finding, StressFinding::and);
      }
    }
    return List.copyOf(merged.values());
  }

  StressFinding without(Set<String> places) {
    return new StressFinding(
        influence,
        variations,
        differences.stream().filter(difference -> !places.contains(difference.key())).toList());
  }

  private StressFinding and(StressFinding other) {
    Set<Variation> allVariations = new TreeSet<>(variations);
    allVariations.addAll(other.variations);
    Map<String, Difference> places = new LinkedHashMap<>();
    Stream.concat(differences.stream(), other.differences.stream())
        .forEach(difference -> places.putIfAbsent(difference.key(), difference));
    return new StressFinding(
        influence,
        allVariations,
        Stream.concat(inputs.stream(), other.inputs.stream()).toList(),
        List.copyOf(places.values()));
  }
}
