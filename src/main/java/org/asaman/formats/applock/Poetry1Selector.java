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

/// Selects from a lock of Poetry 1, whose entries state neither groups nor markers.
record Poetry1Selector(Map<ProjectName, List<TomlTableReader>> packages, DependencySelection selection) {
  /// Poetry resolves with all optional dependencies, and drops the unwanted ones afterwards.
  ReachableEntries walk(PyprojectDependencies project, Map<String, String> markers) {
    var graph = new DependencyWalker.Graph(project, packages, Poetry1Selector::edges, markers);
    List<DependencyEdge> main = new ArrayList<>(project.dependencies());
    project.extras().forEach(extra -> main.addAll(project.extra(extra)));
    ReachableEntries reached =
        graph.from(
            Stream.concat(
                    main.stream(), project.ofGroups(selection.groupsOf(project.groups())).stream())
                .toList());
    if (selection.allGroups()) { // without the groups, a higher version may fit
      reached.entries().addAll(graph.from(main).entries());
    }
    return reached;
  }

  /// The optional packages that the selected extras allow. As in Poetry, only names count here.
  Set<ProjectName> ofExtras(TomlTableReader extras) {
    Deque<ProjectName> open = new ArrayDeque<>();
    selection.extrasOf(extras.keys()).forEach(extra -> open.addAll(listed(extras, extra)));
    Set<ProjectName> names = new HashSet<>();
    while (!open.isEmpty()) {
      ProjectName name = open.remove();
      if (names.add(name)) {
        RequirementLineFactory.names(
                packages.getOrDefault(name, List.of()),
                entry -> entry.tableOrEmpty("dependencies").keys())
            .forEach(key -> ProjectName.tryParse(key).ifPresent(open::add));
      }
    }
    return names;
  }

  private static List<DependencyEdge> edges(TomlTableReader entry, String extra) {
    List<ProjectName> wanted = listed(entry.tableOrEmpty("extras"), extra);
    return PoetryDeclarations.parse(entry.tableOrEmpty("dependencies")).stream()
        .filter(edge -> !edge.optional() || wanted.contains(edge.name()))
        .toList();
  }

  /// The names in a list such as `["h2 (>=3,<5)"]`.
  private static List<ProjectName> listed(TomlTableReader extras, String extra) {
    return PyprojectDependencies.spellings(extras, extra).stream()
        .flatMap(key -> extras.texts(key).stream())
        .flatMap(text -> ProjectName.tryParse(text.split("[^\\w.-]", 2)[0]).stream())
        .toList();
  }
}
