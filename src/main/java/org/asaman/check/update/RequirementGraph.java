package org.asaman.check.update;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.metadata.DeclaredRequirement;
import org.asaman.formats.graph.Graphs;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;

/// Follows the `Requires-Dist` fields of packages, as an installer does.
///
/// @param environments the marker values of each Python and platform. A requirement is followed if
///   its marker is true for any of them
record RequirementGraph(
    Map<ProjectName, List<Requirement>> requirements, List<Map<String, String>> environments) {
  private static final int OLDEST_PYTHON_MINOR = 7;
  private static final int NEWEST_PYTHON_MINOR = 20;
  private static final List<Map<String, String>> COMMON_PLATFORMS =
      List.of(
          platform("posix", "linux", "Linux", "x86_64"),
          platform("posix", "linux", "Linux", "aarch64"),
          platform("posix", "darwin", "Darwin", "x86_64"),
          platform("posix", "darwin", "Darwin", "arm64"),
          platform("nt", "win32", "Windows", "AMD64"));

  /// A package with one of its extras, or with `""` for none.
  record Node(ProjectName name, String extra) {
    static Stream<Node> of(ProjectName name, Collection<String> extras) {
      return Stream.concat(Stream.of(""), extras.stream())
          .map(extra -> new Node(name, ProjectName.normalize(extra)));
    }
  }

  /// Returns the packages of `roots`, and all that they require directly or indirectly.
  Set<ProjectName> findRequired(Stream<Node> roots) {
    return Graphs.findReachable(roots, node -> select(requirementsOf(node.name()), node.extra()))
        .stream()
        .map(Node::name)
        .collect(Collectors.toSet());
  }

  /// Like [#findRequired], but as if every extra of every package were requested.
  Set<ProjectName> findRequiredWithAllExtras(Stream<Node> roots) {
    return Graphs.findReachable(
        roots.map(Node::name),
        name ->
            listExtras(requirementsOf(name))
                .flatMap(extra -> select(requirementsOf(name), extra))
                .map(Node::name));
  }

  /// Returns the packages and extras that `published` requires and `installed` does not, comparing
  /// extra by extra. A package that `installed` never mentions is returned whatever its marker,
  /// because a resolver may evaluate the marker differently.
  Stream<Node> findAdditions(List<Requirement> published, List<Requirement> installed) {
    Set<ProjectName> names = installed.stream().map(Requirement::name).collect(Collectors.toSet());
    Stream<Node> unnamed =
        published.stream()
            .filter(requirement -> !names.contains(requirement.name()))
            .flatMap(requirement -> Node.of(requirement.name(), requirement.extras()));
    return Stream.concat(
            unnamed,
            listExtras(published)
                .flatMap(extra -> {
                  Set<Node> expected = select(installed, extra).collect(Collectors.toSet());
                  return select(published, extra).filter(node -> !expected.contains(node));
                }))
        .distinct();
  }

  /// Returns a copy that also follows the requirements for other common platforms and Python
  /// versions. The lock file may come from one of them: pip-compile, for example, locks what its
  /// own machine needs, and drops the markers.
  RequirementGraph withCommonEnvironments() {
    List<Map<String, String>> widened = new ArrayList<>(environments);
    for (Map<String, String> platform : COMMON_PLATFORMS) {
      for (int minor = OLDEST_PYTHON_MINOR; minor <= NEWEST_PYTHON_MINOR; minor++) {
        Map<String, String> markers = new HashMap<>(environments.getFirst());
        markers.putAll(platform);
        markers.put("python_version", "3." + minor);
        markers.put("python_full_version", "3." + minor + ".0");
        widened.add(markers);
      }
    }
    return new RequirementGraph(requirements, widened);
  }

  List<Requirement> requirementsOf(ProjectName name) {
    return requirements.getOrDefault(name, List.of());
  }

  private Stream<Node> select(List<Requirement> candidates, String extra) {
    return candidates.stream()
        .filter(requirement ->
            environments.stream().anyMatch(markers -> mayApply(requirement, markers, extra)))
        .flatMap(requirement -> Node.of(requirement.name(), requirement.extras()));
  }

  /// Whether the requirement's marker is true. Also true for an invalid comparison, because
  /// resolvers disagree on its result.
  private static boolean mayApply(
      Requirement requirement, Map<String, String> markers, String extra) {
    return ExceptionTranslator.tryParse(() -> requirement.appliesTo(markers, Set.of(extra)))
        .orElse(true);
  }

  private static Stream<String> listExtras(List<Requirement> candidates) {
    return Stream.concat(
            Stream.of(""),
            candidates.stream()
                .flatMap(requirement ->
                    DeclaredRequirement.parse(requirement.toString()).findExtraNames()))
        .distinct();
  }

  private static Map<String, String> platform(
      String osName, String platform, String system, String machine) {
    return Map.of(
        "os_name",
        osName,
        "sys_platform",
        platform,
        "platform_system",
        system,
        "platform_machine",
        machine);
  }
}
