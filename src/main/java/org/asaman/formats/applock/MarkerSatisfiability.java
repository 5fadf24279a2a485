package org.asaman.formats.applock;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.toml.TomlTableReader;

/// Finds out whether some choice of groups and extras makes a marker true.
///
/// @param available the normalized names that may be chosen, by marker variable
/// @param conflicts sets of names of which at most one may be chosen
record MarkerSatisfiability(
    TomlTableReader table,
    Map<String, String> markers,
    Map<String, Set<String>> available,
    List<Set<String>> conflicts) {
  /// A marker with more ways counts as true: that verifies too much, never too little.
  private static final int MOST_WAYS = 256;

  private static final List<Set<Choice>> ALWAYS = List.of(Set.of());

  private record Choice(String variable, String name, boolean chosen) {}

  boolean satisfy(Marker marker) {
    return !ways(marker).isEmpty();
  }

  private List<Set<Choice>> ways(Marker marker) {
    return switch (marker) {
      case Marker.Comparison one -> ofComparison(one);
      case Marker.Sequence several -> ofSequence(several);
    };
  }

  private List<Set<Choice>> ofComparison(Marker.Comparison one) {
    String variable = (one.left().isVariable() ? one.left() : one.right()).text();
    String name = (one.left().isVariable() ? one.right() : one.left()).text();
    if (!available.getOrDefault(variable, Set.of()).contains(name)) {
      return RequirementLineFactory.holds(table, one, markers, available) ? ALWAYS : List.of();
    }
    return Stream.of(true, false)
        .filter(chosen ->
            RequirementLineFactory.holds(
                table, one, markers, Map.of(variable, chosen ? Set.of(name) : Set.of())))
        .map(chosen -> Set.of(new Choice(variable, name, chosen)))
        .toList();
  }

  private List<Set<Choice>> ofSequence(Marker.Sequence sequence) {
    List<Set<Choice>> any = new ArrayList<>();
    List<Set<Choice>> term = ways(sequence.parts().getFirst());
    for (int i = 0; i < sequence.words().size(); i++) {
      List<Set<Choice>> next = ways(sequence.parts().get(i + 1));
      if (sequence.words().get(i).equals("or")) {
        any.addAll(term);
        term = next;
      } else {
        term = both(term, next);
      }
    }
    any.addAll(term);
    return any;
  }

  private List<Set<Choice>> both(List<Set<Choice>> left, List<Set<Choice>> right) {
    if ((long) left.size() * right.size() > MOST_WAYS) {
      return ALWAYS;
    }
    return left.stream()
        .flatMap(one ->
            right.stream()
                .map(other ->
                    Stream.concat(one.stream(), other.stream()).collect(Collectors.toSet())))
        .filter(this::isPossible)
        .toList();
  }

  private boolean isPossible(Set<Choice> way) {
    List<Choice> chosen = way.stream().filter(Choice::chosen).toList();
    return chosen.stream()
            .noneMatch(
                one -> way.contains(new Choice(one.variable(), one.name(), /* chosen= */ false)))
        && conflicts.stream()
            .allMatch(
                names -> chosen.stream().filter(one -> names.contains(one.name())).count() < 2);
  }
}
