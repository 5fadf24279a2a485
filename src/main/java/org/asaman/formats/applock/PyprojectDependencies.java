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
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;

/// The dependencies that a `pyproject.toml` declares, in standard and tool-specific tables.
record PyprojectDependencies(TomlTableReader root) {
  /// Reads the `pyproject.toml` next to a lock file such as `poetry.lock`. Returns empty if
  /// `pyproject.toml` is missing or declares no project.
  static Optional<PyprojectDependencies> readNextTo(Path lock) {
    return readTomlNextTo(lock)
        .map(PyprojectDependencies::new)
        .filter(pyproject ->
            pyproject.root.has("project")
                || pyproject.toolSections().anyMatch(PyprojectToolSection::describesProject));
  }

  /// Like [#readNextTo], but also returns a `pyproject.toml` that declares no project.
  static Optional<TomlTableReader> readTomlNextTo(Path lock) {
    return Optional.of(lock.resolveSibling("pyproject.toml"))
        .filter(FileAccessTracker::isRegularFile)
        .map(file -> TomlTableReader.read(file, TomlTableReader.MAX_LOCK_BYTES));
  }

  /// Returns the project's dependencies, including those of all extras and groups.
  List<DependencyEdge> allDependencies() {
    return Stream.of(
            dependencies(),
            extras().stream().flatMap(name -> extraDependencies(name).stream()).toList(),
            groupDependencies(Set.copyOf(groups())))
        .flatMap(List::stream)
        .toList();
  }

  /// Returns true if the project has a setting such as uv's `override-dependencies`. The versions
  /// in its lock file (such as `uv.lock`) may then violate the requirements in `pyproject.toml`.
  boolean hasOverrides() {
    return toolSections().anyMatch(PyprojectToolSection::hasOverrides);
  }

  /// Returns true if some dependencies are known only after running the build backend.
  boolean hasDynamicDependencies() {
    return projectTable().strings("dynamic").stream().anyMatch(key -> key.endsWith("dependencies"))
        && toolSections().noneMatch(PyprojectToolSection::listsDynamicDependencies);
  }

  Optional<ProjectName> name() {
    return TomlLockEntryParser.nameIfValid(projectTable())
        .or(() -> toolSections().flatMap(tool -> tool.name().stream()).findFirst());
  }

  List<DependencyEdge> dependencies() {
    List<DependencyEdge> edges =
        new ArrayList<>(DependencyEdge.parseAll(projectTable(), "dependencies"));
    toolSections().forEach(tool -> edges.addAll(tool.dependencies()));
    return edges;
  }

  List<String> extras() {
    return projectTable().tableOrEmpty("optional-dependencies").keys().stream()
        .map(ProjectName::normalize)
        .toList();
  }

  List<DependencyEdge> extraDependencies(String name) {
    return parseDependencyList(projectTable().tableOrEmpty("optional-dependencies"), name);
  }

  List<String> groups() {
    return Stream.concat(
            root.tableOrEmpty("dependency-groups").keys().stream(),
            toolSections().flatMap(tool -> tool.groups().stream()))
        .toList();
  }

  /// Returns the dependencies of the named groups and of the groups that they include.
  List<DependencyEdge> groupDependencies(Set<String> names) {
    TomlTableReader standardGroups = root.tableOrEmpty("dependency-groups");
    List<DependencyEdge> edges = new ArrayList<>();
    Set<String> visitedGroups = new HashSet<>();
    Deque<String> queue = new ArrayDeque<>(names);
    while (!queue.isEmpty()) {
      String name = ProjectName.normalize(queue.remove());
      if (!visitedGroups.add(name)) {
        continue;
      }
      toolSections()
          .filter(PyprojectToolSection::precedesStandardGroups)
          .forEach(tool -> edges.addAll(tool.groupDependencies(name, queue::add)));
      for (String key : matchingKeys(standardGroups, name)) {
        var _ =
            standardGroups.mapStringsAndTables(
                key,
                text -> edges.add(DependencyEdge.parse(standardGroups, text)),
                include -> queue.add(include.string("include-group")));
      }
      toolSections()
          .filter(tool -> !tool.precedesStandardGroups())
          .forEach(tool -> edges.addAll(tool.groupDependencies(name, queue::add)));
    }
    toolSections().forEach(tool -> edges.addAll(tool.legacyGroupDependencies(visitedGroups)));
    return edges;
  }

  static List<DependencyEdge> parseDependencyList(TomlTableReader table, String normalizedName) {
    return matchingKeys(table, normalizedName).stream()
        .flatMap(key -> DependencyEdge.parseAll(table, key).stream())
        .toList();
  }

  /// Returns the table's keys that normalize to the given name, such as `My_Extra` for `my-extra`.
  static List<String> matchingKeys(TomlTableReader table, String normalizedName) {
    return table.keys().stream()
        .filter(key -> ProjectName.normalize(key).equals(normalizedName))
        .toList();
  }

  private TomlTableReader projectTable() {
    return root.tableOrEmpty("project");
  }

  /// Returns the sections of all supported package managers, such as `[tool.poetry]` and
  /// `[tool.pdm]`.
  private Stream<PyprojectToolSection> toolSections() {
    return PackageManager.lockAdapters()
        .map(adapter -> adapter.pyprojectSection(root))
        .sorted(Comparator.comparing(PyprojectToolSection::precedesStandardGroups).reversed());
  }
}
