package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;

/// The dependency groups and overrides in `[tool.pdm]`.
record PdmPyprojectSection(TomlTableReader pyproject) implements PyprojectToolSection {

  @Override
  public boolean hasOverrides() {
    return Stream.of("overrides", "excludes")
        .anyMatch(pyproject.tableAt("tool.pdm.resolution")::has);
  }

  /// Returns true if an override or exclusion replaces the requirements on this package.
  boolean overrides(ProjectName name) {
    TomlTableReader resolution = pyproject.tableAt("tool.pdm.resolution");
    return Stream.concat(
            resolution.tableOrEmpty("overrides").keys().stream(),
            resolution.strings("excludes").stream())
        .anyMatch(key -> ProjectName.normalize(key.replaceFirst("\\[.*", "")).equals(name.value()));
  }

  /// Returns the packages that PDM does not install, although it locks those that the project
  /// requires directly. A verification leaves out none.
  static Set<ProjectName> readExcludes(Path lock, GroupAndExtraSelection selection) {
    return PyprojectDependencies.readTomlNextTo(lock).filter(_ -> !selection.forInstall()).stream()
        .flatMap(pyproject -> pyproject.tableAt("tool.pdm.resolution").strings("excludes").stream())
        .flatMap(name -> ProjectName.tryParse(name).stream())
        .collect(Collectors.toSet());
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
