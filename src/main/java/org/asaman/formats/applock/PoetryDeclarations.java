package org.asaman.formats.applock;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;

/// The project and dependencies in `[tool.poetry]`.
record PoetryDeclarations(TomlTableReader pyproject) implements ToolDeclarations {

  @Override
  public boolean describesProject() {
    return !tool().keys().isEmpty();
  }

  @Override
  public Optional<ProjectName> name() {
    return RequirementLineFactory.nameIfValid(tool());
  }

  @Override
  public boolean listsDynamicDependencies() {
    return tool().has("dependencies");
  }

  @Override
  public List<DependencyEdge> dependencies() {
    return Stream.of("dependencies", "group.main.dependencies")
        .flatMap(key -> parse(tool().at(key)).stream())
        .toList();
  }

  @Override
  public List<String> groups() {
    List<String> names = new ArrayList<>(tool().tableOrEmpty("group").keys());
    if (tool().has("dev-dependencies")) {
      names.add("dev");
    }
    return names;
  }

  @Override
  public List<DependencyEdge> group(String name, Consumer<String> include) {
    TomlTableReader groups = tool().tableOrEmpty("group");
    List<DependencyEdge> edges = new ArrayList<>();
    for (String key : PyprojectDependencies.spellings(groups, name)) {
      edges.addAll(parse(groups.table(key).tableOrEmpty("dependencies")));
      groups.table(key).texts("include-groups").forEach(include);
    }
    return edges;
  }

  @Override
  public List<DependencyEdge> legacyGroups(Set<String> names) {
    return names.contains("dev") ? parse(tool().tableOrEmpty("dev-dependencies")) : List.of();
  }

  /// Older versions of Poetry read only their own tables.
  List<DependencyEdge> ofAllGroups() {
    TomlTableReader groups = tool().tableOrEmpty("group");
    return groups.keys().stream()
        .flatMap(name -> parse(groups.table(name).tableOrEmpty("dependencies")).stream())
        .toList();
  }

  private TomlTableReader tool() {
    return pyproject.at("tool.poetry");
  }

  /// Reads a table of Poetry. Each name has a constraint, a table, or an array of tables.
  static List<DependencyEdge> parse(TomlTableReader table) {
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
                /* optional= */ false));
      } else {
        for (TomlTableReader one : table.isTable(key) ? List.of(table.table(key)) : table.tables(key)) {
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

  private static boolean meetsConditions(TomlTableReader one, Map<String, String> markers) {
    return DependencyEdge.holds(one, one.parsedIfAny("markers", Marker::parse), markers)
        && PoetryConstraint.ofPython(one.textIfAny("python").orElse("*")).allowsPython(markers)
        && DependencyEdge.holds(
            one,
            one.textIfAny("platform").equals(Optional.of("*"))
                ? Optional.empty()
                : one.parsedIfAny("platform", PoetryDeclarations::platform),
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
}
