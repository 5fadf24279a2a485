package org.asaman.formats.applock;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// One dependency of a project or package, as declared in the files of Poetry or PDM.
///
/// @param table the TOML table that declares the dependency, used to locate errors
/// @param condition takes the PEP 508 marker values, and returns true if the dependency applies
/// @param optional true if only an extra needs the dependency
/// @param requirement the dependency, if it is written as a PEP 508 requirement
record DependencyEdge(
    TomlTableReader table,
    ProjectName name,
    Collection<String> extras,
    Predicate<Version> versionConstraint,
    Predicate<Map<String, String>> condition,
    boolean optional,
    Optional<Requirement> requirement) {
  DependencyEdge(
      TomlTableReader table,
      ProjectName name,
      Collection<String> extras,
      Predicate<Version> versionConstraint,
      Predicate<Map<String, String>> condition,
      boolean optional) {
    this(table, name, extras, versionConstraint, condition, optional, Optional.empty());
  }

  /// Parses a PEP 508 requirement, or PDM's `-e URL#egg=NAME`.
  static DependencyEdge parse(TomlTableReader table, String text) {
    try {
      Requirement requirement =
          Requirement.parse(
              text.replaceFirst("^-e\\s+", "")
                  .replaceFirst("^[^\\s#]*#egg=([^&\\s;]+)[^\\s;]*", "$1"));
      return new DependencyEdge(
          table,
          requirement.name(),
          requirement.extras(),
          requirement.specifier()::contains,
          markers -> evaluateIgnoringExtras(table, requirement.marker(), markers),
          /* optional= */ false,
          Optional.of(requirement));
    } catch (IllegalArgumentException e) {
      throw table.error(
          "dependencies",
          "invalid dependency: " + e.getMessage(),
          Hint.of("regenerate the lock file with a newer version of the tool that wrote it"));
    }
  }

  /// Like `condition`, but evaluates the marker as the tool that wrote the lock does.
  boolean appliesTo(Map<String, String> markers, MarkerDialect dialect) {
    return requirement
        .map(written ->
            evaluateIgnoringExtras(
                table, written.marker().map(marker -> dialect.interpret(marker, markers)), markers))
        .orElseGet(() -> condition.test(markers));
  }

  static List<DependencyEdge> parseAll(TomlTableReader table, String key) {
    return table.strings(key).stream().map(text -> parse(table, text)).toList();
  }

  /// Evaluates a marker, treating conditions such as `extra == "gpu"` as true. Poetry and PDM lock
  /// files list the dependencies of each extra separately, and asaman follows only the lists of
  /// enabled extras.
  static boolean evaluateIgnoringExtras(
      TomlTableReader table, Optional<Marker> marker, Map<String, String> markers) {
    return marker.isEmpty()
        || TomlLockEntryParser.evaluateMarker(
            table, TomlLockEntryParser.ignoreVariable("extra", marker.get()), markers, Map.of());
  }

  /// Creates a dependency on any version, for every platform.
  static DependencyEdge of(TomlTableReader table, String name, Collection<String> extras) {
    return new DependencyEdge(
        table,
        table.parseValue("name", name, ProjectName::of),
        extras,
        _ -> true,
        _ -> true,
        /* optional= */ false);
  }

  /// Returns a copy whose condition is the environment marker in the `marker` key of `table`.
  DependencyEdge withMarkerOfTable() {
    Optional<Marker> marker = table.parseOptional("marker", Marker::parse);
    return new DependencyEdge(
        table,
        name,
        extras,
        versionConstraint,
        markers -> evaluateIgnoringExtras(table, marker, markers),
        optional);
  }
}
