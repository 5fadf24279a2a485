package org.asaman.check.buildsystem.metadata;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.BoundaryVersions;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.Marker.Comparison;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Decides whether one environment marker logically implies another. For example,
/// `python_version>="3.10"` implies `python_version>="3.8"`.
final class EnvironmentMarkerSolver {
  private static final int MAX_STEPS = 200_000;
  private static final Pattern NUMERIC_VERSION_PATTERN =
      Pattern.compile("\\d{1,4}(\\.\\d{1,4}){0,2}(\\.\\*)?");
  private static final Pattern MINOR_VERSION_LIST_PATTERN =
      Pattern.compile("(\\d\\.\\d{1,2}[ ,]*+){1,50}");

  /// The environment marker variables that installers compare as plain strings rather than as
  /// versions.
  private static final Set<String> STRING_MARKER_VARIABLES =
      Set.of(
          "os_name",
          "sys_platform",
          "platform_machine",
          "platform_system",
          "platform_python_implementation",
          "implementation_name");

  private final Optional<VersionSpecifierSet> requiresPython;
  private int stepCount;

  EnvironmentMarkerSolver(Optional<VersionSpecifierSet> requiresPython) {
    this.requiresPython = requiresPython;
  }

  int stepCount() {
    return stepCount;
  }

  /// Returns true if at least one of `alternatives` provably applies in every environment where
  /// `requirement` applies.
  boolean implies(DeclaredRequirement requirement, List<DeclaredRequirement> alternatives) {
    try {
      List<Set<Comparison>> conclusionClauses =
          alternatives.stream()
              .flatMap(alternative -> toDisjunctiveNormalForm(alternative.markers()).stream())
              .toList();
      List<Set<Comparison>> premiseClauses = toDisjunctiveNormalForm(requirement.markers());
      // Comparisons of the Python version split the versions into ranges, so check a version from
      // every range. Most other comparisons are treated as independent Boolean conditions.
      for (Map<String, String> pythonEnvironment :
          selectRepresentativePythons(
              Stream.concat(premiseClauses.stream(), conclusionClauses.stream())
                  .flatMap(Set::stream))) {
        for (Set<Comparison> assumptions : premiseClauses) {
          Predicate<Comparison> isSatisfied =
              comparison -> isSatisfied(comparison, assumptions, pythonEnvironment);
          if (assumptions.stream().allMatch(isSatisfied)
              && conclusionClauses.stream()
                  .noneMatch(clause -> clause.stream().allMatch(isSatisfied))) {
            return false;
          }
        }
      }
      return true;
    } catch (IllegalArgumentException _) {
      // The markers are too complex to decide, so the implication is unproven.
      return false;
    }
  }

  /// Joins the markers with `and`, and rewrites the result as an OR of ANDs. For example, `(a or b)
  /// and c` becomes `[{a, c}, {b, c}]`.
  private List<Set<Comparison>> toDisjunctiveNormalForm(List<Marker> markers) {
    List<Set<Comparison>> clauses = List.of(Set.of());
    for (Marker marker : markers) {
      List<Set<Comparison>> combinedClauses = new ArrayList<>();
      for (Set<Comparison> markerClause : expandToClauses(marker)) {
        for (Set<Comparison> clause : clauses) {
          consumeSteps(clause.size() + markerClause.size());
          combinedClauses.add(
              Stream.concat(clause.stream(), markerClause.stream()).collect(Collectors.toSet()));
        }
      }
      clauses = combinedClauses;
    }
    return clauses;
  }

  private List<Set<Comparison>> expandToClauses(Marker marker) {
    return switch (marker) {
      case Comparison comparison -> List.of(Set.of(comparison));
      case Marker.Compound(List<Marker> operands, List<String> operators) -> {
        List<Set<Comparison>> clauses = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= operands.size(); end++) {
          if (end == operands.size() || operators.get(end - 1).equals("or")) {
            clauses.addAll(toDisjunctiveNormalForm(operands.subList(start, end)));
            start = end;
          }
        }
        yield clauses;
      }
    };
  }

  private boolean isSatisfied(
      Comparison comparison, Set<Comparison> assumptions, Map<String, String> pythonEnvironment) {
    consumeSteps(1 + assumptions.size() / 10);
    return isPythonVersionRange(comparison)
        ? comparison.evaluate(pythonEnvironment)
        : assumptions.contains(comparison)
            || assumptions.stream().anyMatch(assumption -> followsFrom(comparison, assumption));
  }

  /// Returns true if `comparison` must hold whenever `assumption` holds. For example, `os_name !=
  /// "posix"` follows from `os_name == "nt"`.
  private static boolean followsFrom(Comparison comparison, Comparison assumption) {
    String variable = comparison.variable();
    return Stream.of(comparison, assumption)
            .allMatch(candidate -> candidate.left().isVariable() != candidate.right().isVariable())
        && assumption.operator().equals("==")
        && assumption.variable().equals(variable)
        && (STRING_MARKER_VARIABLES.contains(variable)
            || (variable.equals("extra") && comparison.literal().isEmpty()))
        && comparison.operator().matches("==|!=|(not )?in")
        && comparison.evaluate(Map.of(variable, assumption.literal()));
  }

  private static boolean isPythonVersionRange(Comparison comparison) {
    if (!comparison.left().isVariable() || comparison.right().isVariable()) {
      return false;
    }
    String versionText = comparison.right().text();
    boolean comparesMinorVersion = comparison.left().text().equals("python_version");
    if (comparison.operator().endsWith("in")) {
      return comparesMinorVersion && MINOR_VERSION_LIST_PATTERN.matcher(versionText).matches();
    }
    return (comparesMinorVersion || comparison.left().text().equals("python_full_version"))
        && NUMERIC_VERSION_PATTERN.matcher(versionText).matches()
        && (versionText.endsWith("*")
            ? comparison.operator().matches("==|!=")
            : !comparison.operator().equals("==="));
  }

  /// Picks sample Python versions at which to evaluate environment markers. For
  /// `python_version<"3.9"`, the samples lie below, at and above 3.9.
  ///
  /// @return for each sample, the values of `python_version` and `python_full_version`
  private List<Map<String, String>> selectRepresentativePythons(Stream<Comparison> comparisons) {
    String versionBounds =
        comparisons
            .filter(EnvironmentMarkerSolver::isPythonVersionRange)
            .map(Marker.Comparison::literal)
            .distinct()
            .collect(Collectors.joining(" "));
    if (versionBounds.isEmpty()) {
      return List.of(Map.of());
    }
    consumeSteps(20 * versionBounds.length());
    return BoundaryVersions.ofPython(
            versionBounds + " " + requiresPython.map(Object::toString).orElse(""))
        .filter(fullVersion ->
            NUMERIC_VERSION_PATTERN.matcher(fullVersion).matches()
                && requiresPython.map(specifiers -> specifiers.contains(fullVersion)).orElse(true))
        .map(fullVersion ->
            Map.of(
                "python_full_version",
                fullVersion,
                "python_version",
                fullVersion.substring(0, fullVersion.lastIndexOf('.'))))
        .toList();
  }

  private void consumeSteps(int count) {
    stepCount += count;
    if (stepCount > MAX_STEPS) {
      throw new IllegalArgumentException("too many steps");
    }
  }
}
