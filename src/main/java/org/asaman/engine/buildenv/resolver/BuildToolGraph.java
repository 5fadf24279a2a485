package org.asaman.engine.buildenv.resolver;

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
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelMetadataReader;

/// Follows requirements through the pinned build tools of one package, by the metadata of their
/// wheels.
public final class BuildToolGraph {
  private static final Pattern NAME =
      Pattern.compile("\\s*([A-Za-z0-9](?:[\\w.-]*[A-Za-z0-9])?)[^;]*(;.*)?");

  private final List<BuildToolWheel> pinned;
  private final Function<BuildToolWheel, List<Requirement>> dependencies;
  private final Map<String, String> markers;
  private final Set<Requirement> followed = new HashSet<>();
  private final Set<BuildToolWheel> reached = new HashSet<>();
  private final List<Requirement> unmet = new ArrayList<>();
  private final List<Evaluation> evaluations = new ArrayList<>();

  /// A requirement, with the extras that its marker was evaluated for.
  private record Evaluation(Requirement requirement, Set<String> extras) {
    /// A marker that compares what cannot be compared does not apply.
    boolean appliesTo(Map<String, String> markers) {
      return ExceptionTranslator.parse(() -> requirement.appliesTo(markers, extras)).orElse(false);
    }
  }

  public BuildToolGraph(
      List<BuildToolWheel> pinned,
      Function<BuildToolWheel, List<Requirement>> dependencies,
      Map<String, String> markers) {
    this.pinned = pinned;
    this.dependencies = dependencies;
    this.markers = markers;
  }

  /// What a wheel requires. uv accepts old specifiers such as `>=3.*`, which allow any version
  /// here.
  public static List<Requirement> dependencies(Path wheel) {
    return WheelMetadataReader.of(wheel).all("Requires-Dist").stream()
        .flatMap(
            text -> parse(text).or(() -> parse(NAME.matcher(text).replaceFirst("$1$2"))).stream())
        .toList();
  }

  private static Optional<Requirement> parse(String text) {
    return ExceptionTranslator.parse(() -> Requirement.parse(text));
  }

  /// Follows requirements that the tools must meet.
  public void require(List<Requirement> requirements) {
    Deque<Requirement> open = new ArrayDeque<>(applying(requirements, Set.of()));
    while (!open.isEmpty()) {
      Requirement next = open.remove();
      if (followed.add(next)) {
        meeting(next)
            .ifPresentOrElse(
                tool -> {
                  reached.add(tool);
                  open.addAll(applying(dependencies.apply(tool), next.extras()));
                },
                () -> unmet.add(next));
      }
    }
  }

  /// Follows those that a tool meets, and returns whether that led to more tools.
  public boolean allow(List<Requirement> requirements) {
    int before = reached.size();
    require(requirements.stream().filter(one -> meeting(one).isPresent()).toList());
    return reached.size() > before;
  }

  private Optional<BuildToolWheel> meeting(Requirement requirement) {
    return pinned.stream()
        .filter(tool ->
            tool.name().equals(requirement.name())
                && requirement.specifier().contains(tool.version()))
        .findFirst();
  }

  private List<Requirement> applying(List<Requirement> requirements, Set<String> extras) {
    List<Evaluation> added =
        requirements.stream().map(requirement -> new Evaluation(requirement, extras)).toList();
    evaluations.addAll(added);
    return added.stream()
        .filter(evaluation -> evaluation.appliesTo(markers))
        .map(Evaluation::requirement)
        .toList();
  }

  /// Returns the requirements seen so far whose markers give another result in another environment.
  public Stream<Requirement> differingIn(Map<String, String> otherMarkers) {
    return evaluations.stream()
        .filter(evaluation -> evaluation.appliesTo(markers) != evaluation.appliesTo(otherMarkers))
        .map(Evaluation::requirement);
  }

  public List<BuildToolWheel> reached() {
    return pinned.stream().filter(reached::contains).toList();
  }

  public List<BuildToolWheel> unreached() {
    return pinned.stream().filter(tool -> !reached.contains(tool)).toList();
  }

  public List<Requirement> unmet() {
    return List.copyOf(unmet);
  }
}
