package org.asaman.formats.applock;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.toml.TomlTableReader;

/// Evaluates a lock file's environment marker, either for the selected dependency groups and extras
/// or for any combination of them.
///
/// @param selectableNames the normalized names of the groups and extras that can be enabled, by
///   marker variable. For example, `extra` maps to `cpu` and `gpu`
/// @param conflicts sets of groups or extras that cannot be enabled together
record LockMarkerEvaluator(
    TomlTableReader table,
    Map<String, String> markers,
    Map<String, Set<String>> selectableNames,
    List<Set<String>> conflicts) {
  /// Limits how many combinations of groups and extras are tried for one marker. If the limit is
  /// exceeded, the marker is treated as true: including an unneeded package is safer than omitting
  /// a needed one.
  private static final int MAX_SOLUTIONS = 256;

  private static final List<Set<Assignment>> ALWAYS_TRUE = List.of(Set.of());

  private record Assignment(String variable, String name, boolean enabled) {}

  /// Evaluates a marker with all of `selectableNames` enabled. With `anySubset`, returns true if
  /// any conflict-free subset of them makes the marker true.
  boolean evaluate(Marker marker, boolean anySubset) {
    return anySubset
        ? !solve(marker).isEmpty()
        : TomlLockEntryParser.evaluateMarker(table, marker, markers, selectableNames);
  }

  /// Returns every way to make the marker true. For example, `extra == 'a' and extra != 'b'` has
  /// one solution: enable `a` and disable `b`.
  private List<Set<Assignment>> solve(Marker marker) {
    return switch (marker) {
      case Marker.Comparison comparison -> solveComparison(comparison);
      case Marker.Compound compound -> solveCompound(compound);
    };
  }

  private List<Set<Assignment>> solveComparison(Marker.Comparison comparison) {
    String variable = comparison.variable();
    String name = comparison.literal();
    if (!selectableNames.getOrDefault(variable, Set.of()).contains(name)) {
      return TomlLockEntryParser.evaluateMarker(table, comparison, markers, selectableNames)
          ? ALWAYS_TRUE
          : List.of();
    }
    return Stream.of(true, false)
        .filter(enabled ->
            TomlLockEntryParser.evaluateMarker(
                table, comparison, markers, Map.of(variable, enabled ? Set.of(name) : Set.of())))
        .map(enabled -> Set.of(new Assignment(variable, name, enabled)))
        .toList();
  }

  private List<Set<Assignment>> solveCompound(Marker.Compound compound) {
    List<Set<Assignment>> solutions = new ArrayList<>();
    List<Set<Assignment>> conjunction = solve(compound.operands().getFirst());
    for (int i = 0; i < compound.operators().size(); i++) {
      List<Set<Assignment>> nextOperand = solve(compound.operands().get(i + 1));
      if (compound.operators().get(i).equals("or")) {
        solutions.addAll(conjunction);
        conjunction = nextOperand;
      } else {
        conjunction = conjoin(conjunction, nextOperand);
      }
    }
    solutions.addAll(conjunction);
    return solutions;
  }

  private List<Set<Assignment>> conjoin(List<Set<Assignment>> left, List<Set<Assignment>> right) {
    if ((long) left.size() * right.size() > MAX_SOLUTIONS) {
      return ALWAYS_TRUE;
    }
    return left.stream()
        .flatMap(leftSolution ->
            right.stream()
                .map(rightSolution ->
                    Stream.concat(leftSolution.stream(), rightSolution.stream())
                        .collect(Collectors.toSet())))
        .filter(this::isConsistent)
        .toList();
  }

  private boolean isConsistent(Set<Assignment> solution) {
    List<Assignment> enabledAssignments = solution.stream().filter(Assignment::enabled).toList();
    return enabledAssignments.stream()
            .noneMatch(assignment ->
                solution.contains(
                    new Assignment(assignment.variable(), assignment.name(), /* enabled= */ false)))
        && conflicts.stream()
            .allMatch(conflict ->
                enabledAssignments.stream()
                        .filter(assignment -> conflict.contains(assignment.name()))
                        .count()
                    < 2);
  }
}
