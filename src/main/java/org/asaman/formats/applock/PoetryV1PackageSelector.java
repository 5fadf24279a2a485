package org.asaman.formats.applock;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.graph.Graphs;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;

/// Selects packages from a Poetry 1 lock, whose entries have neither groups nor markers.
record PoetryV1PackageSelector(
    Map<ProjectName, List<TomlTableReader>> packages, GroupAndExtraSelection selection) {
  /// Finds the transitive dependencies of the project and its selected groups in `poetry.lock`.
  ///
  /// As in Poetry, the result includes the dependencies of all the project's extras. The caller
  /// must filter out the unwanted ones.
  DependencyWalkResult findReachable(PyprojectDependencies project, Map<String, String> markers) {
    var graph =
        new OldLockDependencyWalker.Graph(
            project,
            packages,
            PoetryV1PackageSelector::dependenciesOf,
            MarkerDialect.LEADING_NUMBERS,
            markers);
    List<DependencyEdge> mainDependencies = new ArrayList<>(project.dependencies());
    project.extras().forEach(extra -> mainDependencies.addAll(project.extraDependencies(extra)));
    DependencyWalkResult reachable =
        graph.findReachable(
            Stream.concat(
                    mainDependencies.stream(),
                    project.groupDependencies(selection.filterGroups(project.groups())).stream())
                .toList());
    // Also select the versions that an install without groups would use. They can differ: if the
    // `dev` group requires `foo<2`, Poetry may install foo 1 with that group and foo 2 without it.
    if (selection.allGroups()) {
      reachable.entries().addAll(graph.findReachable(mainDependencies).entries());
    }
    return reachable;
  }

  /// Returns the packages that the selected extras require, transitively. Like Poetry, this ignores
  /// versions and markers.
  Set<ProjectName> packagesOfSelectedExtras(TomlTableReader extrasTable) {
    return Graphs.findReachable(
        selection.filterExtras(extrasTable.keys()).stream()
            .flatMap(extra -> packagesOfExtra(extrasTable, extra).stream()),
        name ->
            TomlLockEntryParser.collectNames(
                    packages.getOrDefault(name, List.of()),
                    entry -> entry.tableOrEmpty("dependencies").keys())
                .stream()
                .flatMap(key -> ProjectName.tryParse(key).stream()));
  }

  private static List<DependencyEdge> dependenciesOf(TomlTableReader entry, String extra) {
    List<ProjectName> extraPackages = packagesOfExtra(entry.tableOrEmpty("extras"), extra);
    return PoetryPyprojectSection.parseDependencies(entry.tableOrEmpty("dependencies")).stream()
        .filter(edge -> !edge.optional() || extraPackages.contains(edge.name()))
        .toList();
  }

  /// Returns the package names in an extra's list, such as `h2` for `["h2 (>=3,<5)"]`.
  private static List<ProjectName> packagesOfExtra(TomlTableReader extrasTable, String extra) {
    return PyprojectDependencies.matchingKeys(extrasTable, extra).stream()
        .flatMap(key -> extrasTable.strings(key).stream())
        .flatMap(text -> ProjectName.tryParse(text.split("[^\\w.-]", 2)[0]).stream())
        .toList();
  }
}
