package org.asaman.build.steps.frontend;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.resolver.BuildToolDependencyGraph;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlValueFormatter;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.index.FileHasher;
import org.asaman.host.pins.BuildToolWheel;

/// Checks that a package's pinned build tools are exactly the ones it needs. A tool is needed if
/// the package, its build backend or the user's settings require it.
public final class PinnedBuildToolValidator {
  private final DiskCacheStore store;
  private final Map<String, String> markers;
  private final List<String> configuredPythonVersions;
  private final ComputeOnceMap<Digest, List<Requirement>> dependencyCache = new ComputeOnceMap<>();

  /// Creates a validator for the Python interpreter that `markers` describes.
  ///
  /// @param configuredPythonVersions the exact Python versions that the user's settings allow, such
  ///   as `3.12.4`; empty if they allow any version
  public PinnedBuildToolValidator(
      DiskCacheStore store, Map<String, String> markers, List<String> configuredPythonVersions) {
    this.configuredPythonVersions = configuredPythonVersions;
    this.store = store;
    this.markers = markers;
  }

  /// Queries a package's backend for its build requirements, with only the given tools installed.
  interface RequirementQuery {
    List<Requirement> queryRequirements(List<BuildToolWheel> installedTools, BuildVariant variant)
        throws InterruptedException;
  }

  /// Checks the pinned build tools. Throws if a tool is unneeded, is missing, or violates a build
  /// constraint.
  ///
  /// @param allowedRequirements tools that may be pinned although the package does not declare them
  void check(
      SourcePackage source,
      BuildRequirementProvider.Locked provider,
      List<BuildToolWheel> pinnedTools,
      List<Requirement> allowedRequirements,
      BuildVariant variant,
      RequirementQuery backend)
      throws InterruptedException {
    PinnedBuildInputsFile pinFile = provider.pinFile();
    BuildToolDependencyGraph graph =
        new BuildToolDependencyGraph(pinnedTools, this::readDependencies, markers);
    graph.addRequired(BuildFrontend.parseRequirements(source, source.buildRequirements()));
    boolean _ = graph.addOptional(allowedRequirements);
    if ((source.usesBackendRequirements() || source.kind() == SourcePackage.Kind.PROJECT_SDIST)
        && graph.unsatisfiedRequirements().isEmpty()) {
      // Ask the build backend what it requires for each of three kinds of build:
      // 1. A normal wheel build.
      // 2. A build with no system programs on PATH. Many backends then also request CMake or Ninja.
      // 3. An sdist build, because a local project's build lock file pins the tools for that too.
      for (BuildVariant queryVariant :
          List.of(
              variant,
              BuildEnvironmentVariables.withoutSystemPrograms(source, variant),
              variant.forSdist())) {
        // Install only the tools that are already known to be required, and then ask the build
        // backend what else it needs. Installing the other pinned tools would be unsafe: a
        // malicious tool could add itself to the backend's answer.
        boolean madeProgress = true;
        while (madeProgress && !graph.unreachableTools().isEmpty()) {
          madeProgress =
              graph.addOptional(backend.queryRequirements(graph.reachableTools(), queryVariant));
        }
      }
    }
    if (graph.unsatisfiedRequirements().isEmpty() && !graph.unreachableTools().isEmpty()) {
      List<String> extraTools =
          graph.unreachableTools().stream()
              .map(tool -> tool.toPin().release().displayName())
              .toList();
      throw pinFile.invalidPin(
          Message.of(
                  source.subject()
                      + " does not need its locked build dependency "
                      + BuildBackendResponse.abbreviate(extraTools))
              .withDetail("this may be tampering: an extra build dependency can alter the wheel"));
    }
    graph.addRequired(BuildFrontend.parseRequirements(source, provider.dynamicRequirements()));
    if (pinFile.strict()) {
      requireSameMarkerResults(source, pinFile, graph);
    }
    List<Requirement> unmetRequirements = new ArrayList<>(graph.unsatisfiedRequirements());
    source.installer().constraints(markers).stream()
        .filter(constraint -> pinnedTools.stream().anyMatch(tool -> forbids(constraint, tool)))
        .forEach(constraint -> unmetRequirements.add(constraint.requirement()));
    if (!unmetRequirements.isEmpty()) {
      throw pinFile.invalidPin(
          source.subject()
              + ": its locked build dependencies do not satisfy "
              + BuildBackendResponse.abbreviate(
                  unmetRequirements.stream().map(Requirement::toString).toList()));
    }
  }

  /// Throws if the Python patch version in the build lock changes which build requirements or
  /// constraints apply.
  ///
  /// Suppose that the user asks for Python 3.12, and a requirement has the marker
  /// `python_full_version >= "3.12.4"`. Without this check, an attacker could disable that
  /// requirement by pinning 3.12.3.
  private void requireSameMarkerResults(
      SourcePackage source, PinnedBuildInputsFile pinFile, BuildToolDependencyGraph graph) {
    List<List<String>> differences =
        configuredPythonVersions.stream()
            .map(version -> findMarkerDifferences(version, source, graph))
            .toList();
    if (!differences.isEmpty() && differences.stream().noneMatch(List::isEmpty)) {
      String tools = BuildBackendResponse.abbreviate(differences.getFirst());
      String pinnedVersion = markers.getOrDefault("python_full_version", "");
      throw pinFile.invalidPin(
          Message.of("Python " + pinnedVersion + " is locked, but your settings do not require it")
              .withCause(
                  "this patch version decides whether " + source.subject() + " needs " + tools)
              .withHints(
                  Hint.snippet(
                      "if you want this version, change `python` in your asaman settings",
                      List.of("python = " + TomlValueFormatter.value(pinnedVersion)))));
    }
  }

  private List<String> findMarkerDifferences(
      String pythonVersion, SourcePackage source, BuildToolDependencyGraph graph) {
    Map<String, String> otherMarkers =
        PackageBuildConfig.mergeMaps(
            markers,
            Map.of("python_full_version", pythonVersion, "implementation_version", pythonVersion));
    List<InstallerBuildSettings.Constraint> activeConstraints =
        source.installer().constraints(markers);
    Stream<Requirement> droppedConstraints =
        source.installer().constraints(otherMarkers).stream()
            .filter(constraint -> !activeConstraints.contains(constraint))
            .map(InstallerBuildSettings.Constraint::requirement);
    return Stream.concat(graph.requirementsDifferingIn(otherMarkers), droppedConstraints)
        .map(Requirement::toString)
        .distinct()
        .toList();
  }

  /// Returns true if a build tool's version or hash violates a build constraint. For a tool built
  /// from source only the version is checked, because the sdist's hash was checked on download.
  private boolean forbids(InstallerBuildSettings.Constraint constraint, BuildToolWheel tool) {
    return !constraint.allows(
        tool.toPin().release(),
        hashes ->
            tool.origin() == BuildToolWheel.Origin.SOURCE
                || FileHasher.matchesAny(store.verifiedPath(tool.digest()), hashes));
  }

  private List<Requirement> readDependencies(BuildToolWheel tool) {
    return dependencyCache.get(
        tool.digest(),
        () -> BuildToolDependencyGraph.readDependencies(store.verifiedPath(tool.digest())));
  }
}
