package org.asaman.engine.buildenv.resolver;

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
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Specifier;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;

/// Computes the same resolution as uv without starting it, in cases that need no backtracking.
///
/// Each direct requirement gets its newest matching release, which every dependent must accept. For
/// a transitive dependency, all requirements on it must select the same newest release. Under these
/// conditions, the order of uv's decisions cannot affect the result.
final class FastPathResolver {
  /// Limits the number of downloads that an index can trigger through dependency metadata.
  private static final int MAX_TOOLS = 64;

  private final IndexClient index;
  private final CacheStore store;
  private final Interpreter interpreter;
  private final BestWheelSelector wheelSelector;
  private final OnceMap<ProjectName, BuildToolCandidates> candidatesCache = new OnceMap<>();
  private final OnceMap<DistributionFile, BuildToolMetadata> metadataCache = new OnceMap<>();

  FastPathResolver(IndexClient index, CacheStore store, Interpreter interpreter) {
    this.index = index;
    this.store = store;
    this.interpreter = interpreter;
    this.wheelSelector = new BestWheelSelector(interpreter::tags);
  }

  /// Returns the pins sorted by name, or empty if uv is needed to resolve the requirements or to
  /// explain an error.
  ///
  /// @param requirements requirements whose markers match the interpreter
  Optional<List<PinnedBuildRequirement>> resolve(List<Requirement> requirements, Instant cutoff) {
    if (!UvTargetOptions.describesExactly(interpreter) || !interpreter.isStable()) {
      return Optional.empty();
    }
    try {
      return Optional.of(resolveGreedily(requirements, cutoff));
    } catch (UvFallbackException | AsamanException | SetupException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private List<PinnedBuildRequirement> resolveGreedily(
      List<Requirement> requirements, Instant cutoff) {
    Map<ProjectName, SpecifierSet> directSpecifiers = new HashMap<>();
    requirements.forEach(requirement ->
        directSpecifiers.merge(requirement.name(), requirement.specifier(), SpecifierSet::and));
    Function<Requirement, BuildToolCandidates.Candidate> selectNewest =
        requirement ->
            fetchCandidates(requirement.name())
                .selectNewest(
                    directSpecifiers.getOrDefault(requirement.name(), requirement.specifier()),
                    cutoff);
    SortedMap<ProjectName, PinnedBuildRequirement> pins = new TreeMap<>();
    Set<ProjectName> prefetchedProjects = new HashSet<>();
    Set<Requirement> seen = new HashSet<>();
    Deque<Requirement> queue = new ArrayDeque<>();
    try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
      Consumer<Requirement> enqueue =
          requirement -> {
            UvFallbackException.throwUnless(
                isSupported(requirement) && prefetchedProjects.size() < MAX_TOOLS);
            if (seen.add(requirement)) {
              queue.add(requirement);
            }
            if (prefetchedProjects.add(requirement.name())) {
              // Prefetch the metadata. The future can be ignored, since the loop below gets the
              // same result or exception.
              Future<?> _ =
                  executor.submit(() -> fetchMetadata(selectNewest.apply(requirement).wheel()));
            }
          };
      requirements.forEach(enqueue);
      while (!queue.isEmpty()) {
        Requirement requirement = queue.remove();
        BuildToolCandidates.Candidate candidate = selectNewest.apply(requirement);
        PinnedBuildRequirement pin = pins.computeIfAbsent(requirement.name(), _ -> candidate.pin());
        UvFallbackException.throwUnless(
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
                clause.operator() == Specifier.Operator.ARBITRARY
                    || Version.tryParse(clause.version())
                        .filter(Version::isPrerelease)
                        .isPresent());
  }

  private BuildToolCandidates fetchCandidates(ProjectName name) {
    return candidatesCache.get(
        name,
        () ->
            new BuildToolCandidates(
                index.findProjectOnSoleIndex(name).orElseThrow(UvFallbackException::new),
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
