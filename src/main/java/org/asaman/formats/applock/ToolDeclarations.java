package org.asaman.formats.applock;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.asaman.formats.requirements.ProjectName;

/// What a package manager's `[tool.*]` tables add to the standard tables of a `pyproject.toml`.
interface ToolDeclarations {
  /// Whether the tables describe a project even without `[project]`.
  default boolean describesProject() {
    return false;
  }

  default Optional<ProjectName> name() {
    return Optional.empty();
  }

  /// Whether the lock may have versions that the project's requirements exclude.
  default boolean hasOverrides() {
    return false;
  }

  /// Whether the tables list the dependencies that `[project]` marks as dynamic.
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
  /// @param include receives the name of each group that this group includes
  default List<DependencyEdge> group(String name, Consumer<String> include) {
    return List.of();
  }

  /// Whether the entries of [#group] come before those in `[dependency-groups]`.
  default boolean precedesStandardGroups() {
    return false;
  }

  /// Returns what deprecated tables add to these groups. These entries come last.
  default List<DependencyEdge> legacyGroups(Set<String> names) {
    return List.of();
  }
}
