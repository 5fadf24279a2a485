package org.asaman.formats.otherlocks;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.Table;

/// The dependencies in the `pyproject.toml` beside a lock.
record DeclaredProject(Table root) {
  /// Empty if there is no such file, or it describes no project.
  static Optional<DeclaredProject> beside(Path lock) {
    return Optional.of(lock.resolveSibling("pyproject.toml"))
        .filter(FileSnapshot::isRegularFile)
        .map(file -> new DeclaredProject(Table.readSettings(file, Table.LOCK_LIMIT)))
        .filter(found -> found.root.has("project") || !found.tool("poetry").keys().isEmpty());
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

  /// Older versions of Poetry read only their own tables.
  List<DependencyEdge> ofPoetryGroups() {
    Table groups = tool("poetry").tableOrEmpty("group");
    return groups.keys().stream()
        .flatMap(name ->
            DependencyEdge.ofPoetry(groups.table(name).tableOrEmpty("dependencies")).stream())
        .toList();
  }

  /// Whether a lock may have other versions than it requires.
  boolean hasOverrides() {
    return Stream.of("overrides", "excludes").anyMatch(tool("pdm").tableOrEmpty("resolution")::has)
        || Stream.of("override-dependencies", "exclude-dependencies").anyMatch(tool("uv")::has);
  }

  /// Whether only a build tells some of its dependencies.
  boolean isDynamic() {
    return project().texts("dynamic").stream().anyMatch(key -> key.endsWith("dependencies"))
        && !tool("poetry").has("dependencies");
  }

  Optional<ProjectName> name() {
    return LockedLines.nameIfValid(project()).or(() -> LockedLines.nameIfValid(tool("poetry")));
  }

  List<DependencyEdge> dependencies() {
    List<DependencyEdge> edges =
        new ArrayList<>(DependencyEdge.parseAll(project(), "dependencies"));
    edges.addAll(DependencyEdge.ofPoetry(tool("poetry").tableOrEmpty("dependencies")));
    edges.addAll(DependencyEdge.ofPoetry(tool("poetry").at("group.main.dependencies")));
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
    return Stream.of(
            root.tableOrEmpty("dependency-groups").keys(),
            tool("pdm").tableOrEmpty("dev-dependencies").keys(),
            tool("poetry").tableOrEmpty("group").keys(),
            tool("poetry").has("dev-dependencies") ? List.of("dev") : List.<String>of())
        .flatMap(List::stream)
        .toList();
  }

  /// The dependencies of these groups and of the groups that they include.
  List<DependencyEdge> ofGroups(Set<String> names) {
    Table standard = root.tableOrEmpty("dependency-groups");
    Table poetry = tool("poetry").tableOrEmpty("group");
    List<DependencyEdge> edges = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    Deque<String> open = new ArrayDeque<>(names);
    while (!open.isEmpty()) {
      String name = ProjectName.normalise(open.remove());
      if (!seen.add(name)) {
        continue;
      }
      edges.addAll(listed(tool("pdm").tableOrEmpty("dev-dependencies"), name));
      for (String key : spellings(standard, name)) {
        var _ =
            standard.textsAndTables(
                key,
                text -> edges.add(DependencyEdge.parse(standard, text)),
                include -> open.add(include.text("include-group")));
      }
      for (String key : spellings(poetry, name)) {
        edges.addAll(DependencyEdge.ofPoetry(poetry.table(key).tableOrEmpty("dependencies")));
        open.addAll(poetry.table(key).texts("include-groups"));
      }
    }
    if (seen.contains("dev")) {
      edges.addAll(DependencyEdge.ofPoetry(tool("poetry").tableOrEmpty("dev-dependencies")));
    }
    return edges;
  }

  private static List<DependencyEdge> listed(Table lists, String name) {
    return spellings(lists, name).stream()
        .flatMap(key -> DependencyEdge.parseAll(lists, key).stream())
        .toList();
  }

  /// The keys that have this normalized name.
  static List<String> spellings(Table table, String name) {
    return table.keys().stream().filter(key -> ProjectName.normalise(key).equals(name)).toList();
  }

  private Table project() {
    return root.tableOrEmpty("project");
  }

  private Table tool(String name) {
    return root.tableOrEmpty("tool").tableOrEmpty(name);
  }
}
