package org.asaman.formats.applock;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.asaman.formats.requirements.ProjectName;

/// The project metadata and dependencies in a package manager's `[tool.*]` tables of a
/// `pyproject.toml`.
interface ToolDeclarations {
  /// Returns true if the tool's tables define a project even without `[project]`.
  default boolean describesProject() {
    return false;
  }

  default Optional<ProjectName> name() {
    return Optional.empty();
  }

  /// Returns true if the tool's tables override or exclude dependencies, so that the lock may not
  /// satisfy the declared requirements.
  default boolean hasOverrides() {
    return false;
  }

  /// Returns true if the tool's tables list the dependencies that `[project]` marks as dynamic.
  default boolean listsDynamicDependencies() {
    return false;
  }

  default List<DependencyEdge> dependencies() {
    return List.of();
  }

  default List<String> groups() {
    return List.of();
  }

  /// Returns the dependencies of the group with this normalized name.
  ///
  /// @param includeGroup receives the name of each group that this group includes
  default List<DependencyEdge> groupDependencies(String name, Consumer<String> includeGroup) {
    return List.of();
  }

  /// Returns true if the tool's group dependencies are listed before those in
  /// `[dependency-groups]`.
  default boolean precedesStandardGroups() {
    return false;
  }

  /// Returns the groups' dependencies from deprecated tables, such as
  /// `[tool.poetry.dev-dependencies]`. They are listed after all others.
  default List<DependencyEdge> legacyGroupDependencies(Set<String> names) {
    return List.of();
  }
}
