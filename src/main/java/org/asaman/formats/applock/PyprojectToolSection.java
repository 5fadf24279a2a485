package org.asaman.formats.applock;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.asaman.formats.requirements.ProjectName;

/// A package manager's section of `pyproject.toml`, such as `[tool.poetry]`, which may declare
/// dependencies and groups.
interface PyprojectToolSection {
  /// Returns true if this section can replace the `[project]` table, as `[tool.poetry]` can.
  default boolean describesProject() {
    return false;
  }

  default Optional<ProjectName> name() {
    return Optional.empty();
  }

  /// Returns true if this section overrides dependencies, as uv's `override-dependencies` does. The
  /// locked versions may then violate the requirements in `pyproject.toml`.
  default boolean hasOverrides() {
    return false;
  }

  /// Returns true if this section supplies the dependencies when `[project]` marks them as
  /// `dynamic`, as `[tool.poetry.dependencies]` does.
  default boolean listsDynamicDependencies() {
    return false;
  }

  default List<DependencyEdge> dependencies() {
    return List.of();
  }

  default List<String> groups() {
    return List.of();
  }

  /// Returns the direct dependencies of a dependency group.
  ///
  /// @param name the group's normalized name
  /// @param includeGroup called with the name of each nested group, such as `test` if `dev`
  ///   includes `test`
  default List<DependencyEdge> groupDependencies(String name, Consumer<String> includeGroup) {
    return List.of();
  }

  /// Decides the merge order for a group that is defined both under `[tool.*]` and in
  /// `[dependency-groups]`. Returns true if the dependencies from `[tool.*]` come first.
  default boolean precedesStandardGroups() {
    return false;
  }

  /// Returns the dependencies that deprecated tables, such as `[tool.poetry.dev-dependencies]`, add
  /// to the named groups.
  default List<DependencyEdge> legacyGroupDependencies(Set<String> names) {
    return List.of();
  }
}
