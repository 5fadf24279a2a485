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
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Specifier;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;

/// Gives uv's answer without starting uv, where no search is needed.
///
/// Each requested tool gets the newest release that the request allows, and every dependency on it
/// must accept that. For any other tool, each dependency on it must lead to the same newest
/// release. Then the order of uv's decisions cannot matter.
final class FastPathResolver {
  /// Limits the downloads that an index can cause.
  private static final int MOST_TOOLS = 64;

  private final IndexClient index;
  private final CacheStore store;
  private final Interpreter interpreter;
  private final BestWheelSelector choice;
  private final OnceMap<ProjectName, BuildToolCandidates> releases = new OnceMap<>();
  private final OnceMap<DistributionFile, BuildToolMetadata> metadata = new OnceMap<>();

  FastPathResolver(IndexClient index, CacheStore store, Interpreter interpreter) {
    this.index = index;
    this.store = store;
    this.interpreter = interpreter;
    this.choice = new BestWheelSelector(interpreter::tags);
  }

  /// Pins in the order of their names. Empty if uv must decide, or must explain an error.
  ///
  /// @param asked requirements that apply to the interpreter
  Optional<List<PinnedBuildRequirement>> resolve(List<Requirement> asked, Instant asOf) {
    if (!UvTargetOptions.isExact(interpreter) || !interpreter.isStable()) {
      return Optional.empty();
    }
    try {
      return Optional.of(pins(asked, asOf));
    } catch (UvFallbackException | AsamanException | SetupException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private List<PinnedBuildRequirement> pins(List<Requirement> asked, Instant asOf) {
    Map<ProjectName, SpecifierSet> requested = new HashMap<>();
    asked.forEach(one -> requested.merge(one.name(), one.specifier(), SpecifierSet::and));
    Function<Requirement, BuildToolCandidates.Candidate> newest =
        one ->
            releases(one.name()).newest(requested.getOrDefault(one.name(), one.specifier()), asOf);
    SortedMap<ProjectName, PinnedBuildRequirement> pins = new TreeMap<>();
    Set<ProjectName> begun = new HashSet<>();
    Set<Requirement> seen = new HashSet<>();
    Deque<Requirement> open = new ArrayDeque<>();
    try (ExecutorService downloads = Executors.newVirtualThreadPerTaskExecutor()) {
      Consumer<Requirement> add =
          one -> {
            UvFallbackException.unless(isPlain(one) && begun.size() < MOST_TOOLS);
            if (seen.add(one)) {
              open.add(one);
            }
            if (begun.add(one.name())) {
              // The loop below meets the same result or failure.
              Future<?> _ = downloads.submit(() -> metadata(newest.apply(one).wheel()));
            }
          };
      asked.forEach(add);
      while (!open.isEmpty()) {
        Requirement next = open.remove();
        BuildToolCandidates.Candidate candidate = newest.apply(next);
        PinnedBuildRequirement pin = pins.computeIfAbsent(next.name(), _ -> candidate.pin());
        UvFallbackException.unless(
            pin.equals(candidate.pin()) && next.specifier().contains(pin.version()));
        metadata(candidate.wheel()).dependencies(interpreter.markers(), next.extras()).forEach(add);
      }
    }
    return List.copyOf(pins.values());
  }

  private static boolean isPlain(Requirement requirement) {
    return requirement.url().isEmpty()
        && requirement.specifier().clauses().stream()
            .noneMatch(clause ->
                clause.operator() == Specifier.Operator.ARBITRARY
                    || Version.tryParse(clause.version())
                        .filter(Version::isPrerelease)
                        .isPresent());
  }

  private BuildToolCandidates releases(ProjectName name) {
    return releases.get(
        name,
        () ->
            new BuildToolCandidates(
                index.onOnlyIndex(name).orElseThrow(UvFallbackException::new), python(), choice));
  }

  private BuildToolMetadata metadata(DistributionFile wheel) {
    return metadata.get(
        wheel,
        () ->
            BuildToolMetadata.read(
                store.path(index.download(wheel, List.of(), store)), wheel, python()));
  }

  private Version python() {
    return Version.parse(interpreter.version());
  }
}
