package org.asaman.build.toolchain.hermetic;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.conda.CondaRequirement;
import org.asaman.build.conda.CondaSolverResult;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;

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
                scanner.needsCompiler()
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
    warnAboutIgnoredExclusions(collector, packages);
    collector.reportReasons(libraries, packages, listener);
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
        index.listFiles(source.release()).stream().map(DistributionFile::filename).toList();
    List<String> wheels = files.stream().filter(name -> name.endsWith(".whl")).toList();
    return wheels.isEmpty() || !files.contains(source.sdist().fileName())
        ? Optional.empty()
        : Optional.of(wheels.stream().anyMatch(name -> !ArchiveFileExtensions.isPureWheel(name)));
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
              Message.of("two of its native libraries from conda-forge conflict")
                  .withCause(
                      "%s and %s both contain %s"
                          .formatted(
                              olderPackage.displayName(),
                              conflict.get().newer().displayName(),
                              conflict.get().file()))
                  .withHints(
                      source.settingsHint(
                          "to exclude the older one",
                          Map.of("libraries", List.of("!" + olderPackage.name())))));
        }
      } else if (!requirements.addAll(
          collector.findPkgConfigProviders(libraryCheck.findMissingModules(libraries)))) {
        reportSolution(source, solution, libraryCheck, libraries);
        return toolchain;
      }
    }
    throw AsamanException.badFile(
        source.subject(),
        Message.of("failed to resolve its native libraries from conda-forge")
            .withCause("they still required more packages after " + MAX_SOLVE_ROUNDS + " attempts")
            .withHints(librariesSettingHints(source, requirements)));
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
      ToolchainSpec spec = sharedToolchain.spec();
      String description =
          NativeOrCrossBuildStrategy.of(spec.platform())
              .describeFailure("a compatible set of compilers and libraries");
      Problem.NotFound unsolvable =
          new Problem.NotFound(
              source.subject() + ": " + description,
              notFound.location(),
              librariesSettingHints(source, requirements));
      throw new AsamanException(
          new MatchingLibraryCheck(toolchainProvider, spec.platform())
              .findProblem(source.release(), source.config())
              .orElse(notFound.cause().map(unsolvable::withCause).orElse(unsolvable)),
          e);
    }
  }

  /// Tells the user if `asaman lock --upgrade` would give this package newer default build
  /// settings.
  private void reportNewerDefaults(SourcePackage source) {
    ToolchainSpec spec = sharedToolchain.spec();
    if (spec.rules() != HermeticBuildRules.FIRST && !source.isLocalProject()) {
      List<String> reasons =
          spec.with(HermeticBuildRules.NEWEST).defaults().reasons(source.release()).stream()
              .filter(reason -> !spec.defaults().reasons(source.release()).contains(reason))
              .toList();
      if (!reasons.isEmpty()) {
        listener.note(
            Message.of("asaman has newer default build settings than the build lock uses")
                .at(source.subject())
                .withDetails(reasons)
                .withDetail(
                    "updating the lock upgrades all build dependencies and rebuilds all wheels")
                .withHints(RootfsProgramRunner.UPGRADE_LOCK_HINT));
      }
    }
  }

  private static Hint[] librariesSettingHints(
      SourcePackage source, Set<CondaRequirement> requirements) {
    List<String> exclusions =
        requirements.stream()
            .filter(requirement -> requirement.kind() == CondaRequirement.Kind.FOUND)
            .flatMap(CondaRequirement::names)
            .distinct()
            .map("!"::concat)
            .toList();
    Hint checkHint =
        Hint.of("check the names and versions in the package's `libraries` setting, if it has one");
    return exclusions.isEmpty()
        ? new Hint[] {checkHint}
        : new Hint[] {
          checkHint,
          source.settingsHint(
              "to build without some or all of the detected libraries",
              Map.of("libraries", exclusions))
        };
  }

  private void reportSolution(
      SourcePackage source,
      CondaSolverResult solution,
      CondaLibraryConsistencyCheck libraryCheck,
      List<CondaRequirement> libraries) {
    Hint hint =
        source.settingsHint(
            "if the build fails for lack of a library",
            Map.of("libraries", List.of("CONDA-PACKAGE")));
    List<String> unmetRequirements =
        Stream.concat(
                solution.relaxedRequirements().stream()
                    .map(constraint -> constraint + ": using another version"),
                solution.droppedNames().stream().map(name -> name + ": building without it"))
            .toList();
    if (!unmetRequirements.isEmpty()) {
      Message message =
          Message.of("conda-forge has no compatible version of some native libraries", hint)
              .at(source.subject())
              .withDetails(unmetRequirements);
      listener.onEvent(new ProgressEvent.VerboseMessage(new ProgressEvent.Warning(message)));
    }
    List<String> missingModules = libraryCheck.findMissingModules(libraries);
    if (!missingModules.isEmpty()) {
      listener.verbose(
          source.subject()
              + ": pkg-config will not find "
              + ProblemFormatter.abbreviateList(missingModules, 5)
              + ", which its native libraries require",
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
                  Message.of(
                          "using the library %s instead of the newest version, %s"
                              .formatted(pkg.displayName(), heldBack.newestVersion()))
                      .at(source.subject())
                      .withCause(cause)));
    }
  }

  private void warnAboutIgnoredExclusions(
      CondaRequirementCollector collector, List<CondaPackage> packages) {
    SourcePackage source = collector.source();
    List<String> names =
        packages.stream()
            .map(CondaPackage::name)
            .filter(name -> collector.excludedLibraries().contains(name))
            .distinct()
            .toList();
    if (!names.isEmpty()) {
      String pronoun = names.size() == 1 ? "it" : "them";
      listener.warn(
          Message.of(
                  "excluding "
                      + String.join(", ", names)
                      + " in the `libraries` setting has no effect")
              .at(source.subject())
              .withCause("Python or another library depends on " + pronoun)
              .withHints(
                  source.settingsHint(
                      "to keep " + pronoun + " out of the wheel",
                      Map.of("system-libraries", names))));
    }
  }
}
