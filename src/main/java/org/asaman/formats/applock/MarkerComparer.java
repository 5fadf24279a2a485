package org.asaman.formats.applock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.formats.requirements.BoundaryVersions;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Compares environment markers by their results, because uv rewrites them when it locks. For
/// example, `python_version < '3.13'` becomes `python_full_version < '3.13'`, or disappears if the
/// project allows no newer Python.
final class MarkerComparer {
  /// Limits the work on one lock, in evaluated comparisons.
  private static final long MAX_STEPS = 2_000_000;

  /// These variables vary together, because uv knows which of their values exclude each other.
  private static final List<Map<String, String>> SYSTEMS =
      List.of(
          system("linux", "Linux", "posix"),
          system("darwin", "Darwin", "posix"),
          system("win32", "Windows", "nt"),
          system("aix", "AIX", "posix"),
          system("android", "Android", "posix"),
          system("cygwin", "CYGWIN_NT", "posix"),
          system("emscripten", "Emscripten", "posix"),
          system("freebsd", "FreeBSD", "posix"),
          system("ios", "iOS", "posix"));

  /// The variables whose possible values no list covers.
  private static final Set<String> OPEN_VARIABLES =
      Set.of(
          "implementation_name",
          "platform_machine",
          "platform_python_implementation",
          "platform_release",
          "platform_version");

  private final VersionSpecifierSet requiresPython;
  private long stepCount;

  /// @param requiresPython the Python versions that the project allows
  MarkerComparer(VersionSpecifierSet requiresPython) {
    this.requiresPython = requiresPython;
  }

  /// Counts work, and throws if a hostile file has demanded too much.
  private void consumeSteps(long count) {
    stepCount += count;
    if (stepCount > MAX_STEPS) {
      throw new IllegalArgumentException(
          "the markers or version constraints are too complex to compare");
    }
  }

  private static Map<String, String> system(String platform, String system, String os) {
    return Map.of("sys_platform", platform, "platform_system", system, "os_name", os);
  }

  /// Returns true if both markers hold in the same environments.
  boolean areEquivalent(Marker first, Marker second) {
    Marker one = separateSubstringTests(first);
    Marker other = separateSubstringTests(second);
    return listEnvironments(Stream.of(first, second)).stream()
        .allMatch(environment ->
            MarkerDialect.TEXT.holds(one, environment)
                == MarkerDialect.TEXT.holds(other, environment));
  }

  /// Evaluates a marker in one of the environments that [#listEnvironments] has returned for it.
  static boolean holds(Marker marker, Map<String, String> environment) {
    return MarkerDialect.TEXT.holds(separateSubstringTests(marker), environment);
  }

  /// Turns each test such as `'x86' in platform_machine` into a variable of its own, as uv does. No
  /// list of values would cover all combinations of these tests.
  private static Marker separateSubstringTests(Marker marker) {
    return UvMarkerNormalizer.normalize(marker)
        .flatMap(valid ->
            valid.replace(test ->
                Optional.of(
                    test.operator().endsWith("in") && OPEN_VARIABLES.contains(test.variable())
                        ? Marker.Comparison.of(
                            test.left() + " in " + test.right(),
                            test.operator().equals("in") ? "==" : "!=",
                            "true")
                        : test)))
        .orElse(Marker.of(true));
  }

  /// Returns environments that cover each combination of the markers' results. A result can change
  /// only at a value that a marker names, so these values and their neighbours are enough.
  List<Map<String, String>> listEnvironments(Stream<Marker> markers) {
    Map<String, Set<String>> literalsByVariable = new TreeMap<>();
    List<Marker.Comparison> comparisons =
        markers.map(MarkerComparer::separateSubstringTests).flatMap(Marker::comparisons).toList();
    comparisons.forEach(comparison ->
        literalsByVariable
            .computeIfAbsent(groupOf(comparison.variable()), _ -> new TreeSet<>())
            .add(comparison.literal()));
    if (literalsByVariable.containsKey("platform_release")) {
      literalsByVariable.put("sys_platform", Set.of());
    }
    List<Map<String, String>> environments = List.of(Map.of());
    for (Map.Entry<String, Set<String>> variable : literalsByVariable.entrySet()) {
      List<Map<String, String>> choices = listChoices(variable.getKey(), variable.getValue());
      consumeSteps((long) environments.size() * choices.size() * comparisons.size());
      environments =
          environments.stream()
              .flatMap(environment -> choices.stream().map(choice -> merge(environment, choice)))
              .toList();
    }
    return environments;
  }

  /// Returns the variable that stands for all those whose values depend on each other.
  private static String groupOf(String variable) {
    return switch (variable) {
      case "os_name", "platform_system" -> "sys_platform";
      case "python_version" -> "python_full_version";
      default -> variable;
    };
  }

  private List<Map<String, String>> listChoices(String variable, Set<String> literals) {
    consumeSteps(
        (long) (literals.size() + requiresPython.clauses().size())
            * requiresPython.clauses().size());
    return switch (variable) {
      case "sys_platform" -> SYSTEMS;
      case "python_full_version" ->
          BoundaryVersions.ofPython(literals + " " + requiresPython)
              .filter(requiresPython::contains)
              .map(version ->
                  Map.of(variable, version, "python_version", version.replaceFirst("\\.\\d+$", "")))
              .toList();
      case "implementation_version" ->
          BoundaryVersions.ofPython(literals.toString())
              .map(version -> Map.of(variable, version))
              .toList();
      // uv compares these as text, and the release on macOS as a version. With a space appended, a
      // literal gives the next text in that order.
      case "platform_release", "platform_version" ->
          Stream.concat(
                  BoundaryVersions.ofPython(literals.toString()),
                  literals.stream().flatMap(literal -> Stream.of(literal, literal + " ")))
              .map(value -> Map.of(variable, value))
              .toList();
      default ->
          Stream.concat(literals.stream(), Stream.of(""))
              .map(value -> Map.of(variable, value))
              .toList();
    };
  }

  /// Returns true if both ranges have the same oldest and newest Python. That is what uv compares.
  boolean haveSameBounds(VersionSpecifierSet first, VersionSpecifierSet second) {
    consumeStepsToCompare(first, second);
    List<Version> pythons =
        BoundaryVersions.ofPython(first + " " + second).map(Version::parse).sorted().toList();
    return Stream.of(pythons, pythons.reversed())
        .allMatch(ordered -> findFirst(ordered, first).equals(findFirst(ordered, second)));
  }

  boolean allowSameVersions(VersionSpecifierSet first, VersionSpecifierSet second) {
    consumeStepsToCompare(first, second);
    return first.allowsSameVersions(second);
  }

  private void consumeStepsToCompare(VersionSpecifierSet first, VersionSpecifierSet second) {
    long clauses = (long) first.clauses().size() + second.clauses().size();
    consumeSteps(10 * clauses * clauses);
  }

  private static Optional<Version> findFirst(List<Version> versions, VersionSpecifierSet range) {
    return versions.stream().filter(range::contains).findFirst();
  }

  private static Map<String, String> merge(Map<String, String> first, Map<String, String> second) {
    Map<String, String> merged = new HashMap<>(first);
    merged.putAll(second);
    return merged;
  }
}
