package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsReader;

/// The packages that a project depends on directly, as opposed to transitively.
///
/// @param requests the direct dependencies that were found, for all groups and platforms
/// @param undetermined the locked packages that could be either direct or transitive, such as those
///   in a handwritten requirements file
/// @param knowsAllExtras false if the project may request extras that are not in `requests`
public record DirectDependencies(
    List<Request> requests, Set<ProjectName> undetermined, boolean knowsAllExtras) {

  /// One direct dependency, with the extras that the project asks for.
  ///
  /// @param condition takes the PEP 508 marker values, and returns true if the dependency applies
  public record Request(
      ProjectName name, Set<String> extras, Predicate<Map<String, String>> condition) {}

  /// Maps each direct dependency to its requested extras, merged across all platforms.
  public Map<ProjectName, Set<String>> extrasByName() {
    return requests.stream()
        .collect(
            Collectors.groupingBy(
                Request::name,
                Collectors.flatMapping(request -> request.extras().stream(), Collectors.toSet())));
  }

  /// Reads the direct dependencies from a lock, or from its manifest such as `pyproject.toml`.
  public static DirectDependencies of(DependencyFileReader.ParsedFile input) {
    try {
      return input
          .lock()
          .map(lock -> lock.directDependencies(input.file()))
          .orElseGet(() -> ofRequirements(input.requirements().orElseThrow()));
    } catch (AsamanException _) {
      // The manifest may use a requirement syntax that asaman cannot parse. Any locked package
      // could then be a direct dependency.
      return partial(Stream.empty(), input.allEntries());
    }
  }

  static DirectDependencies complete(Stream<DependencyEdge> edges) {
    return new DirectDependencies(toRequests(edges), Set.of(), true);
  }

  static DirectDependencies partial(Stream<DependencyEdge> edges, List<RequirementLine> locked) {
    return new DirectDependencies(toRequests(edges), names(locked.stream()), false);
  }

  /// Returns `edges` as the direct dependencies. If the lock contains a local project, every locked
  /// package is also listed as `undetermined`, because that project's own manifest declares further
  /// direct dependencies.
  static DirectDependencies ofManifest(Stream<DependencyEdge> edges, List<RequirementLine> locked) {
    return locked.stream().anyMatch(DirectDependencies::isLocalProject)
        ? partial(edges, locked)
        : complete(edges);
  }

  static DirectDependencies ofPyproject(Path lock, List<RequirementLine> locked) {
    Optional<PyprojectDependencies> project = PyprojectDependencies.readNextTo(lock);
    Stream<DependencyEdge> edges =
        project.stream().flatMap(found -> found.allDependencies().stream());
    return project.isEmpty() || project.get().hasDynamicDependencies()
        ? partial(edges, locked)
        : ofManifest(edges, locked);
  }

  /// Finds the direct dependencies from the `# via` comments that pip-compile or uv wrote.
  ///
  /// These tools may strip extras from their output. So `knowsAllExtras` is true only if the file
  /// was compiled from a single readable input, such as `requirements.in`.
  private static DirectDependencies ofRequirements(RequirementsFile file) {
    PipCompileOutputReader compiled = PipCompileOutputReader.read(file.path());
    Set<ProjectName> packages = names(file.lines().stream().filter(line -> !isLocalProject(line)));
    Set<ProjectName> undetermined = new HashSet<>(packages);
    List<Request> requests = new ArrayList<>();
    Set<String> inputs = new HashSet<>();
    Map<ProjectName, List<String>> sourcesByName = compiled.readViaComments();
    undetermined.removeAll(sourcesByName.keySet());
    sourcesByName.forEach((name, sources) -> {
      for (String source : sources) {
        if (ProjectName.tryParse(source).filter(packages::contains).isEmpty()) {
          inputs.add(source);
          requests.add(new Request(name, Set.of(), _ -> true));
        }
      }
    });
    Optional<Path> inputFile = compiled.findInputFile();
    List<Problem> problems = new ArrayList<>();
    if (inputFile.isPresent()) {
      RequirementsReader reader = new RequirementsReader(Map.of(), file.path().resolveSibling(""));
      for (RequirementLine line : reader.read(inputFile.get(), problems).lines()) {
        Set<String> extras = Set.copyOf(line.target().extras());
        line.project()
            .ifPresent(
                name -> requests.add(new Request(name, extras, markers -> applies(line, markers))));
      }
    }
    return new DirectDependencies(
        requests,
        undetermined,
        inputFile.isPresent()
            && problems.isEmpty()
            && inputs.size() == 1
            // The parser drops the extras of a git requirement.
            && file.lines().stream()
                .noneMatch(line -> line.target() instanceof RequirementTarget.Git));
  }

  private static boolean applies(RequirementLine line, Map<String, String> markers) {
    return !(line.target() instanceof RequirementTarget.Named(Requirement requirement))
        || requirement.isKnownToApply(markers, Set.of());
  }

  private static boolean isLocalProject(RequirementLine line) {
    return line.target() instanceof RequirementTarget.WorkspaceProject;
  }

  private static Set<ProjectName> names(Stream<RequirementLine> lines) {
    return lines.flatMap(line -> line.project().stream()).collect(Collectors.toSet());
  }

  private static List<Request> toRequests(Stream<DependencyEdge> edges) {
    return edges
        .map(edge -> new Request(edge.name(), Set.copyOf(edge.extras()), edge.condition()))
        .toList();
  }
}
