package org.asaman.build.buildenv.resolver;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifier;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.index.BestWheelSelector;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.python.PythonInterpreter;

/// Resolves simple build requirements without the cost of starting uv.
///
/// This resolver picks the newest matching release of each project, and never backtracks. If two
/// requirements disagree about which release to pick, it gives up and the caller runs uv. If all
/// agree, the order of the decisions cannot matter, so the result is the same as uv's.
final class GreedyRequirementResolver {
  /// This resolver gives up after this many projects. Otherwise a malicious index could keep it
  /// downloading an endless chain of dependencies.
  private static final int MAX_TOOLS = 64;

  private final PackageIndexClient index;
  private final DiskCacheStore store;
  private final PythonInterpreter interpreter;
  private final BestWheelSelector wheelSelector;
  private final ComputeOnceMap<ProjectName, BuildToolVersionSelector> versionSelectors =
      new ComputeOnceMap<>();
  private final ComputeOnceMap<DistributionFile, BuildToolMetadata> metadataCache =
      new ComputeOnceMap<>();

  GreedyRequirementResolver(
      PackageIndexClient index, DiskCacheStore store, PythonInterpreter interpreter) {
    this.index = index;
    this.store = store;
    this.interpreter = interpreter;
    this.wheelSelector = new BestWheelSelector(interpreter::tags);
  }

  /// Returns the resolved versions, sorted by project name. Returns empty if the case is too
  /// complex or an error occurs; the caller must then run uv.
  ///
  /// @param requirements the build requirements, already filtered by their markers
  Optional<List<PinnedBuildRequirement>> resolve(List<Requirement> requirements, Instant cutoff) {
    if (!UvInterpreterOptions.describesExactly(interpreter) || !interpreter.isStable()) {
      return Optional.empty();
    }
    try {
      return Optional.of(resolveGreedily(requirements, cutoff));
    } catch (FallBackToUvException
        | AsamanException
        | MachineSetupException
        | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private List<PinnedBuildRequirement> resolveGreedily(
      List<Requirement> requirements, Instant cutoff) {
    Map<ProjectName, VersionSpecifierSet> directSpecifiers = new HashMap<>();
    requirements.forEach(requirement ->
        directSpecifiers.merge(
            requirement.name(), requirement.specifier(), VersionSpecifierSet::and));
    Function<Requirement, BuildToolVersionSelector.Candidate> selectNewest =
        requirement ->
            loadVersionSelector(requirement.name())
                .selectNewest(
                    directSpecifiers.getOrDefault(requirement.name(), requirement.specifier()),
                    cutoff);
    SortedMap<ProjectName, PinnedBuildRequirement> pins = new TreeMap<>();
    Set<ProjectName> prefetchedProjects = new HashSet<>();
    Set<Requirement> seen = new HashSet<>();
    Deque<Requirement> queue = new ArrayDeque<>();
    try (ExecutorService executor =
        Executors.newFixedThreadPool(ParallelTasks.MAX_CONCURRENT_FETCHES)) {
      Consumer<Requirement> enqueue =
          requirement -> {
            FallBackToUvException.throwUnless(
                isSupported(requirement) && prefetchedProjects.size() < MAX_TOOLS);
            if (seen.add(requirement)) {
              queue.add(requirement);
            }
            if (prefetchedProjects.add(requirement.name())) {
              // Start fetching the metadata in the background. The future is not needed, because
              // `fetchMetadata` caches its result or exception for the loop below.
              Future<?> _ =
                  executor.submit(() -> fetchMetadata(selectNewest.apply(requirement).wheel()));
            }
          };
      requirements.forEach(enqueue);
      while (!queue.isEmpty()) {
        Requirement requirement = queue.remove();
        BuildToolVersionSelector.Candidate candidate = selectNewest.apply(requirement);
        PinnedBuildRequirement pin = pins.computeIfAbsent(requirement.name(), _ -> candidate.pin());
        FallBackToUvException.throwUnless(
            pin.equals(candidate.pin()) && requirement.specifier().contains(pin.version()));
        fetchMetadata(candidate.wheel())
            .dependencies(interpreter.markers(), requirement.extras())
            .forEach(enqueue);
      }
    }
    return List.copyOf(pins.values());
  }

  private static boolean isSupported(Requirement requirement) {
    return requirement.url().isEmpty()
        && requirement.specifier().clauses().stream()
            .noneMatch(clause ->
                clause.operator() == VersionSpecifier.Operator.ARBITRARY
                    || Version.tryParse(clause.version())
                        .filter(Version::isPrerelease)
                        .isPresent());
  }

  private BuildToolVersionSelector loadVersionSelector(ProjectName name) {
    return versionSelectors.get(
        name,
        () ->
            new BuildToolVersionSelector(
                index.findProjectOnSoleIndex(name).orElseThrow(FallBackToUvException::new),
                pythonVersion(),
                wheelSelector));
  }

  private BuildToolMetadata fetchMetadata(DistributionFile wheel) {
    return metadataCache.get(
        wheel,
        () ->
            BuildToolMetadata.read(
                store.verifiedPath(index.download(wheel, List.of(), store)),
                wheel,
                pythonVersion()));
  }

  private Version pythonVersion() {
    return Version.parse(interpreter.version());
  }
}
