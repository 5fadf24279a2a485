package org.asaman.formats.applock;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.asaman.formats.toml.TomlTableReader;

/// The dependency groups and overrides in `[tool.pdm]`.
record PdmPyprojectSection(TomlTableReader pyproject) implements PyprojectToolSection {

  @Override
  public boolean hasOverrides() {
    return Stream.of("overrides", "excludes")
        .anyMatch(pyproject.tableAt("tool.pdm.resolution")::has);
  }

  @Override
  public List<String> groups() {
    return groupTable().keys();
  }

  @Override
  public List<DependencyEdge> groupDependencies(String name, Consumer<String> includeGroup) {
    return PyprojectDependencies.parseDependencyList(groupTable(), name);
  }

  @Override
  public boolean precedesStandardGroups() {
    return true;
  }

  private TomlTableReader groupTable() {
    return pyproject.tableAt("tool.pdm.dev-dependencies");
  }
}
