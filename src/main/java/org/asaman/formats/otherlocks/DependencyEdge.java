package org.asaman.formats.otherlocks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.Table;

/// A dependency of a project or of a locked package, as Poetry or PDM declares it.
///
/// @param place the table that declares it
/// @param applies whether it counts in a marker environment
/// @param optional whether only an extra needs it
record DependencyEdge(
    Table place,
    ProjectName name,
    Collection<String> extras,
    Predicate<Version> allows,
    Predicate<Map<String, String>> applies,
    boolean optional) {

  /// Reads a PEP 508 requirement, or PDM's `-e URL#egg=NAME`.
  static DependencyEdge parse(Table place, String text) {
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
          false);
    } catch (IllegalArgumentException e) {
      throw place.refuse(
          "dependencies",
          "cannot read a dependency: " + e.getMessage(),
          "lock the project again with a newer tool");
    }
  }

  static List<DependencyEdge> parseAll(Table place, String key) {
    return place.texts(key).stream().map(text -> parse(place, text)).toList();
  }

  /// Reads a table of Poetry. Each name has a constraint, a table, or an array of tables.
  static List<DependencyEdge> ofPoetry(Table table) {
    List<DependencyEdge> edges = new ArrayList<>();
    for (String key : table.keys()) {
      ProjectName name =
          ProjectName.tryParse(key)
              .orElseThrow(() -> table.refuse(key, "'" + key + "' is not a project name", ""));
      if (name.value().equals("python")) {
        continue;
      }
      if (table.isText(key)) {
        edges.add(
            new DependencyEdge(
                table,
                name,
                List.of(),
                PoetryConstraint.parse(table.text(key))::allows,
                _ -> true,
                false));
      } else {
        for (Table one : table.isTable(key) ? List.of(table.table(key)) : table.tables(key)) {
          edges.add(
              new DependencyEdge(
                  one,
                  name,
                  one.texts("extras"),
                  PoetryConstraint.parse(one.textIfAny("version").orElse("*"))::allows,
                  markers -> meetsConditions(one, markers),
                  one.isTrue("optional")));
        }
      }
    }
    return edges;
  }

  private static boolean meetsConditions(Table one, Map<String, String> markers) {
    return holds(one, one.parsedIfAny("markers", Marker::parse), markers)
        && PoetryConstraint.ofPython(one.textIfAny("python").orElse("*")).allowsPython(markers)
        && holds(
            one,
            one.textIfAny("platform").equals(Optional.of("*"))
                ? Optional.empty()
                : one.parsedIfAny("platform", DependencyEdge::platform),
            markers);
  }

  /// Such as `linux || darwin`, or `!=win32`.
  private static Marker platform(String text) {
    return Marker.parse(
        text.replace(" ", "")
            .replace("==", "")
            .replaceAll("(!=)?(\\w+)", "sys_platform $1'$2'")
            .replace(" '", " == '")
            .replaceAll("\\|+", " or ")
            .replace(",", " and "));
  }

  /// These locks list the dependencies of each extra, and the lists decide.
  private static boolean holds(Table place, Optional<Marker> marker, Map<String, String> markers) {
    return marker.isEmpty()
        || LockedLines.holds(place, LockedLines.assuming("extra", marker.get()), markers, Map.of());
  }
}
