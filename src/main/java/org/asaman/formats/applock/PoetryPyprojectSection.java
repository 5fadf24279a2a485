package org.asaman.formats.applock;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// The project and dependencies in `[tool.poetry]`.
record PoetryPyprojectSection(TomlTableReader pyproject) implements PyprojectToolSection {

  @Override
  public boolean describesProject() {
    return !poetryTable().keys().isEmpty();
  }

  @Override
  public Optional<ProjectName> name() {
    return TomlLockEntryParser.nameIfValid(poetryTable());
  }

  @Override
  public boolean listsDynamicDependencies() {
    return poetryTable().has("dependencies");
  }

  @Override
  public List<DependencyEdge> dependencies() {
    return Stream.of("dependencies", "group.main.dependencies")
        .flatMap(key -> parseDependencies(poetryTable().tableAt(key)).stream())
        .toList();
  }

  @Override
  public List<String> groups() {
    List<String> names = new ArrayList<>(poetryTable().tableOrEmpty("group").keys());
    if (poetryTable().has("dev-dependencies")) {
      names.add("dev");
    }
    return names;
  }

  @Override
  public List<DependencyEdge> groupDependencies(String name, Consumer<String> includeGroup) {
    TomlTableReader groups = poetryTable().tableOrEmpty("group");
    List<DependencyEdge> edges = new ArrayList<>();
    for (String key : PyprojectDependencies.matchingKeys(groups, name)) {
      edges.addAll(parseDependencies(groups.table(key).tableOrEmpty("dependencies")));
      groups.table(key).strings("include-groups").forEach(includeGroup);
    }
    return edges;
  }

  @Override
  public List<DependencyEdge> legacyGroupDependencies(Set<String> names) {
    return names.contains("dev")
        ? parseDependencies(poetryTable().tableOrEmpty("dev-dependencies"))
        : List.of();
  }

  /// Returns the dependencies of all groups in `[tool.poetry.group]`. The standard
  /// `[dependency-groups]` are excluded, because older Poetry versions ignore them.
  List<DependencyEdge> allGroupDependencies() {
    TomlTableReader groups = poetryTable().tableOrEmpty("group");
    return groups.keys().stream()
        .flatMap(
            name -> parseDependencies(groups.table(name).tableOrEmpty("dependencies")).stream())
        .toList();
  }

  boolean isOptionalGroup(String name) {
    TomlTableReader groups = poetryTable().tableOrEmpty("group");
    return PyprojectDependencies.matchingKeys(groups, ProjectName.normalize(name)).stream()
        .anyMatch(key -> groups.table(key).isTrue("optional"));
  }

  private TomlTableReader poetryTable() {
    return pyproject.tableAt("tool.poetry");
  }

  /// Parses a table such as `[tool.poetry.dependencies]`. Each value is a version string, an inline
  /// table or an array of inline tables.
  static List<DependencyEdge> parseDependencies(TomlTableReader table) {
    List<DependencyEdge> edges = new ArrayList<>();
    for (String key : table.keys()) {
      ProjectName name =
          ProjectName.tryParse(key)
              .orElseThrow(() -> table.error(key, "'" + key + "' is not a valid package name"));
      if (name.value().equals("python")) {
        continue;
      }
      if (table.isString(key)) {
        Predicate<Version> versions = PoetryVersionConstraint.parse(table.string(key))::allows;
        edges.add(
            new DependencyEdge(table, name, List.of(), versions, _ -> true, /* optional= */ false));
      } else {
        for (TomlTableReader dependency : table.tableOrTables(key)) {
          edges.add(
              new DependencyEdge(
                  dependency,
                  name,
                  dependency.strings("extras"),
                  PoetryVersionConstraint.parse(dependency.optionalString("version").orElse("*"))
                      ::allows,
                  markers -> appliesTo(dependency, markers),
                  dependency.isTrue("optional")));
        }
      }
    }
    return edges;
  }

  private static boolean appliesTo(TomlTableReader dependency, Map<String, String> markers) {
    return DependencyEdge.evaluateIgnoringExtras(
            dependency,
            dependency
                .parseOptional("markers", Marker::parse)
                .map(marker -> MarkerDialect.LEADING_NUMBERS.interpret(marker, markers)),
            markers)
        && PoetryVersionConstraint.parsePython(dependency.optionalString("python").orElse("*"))
            .allowsPython(markers)
        && DependencyEdge.evaluateIgnoringExtras(
            dependency,
            dependency.optionalString("platform").equals(Optional.of("*"))
                ? Optional.empty()
                : dependency.parseOptional("platform", PoetryPyprojectSection::parsePlatform),
            markers);
  }

  /// Converts a Poetry platform constraint, such as `linux || darwin` or `!=win32`, to a marker.
  private static Marker parsePlatform(String text) {
    return Marker.parse(
        text.replace(" ", "")
            .replace("==", "")
            .replaceAll("(!=)?(\\w+)", "sys_platform $1'$2'")
            .replace(" '", " == '")
            .replaceAll("\\|+", " or ")
            .replace(",", " and "));
  }
}
