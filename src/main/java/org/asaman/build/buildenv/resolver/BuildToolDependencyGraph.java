package org.asaman.build.buildenv.resolver;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.host.pins.BuildToolWheel;

/// Checks a package's pinned build tools against its build requirements, by following each wheel's
/// `Requires-Dist`. Finds tools that nothing needs, and requirements that no tool satisfies.
public final class BuildToolDependencyGraph {
  private static final Pattern NAME_AND_MARKER_PATTERN =
      Pattern.compile("\\s*([A-Za-z0-9](?:[\\w.-]*[A-Za-z0-9])?)[^;]*(;.*)?");

  private final List<BuildToolWheel> pinnedTools;
  private final Function<BuildToolWheel, List<Requirement>> dependenciesOf;
  private final Map<String, String> markers;
  private final Set<Requirement> visited = new HashSet<>();
  private final Set<BuildToolWheel> reachable = new HashSet<>();
  private final List<Requirement> unsatisfied = new ArrayList<>();
  private final List<MarkerEvaluation> evaluations = new ArrayList<>();

  /// A requirement, and the extras with which its environment marker was evaluated. They are saved
  /// so that the evaluation can be repeated for another Python version.
  private record MarkerEvaluation(Requirement requirement, Set<String> extras) {
    /// Evaluates the requirement's environment marker with the given values. Returns false if the
    /// marker contains an invalid comparison.
    boolean appliesTo(Map<String, String> markers) {
      return requirement.isKnownToApply(markers, extras);
    }
  }

  public BuildToolDependencyGraph(
      List<BuildToolWheel> pinnedTools,
      Function<BuildToolWheel, List<Requirement>> dependenciesOf,
      Map<String, String> markers) {
    this.pinnedTools = pinnedTools;
    this.dependenciesOf = dependenciesOf;
    this.markers = markers;
  }

  /// Reads a wheel's `Requires-Dist` entries. Invalid legacy specifiers such as `>=3.*`, which uv
  /// accepts, are treated as allowing any version.
  public static List<Requirement> readDependencies(Path wheel) {
    return WheelMetadataReader.readHeaders(wheel).values("Requires-Dist").stream()
        .flatMap(text -> Requirement.tryParse(text).or(() -> parseWithoutVersion(text)).stream())
        .toList();
  }

  private static Optional<Requirement> parseWithoutVersion(String text) {
    return Requirement.tryParse(NAME_AND_MARKER_PATTERN.matcher(text).replaceFirst("$1$2"));
  }

  /// Looks up these requirements and their transitive dependencies among the pinned build tools.
  /// Adds the tools found to [#reachableTools], and the requirements not found to
  /// [#unsatisfiedRequirements].
  public void addRequired(List<Requirement> requirements) {
    Deque<Requirement> queue = new ArrayDeque<>(filterByMarkers(requirements, Set.of()));
    while (!queue.isEmpty()) {
      Requirement requirement = queue.remove();
      if (visited.add(requirement)) {
        findMatchingTool(requirement)
            .ifPresentOrElse(
                tool -> {
                  reachable.add(tool);
                  queue.addAll(filterByMarkers(dependenciesOf.apply(tool), requirement.extras()));
                },
                () -> unsatisfied.add(requirement));
      }
    }
  }

  /// Adds the pinned tools that match these requirements, and their dependencies, to
  /// [#reachableTools]. The requirements are optional: one that matches no pinned tool is ignored.
  ///
  /// @return true if at least one new tool was added
  public boolean addOptional(List<Requirement> requirements) {
    int previousSize = reachable.size();
    addRequired(
        requirements.stream()
            .filter(requirement -> findMatchingTool(requirement).isPresent())
            .toList());
    return reachable.size() > previousSize;
  }

  private Optional<BuildToolWheel> findMatchingTool(Requirement requirement) {
    return pinnedTools.stream()
        .filter(tool ->
            tool.name().equals(requirement.name())
                && requirement.specifier().contains(tool.version()))
        .findFirst();
  }

  private List<Requirement> filterByMarkers(List<Requirement> requirements, Set<String> extras) {
    requirements.forEach(requirement -> evaluations.add(new MarkerEvaluation(requirement, extras)));
    return requirements.stream()
        .filter(requirement -> requirement.isKnownToApply(markers, extras))
        .toList();
  }

  /// Returns the requirements in this graph that would be switched on or off if the marker values
  /// changed to `otherMarkers`. For example, changing from Python 3.10 to 3.12 switches off `tomli;
  /// python_version < "3.11"`.
  public Stream<Requirement> requirementsDifferingIn(Map<String, String> otherMarkers) {
    return evaluations.stream()
        .filter(evaluation -> evaluation.appliesTo(markers) != evaluation.appliesTo(otherMarkers))
        .map(MarkerEvaluation::requirement);
  }

  public List<BuildToolWheel> reachableTools() {
    return pinnedTools.stream().filter(reachable::contains).toList();
  }

  public List<BuildToolWheel> unreachableTools() {
    return pinnedTools.stream().filter(tool -> !reachable.contains(tool)).toList();
  }

  public List<Requirement> unsatisfiedRequirements() {
    return List.copyOf(unsatisfied);
  }
}
