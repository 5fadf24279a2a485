package org.asaman.formats.applock;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsReader;

/// The packages that a project requires itself, as opposed to those that other packages require.
///
/// @param extrasByName the known direct dependencies of all groups, each with its requested extras
/// @param undetermined the locked packages that may be direct dependencies too, such as every line
///   of a handwritten requirements file
/// @param knowsAllExtras false if the project may request more extras than `extrasByName` has
public record DirectDependencies(
    Map<ProjectName, Set<String>> extrasByName,
    Set<ProjectName> undetermined,
    boolean knowsAllExtras) {

  /// Reads the direct dependencies from a lock, or from its manifest such as `pyproject.toml`.
  public static DirectDependencies of(DependencyFileReader.ParsedFile input) {
    try {
      return input
          .lock()
          .map(lock -> lock.directDependencies(input.file()))
          .orElseGet(() -> ofRequirements(input.requirements().orElseThrow()));
    } catch (AsamanException _) {
      // The manifest may have a requirement that only its package manager can parse.
      return partial(Stream.empty(), input.allEntries());
    }
  }

  static DirectDependencies complete(Stream<DependencyEdge> edges) {
    return new DirectDependencies(groupExtras(edges), Set.of(), true);
  }

  static DirectDependencies partial(Stream<DependencyEdge> edges, List<RequirementLine> locked) {
    return new DirectDependencies(groupExtras(edges), names(locked.stream()), false);
  }

  /// Takes a manifest's dependencies as complete, unless the lock has a local project, which
  /// declares more of them in its own directory.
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

  /// Reads the `# via` comments of a compiled file. A compiler may strip the extras from its
  /// output, so they are known only if a single input such as `requirements.in` explains all lines.
  private static DirectDependencies ofRequirements(RequirementsFile file) {
    PipCompileOutputReader compiled = PipCompileOutputReader.read(file.path());
    Set<ProjectName> packages = names(file.lines().stream().filter(line -> !isLocalProject(line)));
    Set<ProjectName> undetermined = new HashSet<>(packages);
    Map<ProjectName, Set<String>> extrasByName = new HashMap<>();
    Set<String> inputs = new HashSet<>();
    compiled
        .readViaComments()
        .forEach((name, sources) -> {
          undetermined.remove(name);
          for (String source : sources) {
            if (ProjectName.tryParse(source).filter(packages::contains).isEmpty()) {
              inputs.add(source);
              extrasByName.put(name, new HashSet<>());
            }
          }
        });
    Optional<Path> inputFile = compiled.findInputFile();
    List<Problem> problems = new ArrayList<>();
    if (inputFile.isPresent()) {
      RequirementsReader reader = new RequirementsReader(Map.of(), file.path().resolveSibling(""));
      for (RequirementLine line : reader.read(inputFile.get(), problems).lines()) {
        line.project()
            .ifPresent(name ->
                extrasByName
                    .computeIfAbsent(name, _ -> new HashSet<>())
                    .addAll(line.target().extras()));
      }
    }
    return new DirectDependencies(
        extrasByName,
        undetermined,
        inputFile.isPresent()
            && problems.isEmpty()
            && inputs.size() == 1
            // The line of a git dependency does not keep its extras.
            && file.lines().stream()
                .noneMatch(line -> line.target() instanceof RequirementTarget.Git));
  }

  private static boolean isLocalProject(RequirementLine line) {
    return line.target() instanceof RequirementTarget.WorkspaceProject;
  }

  private static Set<ProjectName> names(Stream<RequirementLine> lines) {
    return lines.flatMap(line -> line.project().stream()).collect(Collectors.toSet());
  }

  private static Map<ProjectName, Set<String>> groupExtras(Stream<DependencyEdge> edges) {
    return edges.collect(
        Collectors.groupingBy(
            DependencyEdge::name,
            Collectors.flatMapping(edge -> edge.extras().stream(), Collectors.toSet())));
  }
}
