package org.asaman.build.buildenv.resolver;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.ReleaseDateFinder;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.python.PythonInterpreter;

/// Resolves build requirements to exact versions with hashes, ignoring files uploaded after a
/// cutoff date. Simple cases are resolved in Java. Harder cases are passed to `uv pip compile`.
///
/// Successful results are cached on disk. An instance also remembers its failures and never retries
/// them, so create a new instance for each run.
public final class BuildRequirementResolver {

  /// The outcome of one resolution attempt.
  private sealed interface Resolution {

    record Failed(UvCommandFailure error) implements Resolution {}

    record Resolved(List<PinnedBuildRequirement> pins, SortedSet<ProjectName> undatedProjects)
        implements Resolution {
      String serialize() {
        String names =
            undatedProjects.stream().map(ProjectName::value).collect(Collectors.joining(" "));
        return Stream.concat(Stream.of(names), pins.stream().map(PinnedBuildRequirement::toString))
            .collect(Collectors.joining("\n"));
      }

      /// Parses a cached resolution, or returns empty if it is malformed. The first line names the
      /// projects that have no upload times. Each further line is one pinned requirement.
      static Optional<Resolution> parse(String text) {
        String[] lines = text.split("\n", -1);
        try {
          SortedSet<ProjectName> undatedProjects = new TreeSet<>();
          Stream.of(lines[0].split(" "))
              .filter(name -> !name.isEmpty())
              .forEach(name -> undatedProjects.add(ProjectName.of(name)));
          return Optional.of(
              new Resolved(
                  Stream.of(lines).skip(1).map(PinnedBuildRequirement::parse).toList(),
                  undatedProjects));
        } catch (IllegalArgumentException _) {
          return Optional.empty();
        }
      }
    }
  }

  /// The inputs of one resolution attempt.
  ///
  /// @param packageCutoffs per-package overrides of `cutoff`, like uv's `--exclude-newer-package`
  private record Query(
      List<Requirement> requirements,
      Instant cutoff,
      SortedMap<ProjectName, Instant> packageCutoffs,
      BuildToolConstraints constraints) {}

  private final UvRunner uv;
  private final DiskCacheStore store;
  private final PackageIndexClient index;
  private final GreedyRequirementResolver greedyResolver;
  private final PythonInterpreter interpreter;
  private final InstantSource clock;
  private final CachePolicy cachePolicy;
  private final ComputeOnceMap<String, Resolution> resolutions = new ComputeOnceMap<>();

  /// Creates a resolver for one run.
  ///
  /// @param index a client for the same indexes that `uv` is configured with
  /// @param cachePolicy controls whether resolutions cached by earlier runs are reused
  public BuildRequirementResolver(
      UvRunner uv,
      PackageIndexClient index,
      PythonInterpreter interpreter,
      InstantSource clock,
      CachePolicy cachePolicy) {
    this.cachePolicy = cachePolicy;
    this.uv = uv;
    this.index = index.withoutFindLinks();
    this.greedyResolver = new GreedyRequirementResolver(index, uv.store(), interpreter);
    this.store = uv.store();
    this.interpreter = interpreter;
    this.clock = clock;
  }

