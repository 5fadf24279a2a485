package org.asaman.engine.toolchain.hermetic;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.CondaRequirement;
import org.asaman.engine.toolchain.conda.CondaSolverResult;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.engine.toolchain.cross.NativeOrCrossBuildStrategy;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Version;

/// Chooses the conda compilers and native libraries for building one Python package. Each Python
/// package is resolved independently of the others.
///
/// @param sharedToolchain the conda packages that every build gets, such as Python and bash
/// @param index the package index with the sdists and their published wheels
/// @param cachePolicy whether to reuse cached conda-forge query results
public record CondaDependencyResolver(
    DiskCacheStore store,
    CondaToolchainProvider toolchainProvider,
    PinnedToolchain sharedToolchain,
    PackageIndexClient index,
    Map<String, String> markers,
    CachePolicy cachePolicy,
    ProgressListener listener) {
  private static final int MAX_SOLVE_ROUNDS = 12;

  public PackagePins resolve(SourcePackage source) {
    NativeDependencyScanner scanner = new NativeDependencyScanner(source, store);
    CondaRequirementCollector collector = new CondaRequirementCollector(source, scanner, markers);
    List<String> tools = new ArrayList<>(collector.gitRequirements());
    List<CondaRequirement> libraries = new ArrayList<>(collector.configuredLibraries());
    boolean needsCompiler =
        hasPublishedPlatformWheel(source)
            .orElseGet(() ->
                scanner.hasNativeCode()
                    || !scanner.findSpeedupFlags().isEmpty()
                    || scanner.readExternalRequirements(markers).isPresent());
    if (needsCompiler || !libraries.isEmpty() || !source.config().includedPaths().isEmpty()) {
      tools.addAll(collector.compilerRequirements(sharedToolchain.spec()));
      libraries.addAll(collector.detectLibraries(toolchainProvider::findLibraries));
    }
    if (tools.isEmpty()) {
      return PackagePins.NONE;
    }
    reportNewerDefaults(source);
    List<CondaPackage> packages = solveUntilConsistent(collector, tools, libraries).packages();
    for (CondaPackage pkg : packages) {
      if (collector.excludedLibraries().contains(pkg.name())) {
        warn(
            source,
            "\"!%s\" has no effect, as Python or another library needs that package; to keep it out of the wheel, set system-libraries = [\"%s\"] in %s"
                .formatted(pkg.name(), pkg.name(), source.settingsLocation()));
      }
    }
    return new PackagePins(
        packages.stream().filter(pkg -> !sharedToolchain.packages().contains(pkg)).toList(),
        needsCompiler ? scanner.findSpeedupFlags() : List.of());
  }

  /// Returns true if the package index has a platform-specific wheel for this release, and false if
  /// all its wheels are pure Python. Returns empty if the release has no wheels, or if the sdist is
  /// not from the package index.
  private Optional<Boolean> hasPublishedPlatformWheel(SourcePackage source) {
    if (source.kind() != SourcePackage.Kind.ARCHIVE) {
      return Optional.empty();
    }
    List<String> files =
        index.listFiles(source.name()).stream()
            .filter(file -> file.belongsTo(source.release()))
            .map(DistributionFile::filename)
            .toList();
    List<String> wheels = files.stream().filter(name -> name.endsWith(".whl")).toList();
    return wheels.isEmpty() || !files.contains(source.sdist().fileName())
        ? Optional.empty()
        : Optional.of(wheels.stream().anyMatch(name -> !name.endsWith("-any.whl")));
  }

  /// Runs the conda solver repeatedly, until the solution has neither of these problems:
  /// - Two packages contain the same shared library. The next run must upgrade the older package.
  /// - A pkg-config module is missing. The next run must add the package that provides it.
  private PinnedToolchain solveUntilConsistent(
      CondaRequirementCollector collector, List<String> tools, List<CondaRequirement> libraries) {
    SourcePackage source = collector.source();
    Set<CondaRequirement> requirements =
        new LinkedHashSet<>(CondaPinValidator.toToolRequirements(tools));
    requirements.addAll(libraries);
    for (int round = 0; round < MAX_SOLVE_ROUNDS; round++) {
      CondaSolverResult solution = solve(source, requirements);
      if (libraries.isEmpty()) {
        return new PinnedToolchain(sharedToolchain.spec(), solution.packages());
      }
      PinnedToolchain toolchain =
          removeSuperseded(
              sharedToolchain.with(new PackagePins(solution.packages(), List.of())), requirements);
      CondaLibraryConsistencyCheck libraryCheck =
          new CondaLibraryConsistencyCheck(toolchainProvider.readContents(toolchain));
      Optional<CondaLibraryConsistencyCheck.Conflict> conflict = libraryCheck.findConflict();
      if (conflict.isPresent()) {
        CondaPackage olderPackage = conflict.get().older();
        if (!requirements.add(
            CondaRequirement.Kind.BOUND.of(
                olderPackage.name() + " >" + olderPackage.version().orElse("0")))) {
          throw AsamanException.badFile(
              source.subject(),
              "%s and %s of conda-forge both have %s"
                  .formatted(
                      olderPackage.displayName(),
                      conflict.get().newer().displayName(),
                      conflict.get().file()),
              librariesSettingHint(source));
        }
      } else if (!requirements.addAll(
          collector.findPkgConfigProviders(libraryCheck.findMissingModules(libraries)))) {
        reportSolution(source, solution, libraryCheck, libraries);
        return toolchain;
      }
    }
    throw AsamanException.badFile(
        source.subject(), "its libraries keep asking for others", librariesSettingHint(source));
  }

  /// Removes an old package such as `sqlite` if it conflicts with its successor, `libsqlite`. Keeps
  /// the old package if it was requested directly.
  private PinnedToolchain removeSuperseded(
      PinnedToolchain toolchain, Set<CondaRequirement> requirements) {
    List<String> requestedNames =
        requirements.stream().flatMap(CondaRequirement::namesWithHeaders).toList();
    return new CondaLibraryConsistencyCheck(toolchainProvider.readContents(toolchain))
        .findConflict()
        .filter(conflict ->
            conflict.newer().name().equals("lib" + conflict.older().name())
                && !requestedNames.contains(conflict.older().name()))
        .map(conflict -> toolchain.without(List.of(conflict.older())))
        .map(prunedToolchain ->
            removeSuperseded(
                prunedToolchain.without(
                    toolchainProvider.findUnneeded(prunedToolchain, requirements, cachePolicy)),
                requirements))
        .orElse(toolchain);
  }

  private CondaSolverResult solve(SourcePackage source, Set<CondaRequirement> requirements) {
    try {
      return toolchainProvider.resolve(sharedToolchain, requirements, cachePolicy);
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.NotFound notFound)) {
        throw e;
      }
      throw new AsamanException(
          diagnoseMissingLibraryVersion(source, requirements)
              .orElseGet(() ->
                  new Problem.NotFound(
                      source.subject()
                          + ": "
                          + sharedToolchain
                              .spec()
                              .buildStrategy()
                              .describeFailure("its compilers and libraries"),
                      notFound.location(),
                      librariesSettingHint(source))),
          e);
    }
  }

  /// Returns a specific error if conda-forge lacks a library whose version must match the Python
  /// package. For example, pyarrow 25.0 needs libarrow 25.0, which may be published later.
  private Optional<Problem> diagnoseMissingLibraryVersion(
      SourcePackage source, Set<CondaRequirement> requirements) {
    Version version = source.release().version().withoutLocal();
    NativeOrCrossBuildStrategy strategy = sharedToolchain.spec().buildStrategy();
    for (CondaRequirement requirement : requirements) {
      String library = PackageBuildConfig.libraryName(requirement.requirement());
      if (!requirement.requirement().equals(library + "==" + version)) {
        continue;
      }
      List<Version> availableVersions =
          toolchainProvider.listVersions(library, sharedToolchain.spec().platform());
      if (!availableVersions.contains(version)) {
        Hint onlyBinaryHint = strategy.onlyBinaryHint(source.name());
        return Optional.of(
            new Problem.BuildFailed(
                source.subject(),
                strategy.describeFailure(
                    "needs "
                        + library
                        + " "
                        + version
                        + ", which conda-forge lacks"
                        + toolchainProvider.describeCutoff()),
                List.of(),
                "",
                availableVersions.isEmpty()
                    ? onlyBinaryHint
                    : Hint.of(
                        "its newest is %s, so lock that version of %s, or %s"
                            .formatted(
                                availableVersions.getLast(),
                                source.name(),
                                onlyBinaryHint.oneLine()))));
      }
    }
    return Optional.empty();
  }

  /// Tells the user if `asaman lock --upgrade` would give this package newer default build
  /// settings.
  private void reportNewerDefaults(SourcePackage source) {
    ToolchainSpec spec = sharedToolchain.spec();
    if (spec.rules() != HermeticBuildRules.FIRST && !source.isLocalProject()) {
      spec.with(HermeticBuildRules.NEWEST).defaults().reasons(source.release()).stream()
          .filter(reason -> !spec.defaults().reasons(source.release()).contains(reason))
          .forEach(reason ->
              listener.note(
                  "%s: newer build rules have a default for it. %s asaman lock --upgrade takes those rules, and renews all pins and wheels"
                      .formatted(source.subject(), reason)));
    }
  }

  private static Hint librariesSettingHint(SourcePackage source) {
    return Hint.of(
        "correct the setting 'libraries' in "
            + source.settingsLocation()
            + ", where \"!NAME\" leaves one out");
  }

  private void reportSolution(
      SourcePackage source,
      CondaSolverResult solution,
      CondaLibraryConsistencyCheck libraryCheck,
      List<CondaRequirement> libraries) {
    Hint hint = Hint.of("if the build fails, set 'libraries' in " + source.settingsLocation());
    solution
        .relaxedRequirements()
        .forEach(constraint ->
            warnLowPriority(
                source,
                "nothing fits the bound '" + constraint + "', so asaman takes another version",
                hint));
    solution
        .droppedNames()
        .forEach(name ->
            warnLowPriority(
                source,
                "conda-forge has no " + name + " that fits, so asaman leaves it out",
                hint));
    libraries.stream()
        .filter(library -> library.kind() == CondaRequirement.Kind.GUESSED)
        .flatMap(library ->
            library
                .names()
                .filter(name ->
                    libraryCheck.packages().keySet().stream()
                        .anyMatch(pin ->
                            pin.name().equals(name) && !sharedToolchain.packages().contains(pin)))
                .limit(1))
        .forEach(name ->
            listener.verbose(
                source.subject()
                    + ": takes conda-forge's "
                    + name
                    + ", as its build names such a library"));
    List<String> missingModules = libraryCheck.findMissingModules(libraries);
    if (!missingModules.isEmpty()) {
      listener.verbose(
          source.subject()
              + ": pkg-config will not find "
              + ProblemFormatter.abbreviateList(missingModules, 5)
              + ", which its libraries require",
          hint);
    }
    for (CondaSolverResult.HeldBackPackage heldBack : solution.heldBack()) {
      String cause = heldBack.describeCause(libraries);
      libraryCheck.packages().keySet().stream()
          .filter(pkg ->
              pkg.name().equals(heldBack.name())
                  && libraryCheck.hasSharedLibrary(pkg)
                  && !sharedToolchain.packages().contains(pkg))
          .forEach(pkg ->
              listener.verbose(
                  "%s: its library %s is held behind %s, as %s"
                      .formatted(
                          source.subject(), pkg.displayName(), heldBack.newestVersion(), cause)));
    }
  }

  private void warn(SourcePackage source, String message) {
    listener.warn(source.subject() + ": " + message);
  }

  /// Reports a minor warning that may help to diagnose a failed build. `asaman sync` hides it
  /// unless `--verbose` is set.
  private void warnLowPriority(SourcePackage source, String message, Hint hint) {
    listener.onEvent(
        new ProgressEvent.VerboseMessage(
            new ProgressEvent.Warning(source.subject() + ": " + message, hint)));
  }
}
