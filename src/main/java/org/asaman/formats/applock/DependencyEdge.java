package org.asaman.formats.applock;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// A dependency of a project or of a locked package, as Poetry or PDM declares it.
///
/// @param place the table that declares it
/// @param applies whether it counts in a marker environment
/// @param optional whether only an extra needs it
record DependencyEdge(
    TomlTableReader place,
    ProjectName name,
    Collection<String> extras,
    Predicate<Version> allows,
    Predicate<Map<String, String>> applies,
    boolean optional) {

  /// Reads a PEP 508 requirement, or PDM's `-e URL#egg=NAME`.
  static DependencyEdge parse(TomlTableReader place, String text) {
    try {
      Requirement needed =
          Requirement.parse(
              text.replaceFirst("^-e\\s+", "")
                  .replaceFirst("^[^\\s#]*#egg=([^&\\s;]+)[^\\s;]*", "$1"));
      return new DependencyEdge(
          place,
          needed.name(),
          needed.extras(),
          needed.specifier()::contains,
          markers -> holds(place, needed.marker(), markers),
          /* optional= */ false);
    } catch (IllegalArgumentException e) {
      throw place.refuse(
          "dependencies",
          "cannot read a dependency: " + e.getMessage(),
          "lock the project again with a newer tool");
    }
  }

  static List<DependencyEdge> parseAll(TomlTableReader place, String key) {
    return place.texts(key).stream().map(text -> parse(place, text)).toList();
  }

  /// These locks list the dependencies of each extra, and the lists decide.
  static boolean holds(TomlTableReader place, Optional<Marker> marker, Map<String, String> markers) {
    return marker.isEmpty()
        || RequirementLineFactory.holds(place, RequirementLineFactory.assuming("extra", marker.get()), markers, Map.of());
  }
}
