package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// The dependencies in the `pyproject.toml` beside a lock.
record PyprojectDependencies(TomlTableReader root) {
  /// Empty if there is no such file, or it describes no project.
  static Optional<PyprojectDependencies> beside(Path lock) {
    return Optional.of(lock.resolveSibling("pyproject.toml"))
        .filter(FileSnapshot::isRegularFile)
        .map(file -> new PyprojectDependencies(TomlTableReader.readSettings(file, TomlTableReader.LOCK_LIMIT)))
        .filter(found ->
            found.root.has("project")
                || found.tools().anyMatch(ToolDeclarations::describesProject));
  }

  /// Its dependencies, with those of all extras and groups.
  List<DependencyEdge> all() {
    return Stream.of(
            dependencies(),
            extras().stream().flatMap(name -> extra(name).stream()).toList(),
            ofGroups(Set.copyOf(groups())))
        .flatMap(List::stream)
        .toList();
  }

  /// Whether a lock may have other versions than it requires.
  boolean hasOverrides() {
    return tools().anyMatch(ToolDeclarations::hasOverrides);
  }

  /// Whether only a build tells some of its dependencies.
  boolean isDynamic() {
    return project().texts("dynamic").stream().anyMatch(key -> key.endsWith("dependencies"))
        && tools().noneMatch(ToolDeclarations::listsDynamicDependencies);
  }

  Optional<ProjectName> name() {
    return RequirementLineFactory.nameIfValid(project())
        .or(() -> tools().flatMap(tool -> tool.name().stream()).findFirst());
  }

  List<DependencyEdge> dependencies() {
    List<DependencyEdge> edges =
        new ArrayList<>(DependencyEdge.parseAll(project(), "dependencies"));
    tools().forEach(tool -> edges.addAll(tool.dependencies()));
    return edges;
  }

  List<String> extras() {
    return project().tableOrEmpty("optional-dependencies").keys().stream()
        .map(ProjectName::normalise)
        .toList();
  }

  List<DependencyEdge> extra(String name) {
    return listed(project().tableOrEmpty("optional-dependencies"), name);
  }

  List<String> groups() {
    return Stream.concat(
            root.tableOrEmpty("dependency-groups").keys().stream(),
            tools().flatMap(tool -> tool.groups().stream()))
        .toList();
  }

  /// The dependencies of these groups and of the groups that they include.
  List<DependencyEdge> ofGroups(Set<String> names) {
    TomlTableReader standard = root.tableOrEmpty("dependency-groups");
    List<DependencyEdge> edges = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(names);
    while (!open.isEmpty()) {
      String name = ProjectName.normalise(open.remove());
      if (!seen.add(name)) {
        continue;
      }
      tools()
          .filter(ToolDeclarations::precedesStandardGroups)
          .forEach(tool -> edges.addAll(tool.group(name, open::add)));
      for (String key : spellings(standard, name)) {
        var _ =
            standard.textsAndTables(
                key,
                text -> edges.add(DependencyEdge.parse(standard, text)),
                include -> open.add(include.text("include-group")));
      }
      tools()
          .filter(tool -> !tool.precedesStandardGroups())
          .forEach(tool -> edges.addAll(tool.group(name, open::add)));
    }
    tools().forEach(tool -> edges.addAll(tool.legacyGroups(seen)));
    return edges;
  }

  static List<DependencyEdge> listed(TomlTableReader lists, String name) {
    return spellings(lists, name).stream()
        .flatMap(key -> DependencyEdge.parseAll(lists, key).stream())
        .toList();
  }

  /// The keys that have this normalized name.
  static List<String> spellings(TomlTableReader table, String name) {
    return table.keys().stream().filter(key -> ProjectName.normalise(key).equals(name)).toList();
  }

  private TomlTableReader project() {
    return root.tableOrEmpty("project");
  }

  /// Returns the tables of all package managers, whichever of them wrote the lock.
  private Stream<ToolDeclarations> tools() {
    return PackageManager.formats()
        .map(format -> format.declarations(root))
        .sorted(Comparator.comparing(ToolDeclarations::precedesStandardGroups).reversed());
  }
}
