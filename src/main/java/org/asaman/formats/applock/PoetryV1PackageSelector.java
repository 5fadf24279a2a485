package org.asaman.formats.applock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;

/// Selects packages from a Poetry 1 lock, whose entries record neither groups nor markers.
record PoetryV1PackageSelector(
    Map<ProjectName, List<TomlTableReader>> packages, GroupAndExtraSelection selection) {
  /// Finds the locked packages that the project and its selected groups depend on, transitively.
  ///
  /// Like Poetry, this follows all extras. The caller removes the packages of unselected extras
  /// afterwards.
  ReachableLockEntries findReachable(PyprojectDependencies project, Map<String, String> markers) {
    var graph =
        new LegacyLockDependencyWalker.Graph(
            project, packages, PoetryV1PackageSelector::dependenciesOf, markers);
    List<DependencyEdge> mainDependencies = new ArrayList<>(project.dependencies());
    project.extras().forEach(extra -> mainDependencies.addAll(project.extraDependencies(extra)));
    ReachableLockEntries reachable =
        graph.findReachable(
            Stream.concat(
                    mainDependencies.stream(),
                    project.groupDependencies(selection.filterGroups(project.groups())).stream())
                .toList());
    // A dependency group can force a package to a lower version. An install without groups would
    // use a higher version, so include that version too.
    if (selection.allGroups()) {
      reachable.entries().addAll(graph.findReachable(mainDependencies).entries());
    }
    return reachable;
  }

  /// Returns the packages that the selected extras require, transitively. Like Poetry, this ignores
  /// versions and markers.
  Set<ProjectName> packagesOfSelectedExtras(TomlTableReader extrasTable) {
    Deque<ProjectName> queue = new ArrayDeque<>();
    selection
        .filterExtras(extrasTable.keys())
        .forEach(extra -> queue.addAll(packagesOfExtra(extrasTable, extra)));
    Set<ProjectName> names = new HashSet<>();
    while (!queue.isEmpty()) {
      ProjectName name = queue.remove();
      if (names.add(name)) {
        LockEntryRequirementFactory.collectNames(
                packages.getOrDefault(name, List.of()),
                entry -> entry.tableOrEmpty("dependencies").keys())
            .forEach(key -> ProjectName.tryParse(key).ifPresent(queue::add));
      }
    }
    return names;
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
