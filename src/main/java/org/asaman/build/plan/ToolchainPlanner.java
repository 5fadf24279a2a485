package org.asaman.build.plan;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.request.ToolchainOptions;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.pins.ToolchainSpec.Component;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.python.PythonInterpreter;

/// Chooses which compiler and Python versions to get from conda-forge. Uses the versions pinned in
/// the build locks, and falls back to the command-line options. This class downloads nothing.
record ToolchainPlanner(
    BuildRequest request,
    List<ParsedProjectFileCache.LazyLock> locks,
    PythonDiscovery pythonDiscovery) {

  /// The compiler and Python versions that a build asks for, such as `gcc=14.2`.
  ///
  /// @param pinnedToolchain the exact conda packages, or empty if they still have to be resolved
  record ToolchainRequest(ToolchainSpec spec, Optional<PinnedToolchain> pinnedToolchain) {
    static ToolchainRequest of(ToolchainSpec spec) {
      return new ToolchainRequest(spec, Optional.empty());
    }

    static ToolchainRequest exactly(PinnedToolchain toolchain) {
      return new ToolchainRequest(toolchain.spec(), Optional.of(toolchain));
    }

    PinnedToolchain resolve(CondaToolchainProvider condaProvider, CachePolicy cachePolicy) {
      return pinnedToolchain.orElseGet(() -> condaProvider.resolve(spec, cachePolicy));
    }
  }

  /// Returns the toolchains for a `--hermetic` build, one for each combination of Python version
  /// and platform.
  ///
  /// A build is hermetic if its options say so, or if the build lock file was created with
  /// `--hermetic`. For any other build, the list is empty.
  List<ToolchainRequest> selectHermetic(Optional<BuildLock> bundleLock) {
    ToolchainOptions options = request.settings().toolchain();
    List<ParsedProjectFileCache.LazyLock> hermeticLocks =
        locks.stream().filter(lock -> !lock.hermeticToolchains().isEmpty()).toList();
    List<BuildLock> targets = bundleLock.stream().toList();
    if (bundleLock.isEmpty() && !hermeticLocks.isEmpty()) {
      Optional<MultiTargetBuildLock> lock = hermeticLocks.getFirst().content().get();
      targets = lock.map(MultiTargetBuildLock::locks).orElse(List.of());
    }
    List<PinnedToolchain> lockedToolchains =
        targets.stream().flatMap(lock -> lock.hermeticToolchain().stream()).toList();
    if (lockedToolchains.isEmpty()) {
      if (!options.hermetic()) {
        return List.of();
      }
      List<Path> nonHermeticLocks =
          Stream.concat(request.bundle().stream(), locks.stream().map(lock -> lock.file().path()))
              .filter(Files::exists)
              .toList();
      if (!nonHermeticLocks.isEmpty()) {
        throw AsamanException.badFile(
            nonHermeticLocks.getFirst(),
            "the build lock was created without `--hermetic`",
            relockHint(
                "to lock Python and the compilers too, run",
                locks.stream().filter(lock -> Files.exists(lock.file().path())).toList(),
                List.of("--hermetic")));
      }
      return BuildLockOptions.newHermetic(requestedMinorVersions(), options.platforms())
          .targets()
          .stream()
          .map(target -> ToolchainRequest.of(hermeticSpec(options.spec(), target)))
          .toList();
    }
    if (!options.hermetic()
        && bundleLock.isEmpty()
        && hermeticLocks.size() < locks.size() + request.sdists().size()) {
      throw AsamanException.usage(
          Message.of(
                  "only some of the inputs have a build lock that was created with `--hermetic`",
                  Hint.of("pass `--hermetic`, or build the other inputs separately"))
              .withDetails(
                  hermeticLocks.stream()
                      .map(lock -> lock.file().path() + " locks Python and the compilers")
                      .toList()));
    }
    List<String> lockedPythons =
        lockedToolchains.stream().map(toolchain -> toolchain.spec().python()).distinct().toList();
    List<String> requestedPythons =
        request.pythons().isEmpty() ? lockedPythons : requestedMinorVersions();

    for (String python : requestedPythons) {
      throwUsageIf(
          !lockedPythons.contains(python),
          "the build lock is for Python " + String.join(" and ", lockedPythons) + ", not " + python,
          Hint.of("to use the locked versions, remove `--python`"),
          relockHint(
              "to add Python " + python + ", run",
              hermeticLocks,
              repeatOption("--python", lockedPythons, requestedPythons)));
    }
    List<LinuxTargetPlatform> lockedPlatforms =
        lockedToolchains.stream().map(toolchain -> toolchain.spec().platform()).distinct().toList();
    List<LinuxTargetPlatform> platforms =
        options.platforms().isEmpty() ? lockedPlatforms : options.platforms();
    for (LinuxTargetPlatform platform : platforms) {
      throwUsageIf(
          !lockedPlatforms.contains(platform),
          "the build lock does not cover the platform " + platform,
          Hint.of("to use the locked platforms, remove `--platform`"),
          relockHint(
              "to add the platform, run",
              hermeticLocks,
              repeatOption("--platform", lockedPlatforms, platforms)));
    }
    throwUsageIf(
        options.spec().isPresent() && !options.isSatisfiedBy(lockedToolchains.stream().findFirst()),
        "the build lock does not have the toolchain "
            + options.spec().map(Object::toString).orElse(""),
        relockHint("to lock it, run", hermeticLocks, options.toArguments()));
    return lockedToolchains.stream()
        .filter(toolchain ->
            requestedPythons.contains(toolchain.spec().python())
                && platforms.contains(toolchain.spec().platform()))
        .map(ToolchainRequest::exactly)
        .toList();
  }

  Hint upgradeHint(String text) {
    return relockHint(text, locks, List.of("--upgrade"));
  }

  /// Suggests the command that updates the first of `candidateLocks` with the given options.
  private Hint relockHint(
      String text, List<ParsedProjectFileCache.LazyLock> candidateLocks, List<String> options) {
    Stream<String> inputFile =
        candidateLocks.stream().limit(1).map(lock -> lock.file().inputPath());
    return SyncedProjectHints.relock(
        text, request.packages().isSynced(), Stream.concat(inputFile, options.stream()).toList());
  }

  private static List<String> repeatOption(
      String option, List<?> lockedValues, List<?> requestedValues) {
    return Stream.concat(lockedValues.stream(), requestedValues.stream())
        .distinct()
        .flatMap(value -> Stream.of(option, value.toString()))
        .toList();
  }

  /// Returns the toolchain for building all packages in the plan. A pinned toolchain, such as one
  /// from a build lock, takes precedence over `--toolchain`. Throws if the packages pin different
  /// toolchains.
  static Optional<ToolchainRequest> selectForPlan(BuildPlan plan) {
    Optional<ToolchainRequest> fallback =
        plan.system()
            .toolchain()
            .map(ToolchainRequest::exactly)
            .or(() -> plan.request().settings().toolchain().spec().map(ToolchainRequest::of));
    List<Optional<PinnedToolchain>> pinnedToolchains =
        Stream.concat(
                plan.packages().stream()
                    .filter(packagePlan -> !packagePlan.usesOtherPython())
                    .map(PackageBuildPlan::toolchain),
                plan.projects().stream()
                    .map(project -> project.lock().flatMap(BuildLock::toolchain)))
            .filter(toolchain -> toolchain.isPresent() || fallback.isEmpty())
            .distinct()
            .toList();
    throwUsageIf(
        pinnedToolchains.size() > 1,
        "the inputs are locked to different toolchains (compilers)",
        Hint.of("run the command separately for each input"));
    return pinnedToolchains.stream()
        .flatMap(Optional::stream)
        .findFirst()
        .map(ToolchainRequest::exactly)
        .or(() -> fallback);
  }

  /// Chooses the toolchains to write into a new build lock file. With `--hermetic`, each
  /// combination of Python version and platform gets its own toolchain.
  ///
  /// Keeps the previously locked toolchains, unless the user requests a different toolchain or an
  /// upgrade. An upgrade still respects constraints such as `gcc=14`.
  List<ToolchainRequest> selectForLock(LockUpdateOptions updateOptions) {
    ToolchainOptions options = request.settings().toolchain();
    ParsedProjectFileCache.LazyLock lockFile = locks.getFirst();
    Optional<MultiTargetBuildLock> oldLock = lockFile.tryRead();
    BuildLockOptions lockOptions = resolveLockOptions(updateOptions);
    if (!lockOptions.hermetic()) {
      PinnedToolchain old = oldLock.flatMap(lock -> lock.first().toolchain()).orElse(null);
      if (old == null || old.spec().isHermetic() || !options.isSatisfiedBy(Optional.of(old))) {
        return options.spec().map(ToolchainRequest::of).stream().toList();
      }
      return List.of(
          updateOptions.upgradeAll()
              ? ToolchainRequest.of(old.spec())
              : ToolchainRequest.exactly(old));
    }
    Optional<ToolchainSpec> headerSpec = lockFile.hermeticToolchains().stream().findFirst();
    HermeticBuildRules rules = lockOptions.rules();
    List<String> pythons = lockOptions.minorVersions();
    throwUsageIf(
        (pythons.size() > 1
                || !lockOptions.platforms().equals(List.of(LinuxTargetPlatform.BUILD_HOST)))
            && !rules.supportsMultiTargetLock(),
        "the build lock's old build rules support only one Python version, on "
            + LinuxTargetPlatform.BUILD_HOST,
        upgradeHint("to upgrade it first, which changes your wheels, run"));
    throwUsageIf(
        pythons.size() > MultiTargetBuildLock.MAX_PYTHONS,
        "a build lock supports at most " + MultiTargetBuildLock.MAX_PYTHONS + " Python versions",
        Hint.of("select fewer versions with `--python`"));
    return lockOptions.targets().stream()
        .map(target -> {
          Optional<PinnedToolchain> oldToolchain =
              updateOptions.findReusableToolchain(oldLock.map(lock -> lock.bestMatch(target)));
          Optional<ToolchainSpec> compilers =
              options.spec().or(() -> headerSpec).or(() -> oldToolchain.map(PinnedToolchain::spec));
          ToolchainSpec spec = hermeticSpec(compilers, target).with(rules);
          return new ToolchainRequest(
              spec, oldToolchain.filter(toolchain -> toolchain.spec().equals(spec)));
        })
        .toList();
  }

  /// Chooses the toolchain of a `build-python` setting. It keeps the locked one unless that is
  /// upgraded, and otherwise prefers that of a target with the same Python.
  ///
  /// @param targets the toolchains of the new lock's targets
  ToolchainRequest selectForBuildPython(
      String python, List<PinnedToolchain> targets, LockUpdateOptions updateOptions) {
    ToolchainSpec spec = targets.getFirst().spec().forBuildPython(python);
    Stream<PinnedToolchain> locked =
        locks.getFirst().tryRead().stream()
            .flatMap(lock -> lock.buildPythons().stream())
            .flatMap(lock -> updateOptions.findReusableToolchain(Optional.of(lock)).stream());
    return new ToolchainRequest(
        spec,
        Stream.concat(locked, targets.stream()).filter(old -> old.spec().equals(spec)).findFirst());
  }

  /// Returns the options for writing a build lock file, such as the Python versions and platforms.
  /// They come from these sources, highest priority first:
  /// - the command line
  /// - the project's settings
  /// - the previous build lock file
  ///
  /// Upgrading all packages with `--upgrade` also selects the newest revision of asaman's compiler
  /// flags and defaults ([HermeticBuildRules]).
  BuildLockOptions resolveLockOptions(LockUpdateOptions updateOptions) {
    BuildLockOptions baseOptions =
        request
            .syncLockOptions()
            .or(() -> locks.getFirst().header().get().options())
            .orElse(BuildLockOptions.DEFAULT);
    boolean hermetic = baseOptions.hermetic() || request.settings().toolchain().hermetic();
    throwUsageIf(
        !hermetic && Math.max(request.pythons().size(), baseOptions.pythons().size()) > 1,
        "locking several Python versions requires `--hermetic`",
        Hint.of("pass `--hermetic` to build with downloaded Pythons, or select one version"));
    List<LinuxTargetPlatform> requestedPlatforms = request.settings().toolchain().platforms();
    BuildLockOptions lockOptions =
        new BuildLockOptions(
            baseOptions.pythons().stream().filter(PythonVersionName::isValid).toList(),
            requestedPlatforms.isEmpty() ? baseOptions.platforms() : requestedPlatforms,
            hermetic,
            hermetic && (!baseOptions.hermetic() || updateOptions.upgradeAll())
                ? HermeticBuildRules.NEWEST
                : baseOptions.rules(),
            updateOptions
                .buildDeps()
                .map(BuildDepsInstallMode.SOURCE::equals)
                .orElse(baseOptions.fromSource()));
    return !hermetic || (request.pythons().isEmpty() && !lockOptions.pythons().isEmpty())
        ? lockOptions
        : lockOptions.withMinorVersions(requestedMinorVersions());
  }

  /// Returns the requested minor versions of Python, which need not be installed.
  private List<String> requestedMinorVersions() {
    return request.pythonsOrDefault().stream()
        .map(python ->
            PythonVersionName.parseMinorVersion(python).orElseGet(() -> probeMinorVersion(python)))
        .distinct()
        .toList();
  }

  private String probeMinorVersion(String python) {
    PythonInterpreter interpreter = pythonDiscovery.resolve(python);
    throwUsageIf(
        !interpreter.implementation().equals("cpython"),
        python + " is not CPython, the only Python that asaman downloads for hermetic builds",
        Hint.of("pass a CPython version, such as `--python 3.15`"));
    return interpreter.name().minor();
  }

  private static ToolchainSpec hermeticSpec(
      Optional<ToolchainSpec> requestedSpec, PythonBuildTarget target) {
    String python = target.python();
    ToolchainSpec compilers = requestedSpec.orElse(ToolchainSpec.DEFAULT);
    BuildPlanner.requireHermeticPython(python);

    throwUsageIf(
        compilers.versions().containsKey(Component.CLANG),
        "hermetic builds (with locked Python and compilers) use GCC, not clang",
        Hint.of("remove clang from `--toolchain`"),
        Hint.of("if a package needs clang, add it to that package's `libraries` setting"));
    return compilers
        .with(Component.PYTHON, python)
        .with(target.platform())
        .with(HermeticBuildRules.NEWEST);
  }
}