  /// Resolves build requirements to exact versions. Skips requirements whose markers do not match
  /// the interpreter.
  ///
  /// @param packageLabel the package being built, such as `foo 1.0`, for error messages
  /// @param dateProvider supplies the `--exclude-newer` dates to try in order, until resolution
  ///   succeeds. It is not called if there is nothing to resolve
  public ResolvedBuildRequirements resolve(
      String packageLabel,
      List<Requirement> requirements,
      ExcludeNewerDateProvider dateProvider,
      BuildToolConstraints constraints) {
    List<Requirement> applicable =
        requirements.stream()
            .filter(requirement -> appliesToInterpreter(packageLabel, requirement))
            .distinct()
            .toList();
    if (applicable.isEmpty()) {
      return ResolvedBuildRequirements.NONE;
    }
    rejectUrlRequirements(packageLabel, applicable);

    List<ExcludeNewerCutoff> cutoffs = new ArrayList<>(List.of(dateProvider.first()));
    for (int i = 0; ; i++) {
      ExcludeNewerCutoff cutoff =
          cutoffs.get(i).applyCooldown(constraints.settings().excludeNewer(), clock.instant());
      Query query =
          new Query(
              applicable,
              cutoff.instant(),
              constraints.packageCutoffs(cutoffs.get(i), clock.instant()),
              constraints);
      switch (resolveCached(packageLabel, query)) {
        case Resolution.Resolved resolved -> {
          List<PinnedBuildRequirement> pins =
              resolved.pins().stream()
                  .map(pin -> constraints.restrictHashes(packageLabel, pin))
                  .toList();
          return new ResolvedBuildRequirements(
              applicable, pins, Optional.of(cutoff), resolved.undatedProjects());
        }
        case Resolution.Failed(UvCommandFailure error) -> {
          // If the first cutoff date fails, retry with later ones. Do not retry after a fatal
          // error, such as an unreachable index, which no date can fix.
          if (i == 0 && !error.isFatal()) {
            List<ExcludeNewerCutoff> otherDates = dateProvider.all().stream().skip(1).toList();
            cutoffs.addAll(
                constraints.retryCutoffs(
                    applicable, cutoffs.getFirst(), otherDates, index, clock.instant()));
          }
          if (error.isFatal() || i == cutoffs.size() - 1) {
            throw error.toException(packageLabel);
          }
        }
      }
    }
  }

