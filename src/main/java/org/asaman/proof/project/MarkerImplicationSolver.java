package org.asaman.proof.project;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.Marker.Comparison;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Decides by their form whether one requirement's markers imply those of others. No environment is
/// sampled.
///
/// Each comparison is a condition of its own, which only the same comparison meets. The exception
/// is Python's version against plain numbers: those cut the releases into ranges, and every range
/// is checked.
final class MarkerImplicationSolver {
  private static final int MAX_STEPS = 200_000;
  private static final Pattern NUMBER = Pattern.compile("\\d{1,4}(\\.\\d{1,4}){0,2}(\\.\\*)?");
  private static final Pattern MINORS = Pattern.compile("(\\d\\.\\d{1,2}[ ,]*+){1,50}");

  /// Each has one value, which every installer compares as text.
  private static final Set<String> TEXTS =
      Set.of(
          "os_name",
          "sys_platform",
          "platform_machine",
          "platform_system",
          "platform_python_implementation",
          "implementation_name");

  private final Optional<VersionSpecifierSet> supported;
  private int steps;

  MarkerImplicationSolver(Optional<VersionSpecifierSet> supported) {
    this.supported = supported;
  }

  int steps() {
    return steps;
  }

  /// Whether one of the others applies wherever the line does. False if that takes too many steps.
  boolean implies(DeclaredRequirement line, List<DeclaredRequirement> others) {
    try {
      List<Set<Comparison>> wanted =
          others.stream().flatMap(other -> allOf(other.markers()).stream()).toList();
      List<Set<Comparison>> given = allOf(line.markers());
      for (Map<String, String> python :
          pythons(Stream.concat(given.stream(), wanted.stream()).flatMap(Set::stream))) {
        for (Set<Comparison> conditions : given) {
          Predicate<Comparison> holds = one -> holds(one, conditions, python);
          if (conditions.stream().allMatch(holds)
              && wanted.stream().noneMatch(other -> other.stream().allMatch(holds))) {
            return false;
          }
        }
      }
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// The ways in which all these markers hold, each with the comparisons that it needs.
  private List<Set<Comparison>> allOf(List<Marker> markers) {
    List<Set<Comparison>> ways = List.of(Set.of());
    for (Marker marker : markers) {
      List<Set<Comparison>> longer = new ArrayList<>();
      for (Set<Comparison> more : ways(marker)) {
        for (Set<Comparison> way : ways) {
          spend(way.size() + more.size());
          longer.add(Stream.concat(way.stream(), more.stream()).collect(Collectors.toSet()));
        }
      }
      ways = longer;
    }
    return ways;
  }

  private List<Set<Comparison>> ways(Marker marker) {
    return switch (marker) {
      case Comparison one -> List.of(Set.of(one));
      case Marker.Compound(List<Marker> parts, List<String> words) -> {
        List<Set<Comparison>> ways = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= parts.size(); end++) {
          if (end == parts.size() || words.get(end - 1).equals("or")) {
            ways.addAll(allOf(parts.subList(start, end)));
            start = end;
          }
        }
        yield ways;
      }
    };
  }

  private boolean holds(Comparison one, Set<Comparison> conditions, Map<String, String> python) {
    spend(1 + conditions.size() / 10);
    return isRange(one)
        ? one.evaluate(python)
        : conditions.contains(one) || conditions.stream().anyMatch(known -> follows(one, known));
  }

  /// `os_name == "nt"` decides every test of that text, and any named extra is not the empty one.
  private static boolean follows(Comparison one, Comparison known) {
    String variable = DeclaredRequirement.variable(one);
    return Stream.of(one, known)
            .allMatch(each -> each.left().isVariable() != each.right().isVariable())
        && known.operator().equals("==")
        && DeclaredRequirement.variable(known).equals(variable)
        && (TEXTS.contains(variable)
            || (variable.equals("extra") && DeclaredRequirement.literal(one).isEmpty()))
        && one.operator().matches("==|!=|(not )?in")
        && one.evaluate(Map.of(variable, DeclaredRequirement.literal(known)));
  }

  private static boolean isRange(Comparison one) {
    if (!one.left().isVariable() || one.right().isVariable()) {
      return false;
    }
    String number = one.right().text();
    boolean minor = one.left().text().equals("python_version");
    if (one.operator().endsWith("in")) {
      return minor && MINORS.matcher(number).matches();
    }
    return (minor || one.left().text().equals("python_full_version"))
        && NUMBER.matcher(number).matches()
        && (number.endsWith("*") ? one.operator().matches("==|!=") : !one.operator().equals("==="));
  }

  /// A supported release of Python from each range.
  private List<Map<String, String>> pythons(Stream<Comparison> comparisons) {
    String bounds =
        comparisons
            .filter(MarkerImplicationSolver::isRange)
            .map(DeclaredRequirement::literal)
            .distinct()
            .collect(Collectors.joining(" "));
    if (bounds.isEmpty()) {
      return List.of(Map.of());
    }
    spend(20 * bounds.length());
    return RequirementSetComparer.probes(
            "3.0 " + bounds + " " + supported.map(Object::toString).orElse(""))
        .map(text -> String.join(".", List.of((text + ".0.0").split("\\.")).subList(0, 3)))
        .distinct()
        .filter(full ->
            NUMBER.matcher(full).matches() && supported.map(set -> set.contains(full)).orElse(true))
        .map(full ->
            Map.of(
                "python_full_version",
                full,
                "python_version",
                full.substring(0, full.lastIndexOf('.'))))
        .toList();
  }

  private void spend(int count) {
    steps += count;
    if (steps > MAX_STEPS) {
      throw new IllegalArgumentException("too many steps");
    }
  }
}
