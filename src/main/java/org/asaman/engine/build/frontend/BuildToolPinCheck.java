package org.asaman.engine.build.frontend;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.BuildToolGraph;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Requirement;

/// Checks the build tools that a lock, a record or a recipe pins for a package. Each must be one
/// that the source, its backend or the user's settings ask for, and none may be missing.
public final class BuildToolPinCheck {
  private final CacheStore store;
  private final Map<String, String> markers;
  private final List<String> statedPythons;
  private final OnceMap<Digest, List<Requirement>> dependencies = new OnceMap<>();

  /// @param statedPythons the full versions that the settings let markers see; empty for any
  public BuildToolPinCheck(CacheStore store, Map<String, String> markers, List<String> statedPythons) {
    this.statedPythons = statedPythons;
    this.store = store;
    this.markers = markers;
  }

  /// Asks a package's backend what it requires, with only these tools installed.
  interface Question {
    List<Requirement> ask(List<BuildToolWheel> installed, BuildVariant variant)
        throws InterruptedException;
  }

  /// @param allowed may be there, though the source does not name them
  /// @param variant has the variables that the build gets
  void check(
      SourcePackage source,
      BuildRequirementProvider.Locked from,
      List<BuildToolWheel> pinned,
      List<Requirement> allowed,
      BuildVariant variant,
      Question backend)
      throws InterruptedException {
    BuildToolGraph graph = new BuildToolGraph(pinned, this::dependencies, markers);
    graph.addRequired(BuildFrontend.parse(source, source.requires()));
    boolean _ = graph.addOptional(allowed);
    if ((source.heedsBackend() || source.kind() == SourcePackage.Kind.PROJECT_SDIST)
        && graph.unsatisfiedRequirements().isEmpty()) {
      // Many backends ask for CMake or Ninja only where the system lacks them. A project's lock
      // also has the tools for its sdist.
      for (BuildVariant asked :
          List.of(
              variant, BuildEnvironmentVariables.withoutSystemPrograms(source, variant), variant.forSdist())) {
        // A tool could forge the answer that explains it, so it is installed only after that
        // answer.
        boolean more = true;
        while (more && !graph.unreachableTools().isEmpty()) {
          more = graph.addOptional(backend.ask(graph.reachableTools(), asked));
        }
      }
    }
    if (graph.unsatisfiedRequirements().isEmpty() && !graph.unreachableTools().isEmpty()) {
      throw from.file()
          .refuse(
              source.subject()
                  + ": no requirement and no setting leads to the build tool "
                  + BackendResponse.shown(
                      graph.unreachableTools().stream()
                          .map(tool -> tool.toPin().release().subject())
                          .toList()));
    }
    graph.addRequired(BuildFrontend.parse(source, from.dynamic()));
    if (from.file().strict()) {
      requireStatedMarkers(source, from.file(), graph);
    }
    List<Requirement> unmet = new ArrayList<>(graph.unsatisfiedRequirements());
    source.installer().constraints(markers).stream()
        .filter(limit -> pinned.stream().anyMatch(tool -> forbids(limit, tool)))
        .forEach(limit -> unmet.add(limit.requirement()));
    if (!unmet.isEmpty()) {
      throw from.file()
          .refuse(
              source.subject()
                  + ": its build tools do not meet "
                  + BackendResponse.shown(unmet.stream().map(Requirement::toString).toList()));
    }
  }

  /// A hermetic lock chooses the patch release of Python. That choice must not add or drop a build
  /// requirement or a build constraint through a marker.
  private void requireStatedMarkers(SourcePackage source, PinFile file, BuildToolGraph graph) {
    List<List<String>> differences =
        statedPythons.stream().map(version -> differingIn(version, source, graph)).toList();
    if (!differences.isEmpty() && differences.stream().noneMatch(List::isEmpty)) {
      String pinned = markers.getOrDefault("python_full_version", "");
      throw file.refuse(
          "%s: only the lock chooses Python %s, which decides the marker of %s"
              .formatted(source.subject(), pinned, BackendResponse.shown(differences.getFirst())),
          "name " + pinned + " in the setting 'python'");
    }
  }

  private List<String> differingIn(String python, SourcePackage source, BuildToolGraph graph) {
    Map<String, String> otherMarkers =
        PackageConfig.mergeMaps(
            markers, Map.of("python_full_version", python, "implementation_version", python));
    List<InstallerSettings.Constraint> applied = source.installer().constraints(markers);
    Stream<Requirement> dropped =
        source.installer().constraints(otherMarkers).stream()
            .filter(constraint -> !applied.contains(constraint))
            .map(InstallerSettings.Constraint::requirement);
    return Stream.concat(graph.requirementsDifferingIn(otherMarkers), dropped)
        .map(Requirement::toString)
        .distinct()
        .toList();
  }

  /// The sdist of a tool that asaman built was checked when it was fetched.
  private boolean forbids(InstallerSettings.Constraint limit, BuildToolWheel tool) {
    return !limit.allows(
        tool.toPin().release(),
        hashes ->
            tool.origin() == BuildToolWheel.Origin.SOURCE
                || FileHasher.hasAny(store.path(tool.digest()), hashes));
  }

  private List<Requirement> dependencies(BuildToolWheel tool) {
    return dependencies.get(tool.digest(), () -> BuildToolGraph.readDependencies(store.path(tool.digest())));
  }
}