  private boolean appliesToInterpreter(String packageLabel, Requirement requirement) {
    try {
      return requirement.appliesTo(interpreter.markers(), Set.of());
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.UnresolvedBuildRequirements(
              packageLabel,
              List.of(
                  "invalid environment marker in " + requirement, String.valueOf(e.getMessage())),
              Hint.of("report this to the package's maintainers")),
          e);
    }
  }

  private static void rejectUrlRequirements(String packageLabel, List<Requirement> requirements) {
    List<String> urlRequirements =
        requirements.stream()
            .filter(requirement -> requirement.url().isPresent())
            .map(requirement -> requirement.name().value())
            .toList();
    if (!urlRequirements.isEmpty()) {
      throw resolutionError(
          packageLabel,
          "direct URL requirements are not allowed, because their content can change: "
              + String.join(", ", urlRequirements),
          PackageSettingsFile.DEFAULT.packageHint(
              "to use versions from an index instead",
              packageLabel.matches("[\\w.-]+ \\d\\S*") ? packageLabel.split(" ", -1)[0] : "PACKAGE",
              "build-requires",
              requirements.stream()
                  .map(requirement -> requirement.withoutUrl().toString())
                  .toList()),
          Hint.of(
              "first check that the packages with these names on the index are the same projects"));
    }
  }

  private static List<String> formatWithoutMarkers(List<Requirement> requirements) {
    return requirements.stream()
        .map(requirement ->
            new Requirement(
                requirement.name(),
                requirement.extras(),
                requirement.specifier(),
                Optional.empty(),
                requirement.url()))
        .map(Requirement::toString)
        .distinct()
        .sorted()
        .toList();
  }

  private Resolution resolveCached(String packageLabel, Query query) {
    String fingerprint = fingerprint(query);
    return resolutions.get(
        fingerprint,
        () -> {
          Optional<Resolution> cached =
              cachePolicy == CachePolicy.REFRESH ? Optional.empty() : readCache(fingerprint);
          if (cached.isEmpty() && index.isOffline()) {
            throw resolutionError(
                packageLabel,
                "its build dependencies are not locked, so no bundle can supply them",
                Hint.of("run the command online, without a bundle"));
          }
          return cached.orElseGet(() -> resolveAndCache(query, fingerprint));
        });
  }

  /// Serializes every input that affects the resolution, for use in the cache key.
  private String fingerprint(Query query) {
    IndexConfiguration configuration = uv.indexes().get();
    List<String> lines = new ArrayList<>(List.of("resolution 2", "uv " + uv.version()));
    formatWithoutMarkers(query.requirements()).forEach(line -> lines.add("requirement " + line));
    query.constraints().constraintLines().forEach(line -> lines.add("constraint " + line));
    query.constraints().builtWheels().forEach(wheel -> lines.add("built " + wheel.toPin()));
    query.packageCutoffs().forEach((name, time) -> lines.add("cutoff " + name + " " + time));
    lines.add("as-of " + query.cutoff());
    lines.add("platform_release " + interpreter.markers().get("platform_release"));
    lines.add("platform_version " + interpreter.markers().get("platform_version"));
    lines.add(interpreter.fingerprint());
    lines.add("no-index " + UvRunner.hasNoIndex(configuration));
    configuration.indexes().forEach(index -> lines.add("index " + index));
    lines.addAll(configuration.indexSelector().describeRules());
    configuration.findLinks().forEach(link -> lines.addAll(fingerprintFindLinks(link)));
    return String.join("\n", lines);
  }

  /// Describes a `--find-links` location for use in a cache key. A remote location is described
  /// only by its URL. For a local folder, the name, size and modification time of each file are
  /// added.
  private static List<String> fingerprintFindLinks(URI location) {
    List<String> lines = new ArrayList<>(List.of("find-links " + new IndexUrl(location)));
    if ("file".equalsIgnoreCase(location.getScheme())) {
      Path path = Path.of(location);
      try (Stream<Path> files = Files.walk(path, 1)) {
        for (Path file : files.sorted().toList()) {
          lines.add(file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file));
        }
      } catch (IOException e) {
        throw AsamanException.badFile(
            path,
            "failed to read the directory",
            e,
            Hint.of("pass a readable directory to `--find-links`"));
      }
    }
    return lines;
  }

  /// Returns the cache key for the result of resolving build requirements.
  ///
  /// If the index lists no upload times for a resolved project, `--exclude-newer` cannot hide new
  /// releases, so the result may change over time. The key then includes today's date, so that the
  /// cached result expires at midnight UTC.
  private Digest cacheKey(String fingerprint, boolean hasUploadTimes) {
    return Digest.ofUtf8(
        hasUploadTimes
            ? fingerprint
            : fingerprint + "\nguessed on " + clock.instant().truncatedTo(ChronoUnit.DAYS));
  }

  private Optional<Resolution> readCache(String fingerprint) {
    return store
        .findText(cacheKey(fingerprint, /* hasUploadTimes= */ true))
        .or(() -> store.findText(cacheKey(fingerprint, /* hasUploadTimes= */ false)))
        .flatMap(Resolution.Resolved::parse);
  }

  private Resolution resolveAndCache(Query query, String fingerprint) {
    Instant cutoff = query.cutoff();
    Predicate<PinnedBuildRequirement> isUnrestricted =
        pin -> query.constraints().allows(pin) && !query.packageCutoffs().containsKey(pin.name());
    Resolution resolution =
        Optional.of(greedyResolver)
            .filter(_ -> query.constraints().builtWheels().isEmpty())
            .flatMap(resolver -> resolver.resolve(query.requirements(), cutoff))
            .filter(pins -> pins.stream().allMatch(isUnrestricted))
            .<Resolution>map(pins -> new Resolution.Resolved(pins, new TreeSet<>()))
            .orElseGet(() -> resolveWithUv(query, Set.of(), List.of()));
    if (!(resolution instanceof Resolution.Resolved newest)) {
      return resolution;
    }
    Resolution.Resolved resolved =
        cutoff.isBefore(clock.instant().truncatedTo(ChronoUnit.DAYS))
            ? applyEstimatedDates(newest, query)
            : newest;
    store.putValue(
        cacheKey(fingerprint, resolved.undatedProjects().isEmpty()), resolved.serialize());
    return resolved;
  }

  /// Emulates `--exclude-newer` for projects whose index has no upload times.
  ///
  /// Release dates are estimated from the timestamps inside the archives. If a selected version is
  /// too new, resolves again with a constraint such as `setuptools<=69.0`. The dates are only
  /// estimates, so a constraint that causes a conflict is dropped.
  private Resolution.Resolved applyEstimatedDates(Resolution.Resolved newest, Query query) {
    ReleaseDateFinder dateFinder = new ReleaseDateFinder(store, index);
    Resolution.Resolved best = newest;
    List<String> upperBounds = new ArrayList<>();
    Set<ProjectName> boundedProjects = new HashSet<>();
    Deque<PinnedBuildRequirement> queue = new ArrayDeque<>(best.pins());
    while (!queue.isEmpty()) {
      PinnedBuildRequirement pin = queue.remove();
      Instant cutoff = query.packageCutoffs().getOrDefault(pin.name(), query.cutoff());
      if (!best.undatedProjects().contains(pin.name())
          || dateFinder.findDate(pin.release()).filter(cutoff::isBefore).isEmpty()
          || !boundedProjects.add(pin.name())) {
        continue;
      }
      Optional<Version> version = dateFinder.findNewestVersionAt(pin.name(), cutoff);
      if (version.isEmpty()) {
        continue;
      }
      upperBounds.add(
          pin.name().value() + "<=" + version.get().toString().replaceFirst("\\+.*", ""));
      switch (resolveWithUv(query, best.undatedProjects(), upperBounds)) {
        case Resolution.Resolved older -> {
          best = older;
          queue = new ArrayDeque<>(older.pins());
        }
        case Resolution.Failed(UvCommandFailure error) -> {
          if (error.isFatal()) {
            throw error.toException(pin.release().displayName());
          }
          upperBounds.removeLast();
        }
      }
    }
    return best;
  }

  private Resolution resolveWithUv(
      Query query, Set<ProjectName> knownUndated, List<String> upperBounds) {
    List<BuildToolWheel> builtWheels = query.constraints().builtWheels();
    List<String> constraintLines = new ArrayList<>(upperBounds);
    constraintLines.addAll(query.constraints().constraintLines());
    for (BuildToolWheel wheel : builtWheels) {
      Path file = store.materializeTempFile(wheel.digest(), wheel.fileName());
      constraintLines.add(wheel.name() + " @ " + file.toUri());
    }
    List<String> requirementLines = formatWithoutMarkers(query.requirements());
    SortedSet<ProjectName> undatedProjects = new TreeSet<>(knownUndated);
    while (true) {
      List<String> options = uvOptions(query, undatedProjects);
      if (!constraintLines.isEmpty()) {
        Digest constraintsFile = store.putText(String.join("\n", constraintLines));
        // uv splits the value of `--constraints` at spaces. Pass a file URI, which never contains
        // any.
        options.addAll(
            List.of("--constraints", store.verifiedPath(constraintsFile).toUri().toString()));
      }
      ChildProcess.ProcessResult result =
          uv.compile(index, interpreter.hostLibraryPath(), options, requirementLines);
      if (result.exitCode() == 0) {
        Stream<String> pinLines =
            result.stdout().replace("\\\n", " ").lines().filter(line -> !line.matches("\\s*|#.*"));
        return new Resolution.Resolved(
            pinLines.map(line -> parsePin(line, builtWheels)).toList(), undatedProjects);
      }
      UvCommandFailure error = UvCommandFailure.of(result);
      if (error.isFatal() || !undatedProjects.addAll(error.findUndatedProjects(index))) {
        return new Resolution.Failed(error);
      }
    }
  }

  private static PinnedBuildRequirement parsePin(String line, List<BuildToolWheel> builtWheels) {
    return builtWheels.stream()
        .filter(wheel -> line.startsWith(wheel.name() + " @ "))
        .findFirst()
        .map(BuildToolWheel::toPin)
        .orElseGet(() -> PinnedBuildRequirement.parse(line));
  }

  private List<String> uvOptions(Query query, SortedSet<ProjectName> undatedProjects) {
    List<String> options =
        new ArrayList<>(List.of("-", "--generate-hashes", "--no-header", "--no-annotate"));
    options.addAll(UvInterpreterOptions.forInterpreter(interpreter));
    options.addAll(
        List.of("--format", "requirements.txt", "--exclude-newer", query.cutoff().toString()));
    SortedMap<ProjectName, Object> packageCutoffs = new TreeMap<>(query.packageCutoffs());
    undatedProjects.forEach(name -> packageCutoffs.put(name, false));
    packageCutoffs.forEach(
        (name, cutoff) -> options.addAll(List.of("--exclude-newer-package", name + "=" + cutoff)));
    return options;
  }

  /// Returns the exception to throw when a package's build requirements cannot be satisfied.
  public static AsamanException resolutionError(
      String packageLabel, String message, Hint... hints) {
    return new AsamanException(
        new Problem.UnresolvedBuildRequirements(packageLabel, List.of(message), hints));
  }
}
