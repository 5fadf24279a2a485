package org.asaman.build.plan;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.PythonReleaseDates;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.lock.file.DependencySelectionOptions.SyncSettings;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.plan.ToolchainPlanner.ToolchainRequest;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.packagemanager.PipAndUvSettingsReader;
import org.asaman.host.packagemanager.UnsupportedSettingDetector;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;

/// Turns a [BuildRequest] into build plans. Chooses the Python and compilers, evaluates the
/// requirements' markers, and looks up each package's build tools in the build lock file.
public record BuildPlanner(
    SharedBuildResources resources,
    ParsedProjectFileCache inputFiles,
    TargetSystemFactory systemFactory,
    ProgressListener listener) {
  public BuildPlanner(
      SharedBuildResources resources, GroupAndExtraSelection selection, ProgressListener listener) {
    this(
        resources,
        new ParsedProjectFileCache(resources.environment(), selection),
        new TargetSystemFactory(resources, listener),
        listener);
  }

  /// Returns a plan for each Python and platform, for the `build`, `bundle` and `stress` commands.
  public List<BuildPlan> planBuild(BuildRequest request) {
    return createDrafts(request).stream().map(this::completeDraft).toList();
  }

  /// Returns draft build plans, which still lack the pinned versions from the build locks.
  ///
  /// The caller can use a draft to check whether the previous run's wheels are up to date. If a
  /// build is needed, [#completeDraft] adds the pinned versions.
  public List<BuildPlan> createDrafts(BuildRequest options) {
    BuildRequest request = new DefaultPythonSelector(this, options).select();
    List<ToolchainRequest> hermeticToolchains =
        toolchainPlanner(request).selectHermetic(inputFiles.loadBundle(request, resources.store()));
    List<TargetSystem> targetSystems =
        hermeticToolchains.isEmpty()
            ? systemFactory.openUnpinned(request)
            : hermeticToolchains.stream()
                .map(toolchain -> openHermeticSystem(request, toolchain, CachePolicy.USE))
                .toList();
    List<BuildPlan> drafts =
        targetSystems.stream().map(system -> withSdists(selectInputs(request, system))).toList();
    drafts.forEach(this::reportOmissions);
    return drafts;
  }

  private BuildPlan withSdists(BuildPlan plan) {
    if (plan.request().sdists().isEmpty()) {
      return plan;
    }
    PackageManagerBuildConfig installer = readInstallerConfig(plan, Path.of(""));
    List<PackageBuildPlan> packages =
        plan.request().sdists().stream()
            .map(file -> new SdistFetchRequest.LocalFile(file, installer.config()))
            .map(sdist -> new PackageBuildPlan(sdist, new PinnedVersionsOrigin.None(), installer))
            .toList();
    return plan.withPackages(packages, List.of(), List.of());
  }

  /// Completes a draft build plan by adding the packages from the requirements files, and the local
  /// projects.
  public BuildPlan completeDraft(BuildPlan plan) {
    BuildRequest request = plan.request();
    if (plan.isEmpty()) {
      return plan;
    }
    Optional<BuildLock> bundleLock = inputFiles.loadBundle(request, resources.store());
    List<PackageBuildPlan> packages = new ArrayList<>();
    List<WheelDownloadPlan> publishedWheels = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    for (InterpreterFilteredRequirements input : plan.inputs()) {
      try {
        new RequirementsFileBuildPlanner(
                input, inputFiles.lockOf(input.path()), plan.python(), request, bundleLock)
            .plan(packages, publishedWheels, listener);
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
    packages.addAll(plan.packages());
    LocalProjectBuildPlanner projectPlanner =
        new LocalProjectBuildPlanner(plan, inputFiles, listener);
    List<LocalProjectBuildPlan> projects =
        request.projects().stream()
            .map(folder -> projectPlanner.planBuild(folder, readInstallerConfig(plan, folder)))
            .toList();
    if (request.settings().isolation()) {
      Object input = request.requirements().stream().findFirst().orElse(Path.of("REQUIREMENTS"));
      packages.stream()
          .filter(packagePlan -> packagePlan.lockedPins().isEmpty())
          .forEach(
              unlocked -> unlocked.installer().protections().requireUnlockedBuildAllowed(input));
      projects.stream()
          .filter(project -> project.lock().isEmpty())
          .forEach(project ->
              project.installer().protections().requireUnlockedBuildAllowed(project.folder()));
    }
    BuildPlan completePlan = plan.withPackages(packages, publishedWheels, projects);
    return withToolchain(
        completePlan, ToolchainPlanner.selectForPlan(completePlan), CachePolicy.USE);
  }

  /// Plans `asaman lock`, with one plan for each Python and platform. The request must name a
  /// single requirements file or project folder.
  ///
  /// Before these comes a plan for each Python that a `build-python` setting names.
  public List<LockfileUpdatePlan> planLock(BuildRequest options, LockUpdateOptions updateOptions) {
    DefaultPythonSelector selector = new DefaultPythonSelector(this, options);
    boolean isHermeticSync =
        options.syncLockOptions().filter(BuildLockOptions::hermetic).isPresent();
    BuildRequest request = isHermeticSync ? selector.selectHermetic() : selector.select();
    List<ToolchainRequest> toolchains = toolchainPlanner(request).selectForLock(updateOptions);
    CachePolicy cachePolicy = updateOptions.cachePolicy();
    List<BuildPlan> plans = new ArrayList<>();
    if (toolchains.stream().anyMatch(toolchain -> toolchain.spec().isHermetic())) {
      for (ToolchainRequest toolchain : toolchains) {
        plans.add(selectInputs(request, openHermeticSystem(request, toolchain, cachePolicy)));
      }
    } else {
      CachePolicy policy = request.projects().isEmpty() ? cachePolicy : CachePolicy.REFRESH;
      plans.add(
          withToolchain(planWithoutPackages(request), toolchains.stream().findFirst(), policy));
    }
    List<LockfileUpdatePlan> lockPlans = new ArrayList<>();
    BuildPythonPackages.of(plans)
        .forEach(packages -> lockPlans.add(planBuildPython(packages, plans, updateOptions)));
    plans.forEach(plan -> lockPlans.add(createLockPlan(plan, updateOptions)));
    return lockPlans;
  }

  private LockfileUpdatePlan planBuildPython(
      BuildPythonPackages packages, List<BuildPlan> targets, LockUpdateOptions updateOptions) {
    BuildRequest request = targets.getFirst().request();
    ToolchainRequest toolchain =
        toolchainPlanner(request)
            .selectForBuildPython(
                packages.python(),
                targets.stream().flatMap(plan -> plan.system().toolchain().stream()).toList(),
                updateOptions);
    TargetSystem system = openHermeticSystem(request, toolchain, updateOptions.cachePolicy());
    return LockfileUpdatePlan.ofRequirements(
        targets.getFirst().withSystem(system),
        Optional.of(packages),
        inputFiles.locks(request).getFirst(),
        updateOptions,
        resolveLockOptions(request, updateOptions).fromSource());
  }

  /// Splits a plan into one plan for each Python that runs its builds. The last one has the plan's
  /// own Python, and its published wheels and projects.
  public List<BuildPlan> splitByPython(BuildPlan plan) {
    Map<PinnedToolchain, List<PackageBuildPlan>> packagesByToolchain = new LinkedHashMap<>();
    List<PackageBuildPlan> ownPackages = new ArrayList<>();
    for (PackageBuildPlan packagePlan : plan.packages()) {
      if (packagePlan.usesOtherPython()) {
        packagesByToolchain
            .computeIfAbsent(packagePlan.toolchain().orElseThrow(), _ -> new ArrayList<>())
            .add(packagePlan);
      } else {
        ownPackages.add(packagePlan);
      }
    }
    List<BuildPlan> parts = new ArrayList<>();
    packagesByToolchain.forEach((toolchain, packages) -> {
      TargetSystem system = openLockedSystem(plan.request(), toolchain);
      parts.add(plan.withSystem(system).withPackages(packages, List.of(), List.of()));
    });
    parts.add(plan.withPackages(ownPackages, plan.publishedWheels(), plan.projects()));
    return parts;
  }

  private LockfileUpdatePlan createLockPlan(BuildPlan plan, LockUpdateOptions updateOptions) {
    BuildRequest request = plan.request();
    ParsedProjectFileCache.LazyLock oldLock = inputFiles.locks(request).getFirst();
    if (!request.projects().isEmpty()) {
      Path folder = request.projects().getFirst();
      return LockfileUpdatePlan.ofProject(
          plan, folder, readInstallerConfig(plan, folder), oldLock, updateOptions);
    }
    reportOmissions(plan);
    boolean fromSource = resolveLockOptions(request, updateOptions).fromSource();
    return LockfileUpdatePlan.ofRequirements(
        plan, Optional.empty(), oldLock, updateOptions, fromSource);
  }

  /// Creates the plan for `asaman sync` or `asaman verify wheels` on one Python version and
  /// platform. If the build lock file pins a Python or compilers, the plan uses them.
  ///
  /// @param packages the packages to build
  /// @param publishedWheels the wheels to download
  public BuildPlan planSync(
      BuildRequest request,
      InterpreterFilteredRequirements input,
      BuildLock lock,
      List<PackageBuildPlan> packages,
      List<WheelDownloadPlan> publishedWheels) {
    Optional<PinnedToolchain> hermeticToolchain = lock.hermeticToolchain();
    BuildPlan plan;
    if (hermeticToolchain.isPresent()) {
      plan =
          createBasePlan(
              request, openLockedSystem(request, hermeticToolchain.get()), List.of(input));
    } else {
      plan =
          createBasePlan(request, systemFactory.openUnpinned(request).getFirst(), List.of(input));
      plan = withToolchain(plan, lock.toolchain().map(ToolchainRequest::exactly), CachePolicy.USE);
    }
    reportOmissions(plan);
    return plan.withPackages(packages, publishedWheels, List.of());
  }

  /// Creates a plan without packages for a Python of this machine, whatever the build lock pins.
  public BuildPlan planOnHost(
      BuildRequest request, InterpreterFilteredRequirements input, PythonInterpreter python) {
    return createBasePlan(
        request, TargetSystem.of(python, resources, request.sandbox()), List.of(input));
  }

  /// Returns a copy of `report` that also marks a lock entry as outdated if `exclude-newer` has
  /// changed and excludes one of the entry's conda packages.
  public BuildLockStalenessReport checkCondaDates(
      BuildLockStalenessReport report,
      InterpreterFilteredRequirements input,
      BuildRequest request) {
    BuildLockStalenessReport result = report;
    for (BuildLock builder :
        Stream.concat(Stream.of(report.lock()), report.lock().builders().values().stream())
            .filter(lock -> lock.hermeticToolchain().isPresent())
            .distinct()
            .toList()) {
      Lazy<TargetSystem> system =
          new Lazy<>(() -> openLockedSystem(request, builder.toolchain().orElseThrow()));
      result = result.withCondaDates(builder, input, request, system);
    }
    return result;
  }

  /// Plans how `asaman verify` rebuilds wheels that asaman built earlier.
  ///
  /// @param inputs the requirements files from which to take options such as `--index-url`
  /// @param projectLock the build lock of the project in the current folder. Pass it to rebuild
  ///   that project, or pass empty to rebuild dependencies
  public BuildPlan planRebuild(
      BuildRequest request,
      List<InterpreterFilteredRequirements> inputs,
      List<PackageBuildPlan> packages,
      Optional<BuildLock> projectLock) {
    BuildPlan basePlan =
        createBasePlan(
            request.withOnlyInputs(
                inputs.stream().map(InterpreterFilteredRequirements::path).toList(), List.of()),
            systemFactory.openUnpinned(request).getFirst(),
            inputs);
    // With `--hermetic`, Python is part of the toolchain. Select the toolchain first, because a
    // later step compares its Python version with the one in the build lock.
    Optional<ToolchainRequest> toolchain =
        projectLock.isEmpty()
            ? ToolchainPlanner.selectForPlan(basePlan.withPackages(packages, List.of(), List.of()))
            : projectLock.flatMap(BuildLock::toolchain).map(ToolchainRequest::exactly);
    TargetSystemFactory.rejectInHermeticBuild(
        request.rootfs().isPresent()
            && toolchain.filter(candidate -> candidate.spec().isHermetic()).isPresent(),
        "--root");
    BuildPlan plan = withToolchain(basePlan, toolchain, CachePolicy.USE);
    if (projectLock.isEmpty()) {
      return plan.withPackages(packages, List.of(), List.of());
    }
    LocalProjectBuildPlanner planner = new LocalProjectBuildPlanner(plan, inputFiles, listener);
    PackageManagerBuildConfig installer = packages.getFirst().installer();
    return plan.withPackages(
        List.of(),
        List.of(),
        packages.stream().map(_ -> planner.planVerification(Path.of("."), installer)).toList());
  }

  /// Returns a plan for each Python that `asaman verify` may use to rebuild published wheels. The
  /// plans list no packages yet, because `asaman verify` decides later which ones to rebuild.
  ///
  /// @param input the file that supplies options such as `--index-url`, in place of the request's
  public List<BuildPlan> planVerification(
      BuildRequest request,
      Optional<InterpreterFilteredRequirements> input,
      VerificationPythonFinder.Scope pythonScope) {
    BuildRequest pythonRequest =
        input.isEmpty() ? request : request.withOnlyInputs(List.of(), List.of());
    List<TargetSystem> systems =
        systemFactory.findVerificationPythons(pythonRequest, pythonScope).stream()
            .map(python -> TargetSystem.of(python, resources, request.sandbox()))
            .toList();
    BuildPlan plan =
        input.isEmpty()
            ? selectInputs(request, systems.getFirst())
            : createBasePlan(request, systems.getFirst(), List.of(input.get()));
    return systems.stream().map(plan::withSystem).toList();
  }

  /// Returns a build plan that holds the parsed requirements and index options, but no packages to
  /// build. The plan uses a Python that is already installed on this machine or in the `--root`
  /// image.
  public BuildPlan planWithoutPackages(BuildRequest request) {
    return selectInputs(request, systemFactory.openUnpinned(request).getFirst());
  }

  /// Finds the build lock files that are missing for a `--hermetic` build. They must be created
  /// before the build, so that other people can reproduce the wheels.
  ///
  /// @return a map from each missing file's path to the request for creating that file
  public Map<Path, BuildRequest> findMissingLocks(BuildRequest options) {
    if (!options.settings().toolchain().hermetic() || options.lockRequiredBy().isPresent()) {
      return Map.of();
    }
    BuildRequest request = new DefaultPythonSelector(this, options).selectHermetic();
    Map<Path, BuildRequest> locks = new LinkedHashMap<>();
    for (Path file : request.requirements()) {
      if (PipedInputBuffer.capturedText(file).isEmpty()) {
        locks.put(BuildLockPaths.pathFor(file), request.withOnlyInputs(List.of(file), List.of()));
      }
    }
    for (Path folder : request.projects()) {
      locks.put(
          BuildLockPaths.pathForProject(folder),
          request.withOnlyInputs(List.of(), List.of(folder)));
    }
    if (locks.size()
        < request.requirements().size() + request.projects().size() + request.sdists().size()) {
      listener.warn(
          Message.of(
                  "other machines may build different wheels",
                  Hint.of("list the packages in a requirements file, and build that file"))
              .withCause("build dependencies are not locked for an sdist argument or piped input"));
    }
    locks.keySet().removeIf(Files::exists);
    return Collections.unmodifiableMap(locks);
  }

  /// Warns about package settings and `--upgrade` arguments that have no effect on the new build
  /// lock file.
  public void warnAboutUnusedNames(
      BuildRequest request, LockUpdateOptions updateOptions, MultiTargetBuildLock lock) {
    warnAboutUnusedSettings(request, lock);
    updateOptions
        .unusedUpgradeWarnings(lock, inputFiles.locks(request).getFirst().file().path())
        .forEach(listener::warn);
  }

  /// Warns about package settings that match no package version in the build lock. An example is a
  /// patch for version 1.0 that is left over after an upgrade to 2.0.
  public void warnAboutUnusedSettings(BuildRequest request, MultiTargetBuildLock lock) {
    for (Path file : request.requirements()) {
      ProjectConfig config = inputFiles.readConfig(file);
      Set<Release> lockedReleases = new HashSet<>();
      lock.allLocks().forEach(target -> lockedReleases.addAll(target.packages().keySet()));
      lock.locks().forEach(target -> lockedReleases.addAll(target.releases()));
      Set<ProjectName> lockedNames =
          lockedReleases.stream().map(Release::name).collect(Collectors.toSet());
      // The code below warns about settings for packages that are not in the build lock file. Do
      // not warn about the project itself, or about packages of other dependency groups or
      // platforms. Their absence is expected.
      Set<ProjectName> unlockedNames =
          Stream.concat(
                  FirstPartyProjectDetector.readName(file.resolveSibling("")).stream(),
                  inputFiles.parse(file).allEntries().stream()
                      .flatMap(line -> line.project().stream()))
              .filter(name -> !lockedNames.contains(name))
              .collect(Collectors.toSet());
      List<String> unusedSpecs = new ArrayList<>();
      for (ProjectConfig.PackageEntry entry : config.packageEntries()) {
        if (!unlockedNames.contains(entry.name())
            && lockedReleases.stream()
                .noneMatch(release -> entry.appliesTo(release.name(), release.version()))) {
          unusedSpecs.add(entry.name().value() + entry.versions());
        }
      }
      config.onlyBinary().stream()
          .filter(name -> !unlockedNames.contains(name) && !lockedNames.contains(name))
          .forEach(name -> unusedSpecs.add(name.value()));
      if (!unusedSpecs.isEmpty()) {
        listener.warn(
            Message.of(
                    "the settings for these packages apply to no locked version",
                    Hint.of("correct the name or version, or remove the settings"))
                .at(config.file())
                .withDetails(unusedSpecs));
      }
    }
  }

  /// Throws if hermetic builds do not support this minor version of Python.
  public static void requireHermeticPython(String minor) {
    PythonVersionName python = PythonVersionName.of(minor);
    AsamanException.throwUsageIf(
        !python.supportsHermeticBuilds(),
        "hermetic builds (with locked Python and compilers) need Python %s or newer, not %s"
            .formatted(python.oldestHermetic(), minor),
        Hint.of("pass a newer version, such as `--python " + python.oldestHermetic() + "`"));
  }

  /// Validates a hermetic request early: throws the errors that [#planLock] would throw before its
  /// first download.
  public void requireHermeticLockable(BuildRequest request, LockUpdateOptions updateOptions) {
    List<ToolchainRequest> toolchains = toolchainPlanner(request).selectForLock(updateOptions);
    BuildPlan plan = planForCondaClient(request);
    TargetSystemFactory.requireHermeticOptions(request);
    for (ToolchainRequest toolchain : toolchains) {
      // Resolving takes seconds, so do it only for versions that conda-forge may not have.
      String python = PythonVersionName.of(toolchain.spec().python()).languageVersion();
      if (request.settings().toolchain().spec().isPresent()
          || PythonReleaseDates.releaseDate(python).isEmpty()) {
        PinnedToolchain _ =
            toolchain.resolve(systemFactory.condaProvider(plan), updateOptions.cachePolicy());
      }
    }
  }

  /// Warns about `--sandbox none`. Hermetic builds get no warning, because they reject that option.
  public static void warnIfUnsandboxed(BuildRequest request, ProgressListener listener) {
    if (request.sandbox() == SandboxKind.NONE && !request.settings().toolchain().hermetic()) {
      listener.warn(
          "without a sandbox, builds can read and change all your files",
          Hint.of("remove `--sandbox none` unless you trust every package"));
    }
  }

  /// Returns the options for a new build lock, such as its Python versions and platforms. The
  /// command line takes precedence, then the project's settings, then the existing build lock.
  /// Downloads nothing.
  public BuildLockOptions resolveLockOptions(
      BuildRequest request, LockUpdateOptions updateOptions) {
    return toolchainPlanner(request).resolveLockOptions(updateOptions);
  }

  /// Returns the interpreters that may be used to rebuild a wheel, with the default one first.
  public List<PythonInterpreter> findVerificationPythons(BuildRequest request) {
    return systemFactory.findVerificationPythons(
        request.withOnlyInputs(List.of(), List.of()), VerificationPythonFinder.Scope.ALL);
  }

  /// Returns clients for the package indexes that the input files specify. Works even if the target
  /// Python is not installed.
  public PackageIndexClients indexClients(
      BuildRequest request, List<InterpreterFilteredRequirements> inputs) {
    return PackageIndexClients.of(
        createBasePlan(request, systemFactory.openHost(request), inputs), resources, listener);
  }

  /// Returns the package index clients for a hermetic build. Can be called before the build's
  /// Python has been downloaded.
  public PackageIndexClients hermeticIndexClients(
      BuildRequest request,
      List<InterpreterFilteredRequirements> inputs,
      Map<String, String> markers) {
    return systemFactory.indexClients(
        createBasePlan(request, systemFactory.openHost(request), inputs, filesOf(inputs), markers),
        Optional.empty());
  }

  /// Returns the provider that downloads Python and compilers from conda-forge for this request.
  public CondaToolchainProvider condaProvider(BuildRequest request) {
    return systemFactory.condaProvider(planForCondaClient(request));
  }

  /// Returns a task that resolves the conda packages shared by all builds. The task can run on any
  /// thread.
  ///
  /// If several Pythons or platforms are requested, only the first is used.
  public Supplier<PinnedToolchain> toolchainResolver(
      BuildRequest request, CondaToolchainProvider condaProvider) {
    ToolchainRequest toolchain =
        toolchainPlanner(request).selectForLock(LockUpdateOptions.DEFAULT).getFirst();
    return () -> toolchain.resolve(condaProvider, CachePolicy.USE);
  }

  private ToolchainPlanner toolchainPlanner(BuildRequest request) {
    return new ToolchainPlanner(request, inputFiles.locks(request), systemFactory.hostDiscovery());
  }

  /// Sets up the system for a `--hermetic` build, by downloading Python and other tools from
  /// conda-forge.
  ///
  /// Call this before filtering requirements by their environment markers. The markers must be
  /// evaluated for the downloaded Python.
  private TargetSystem openHermeticSystem(
      BuildRequest request, ToolchainRequest toolchain, CachePolicy cachePolicy) {
    BuildPlan condaClientPlan = planForCondaClient(request);
    if (toolchain.spec().rules() == HermeticBuildRules.FIRST) {
      listener.note(
          "using asaman's older build defaults, so that your locked wheels do not change",
          toolchainPlanner(request)
              .upgradeHint(
                  "to get hardened wheels with license files and the current defaults, run"));
    }
    return systemFactory.openPinned(condaClientPlan, toolchain, cachePolicy);
  }

  private TargetSystem openLockedSystem(BuildRequest request, PinnedToolchain toolchain) {
    return openHermeticSystem(request, ToolchainRequest.exactly(toolchain), CachePolicy.USE);
  }

  private BuildPlan planForCondaClient(BuildRequest request) {
    TargetSystem hostSystem = systemFactory.openForCondaClient(request);
    List<RequirementsFile> files =
        request.requirements().stream()
            .flatMap(path -> inputFiles.parse(path).requirements().stream())
            .toList();
    inputFiles.validate(request);
    return createBasePlan(request, hostSystem, List.of(), files, hostSystem.python().markers());
  }

  private BuildPlan withToolchain(
      BuildPlan plan, Optional<ToolchainRequest> toolchain, CachePolicy cachePolicy) {
    return toolchain.isEmpty()
        ? plan
        : plan.withSystem(systemFactory.openPinned(plan, toolchain.get(), cachePolicy));
  }

  private BuildPlan selectInputs(BuildRequest request, TargetSystem system) {
    inputFiles.requireSupportToBuild(request.requirements(), system.python().markers());
    return createBasePlan(
        request,
        system,
        inputFiles.select(request.requirements(), request.noHash(), system.python().markers()));
  }

  private BuildPlan createBasePlan(
      BuildRequest request, TargetSystem system, List<InterpreterFilteredRequirements> inputs) {
    return createBasePlan(request, system, inputs, filesOf(inputs), system.python().markers());
  }

  private static List<RequirementsFile> filesOf(List<InterpreterFilteredRequirements> inputs) {
    return inputs.stream().map(InterpreterFilteredRequirements::file).toList();
  }

  /// Creates an initial build plan whose list of packages is still empty.
  ///
  /// @param files the requirements files from which to take options such as `--index-url`
  /// @param markers the values of environment markers, such as `sys_platform`. They can determine
  ///   which index a package comes from
  private BuildPlan createBasePlan(
      BuildRequest request,
      TargetSystem system,
      List<InterpreterFilteredRequirements> inputs,
      List<RequirementsFile> files,
      Map<String, String> markers) {
    List<RequirementLine> lines = inputs.stream().flatMap(input -> input.lines().stream()).toList();
    PackageIndexOptions options =
        request
            .index()
            .forSdists(
                files, ProjectPackageIndexCollector.collect(request, lines, resources, markers));
    Optional<SyncSettings> sync = request.packages().syncSettings();
    if (sync.isPresent()) {
      options = new OutputAsInputGuard(sync.get().output(), lines).restrict(options);
    }
    return new BuildPlan(request, system, options, inputs, List.of(), List.of(), List.of());
  }

  /// Reads the pip or uv settings of a project folder, and warns about any that asaman ignores.
  private PackageManagerBuildConfig readInstallerConfig(BuildPlan plan, Path folder) {
    PackageManagerBuildConfig installer =
        PipAndUvSettingsReader.readForProject(
            folder, resources.environment(), plan.python().markers());
    installer.warnings(_ -> true).forEach(listener::warn);
    return installer;
  }

  private static boolean isHintFollowed(Message warning, BuildSettings settings) {
    List<Hint> hints = warning.hints();
    return (settings.buildsToolsFromSource()
            && hints.contains(UnsupportedSettingDetector.FROM_SOURCE_HINT))
        || (settings.cutoff().isPresent()
            && hints.contains(UnsupportedSettingDetector.EXCLUDE_NEWER_HINT));
  }

  private static boolean mayBuild(
      BuildPlan plan, InterpreterFilteredRequirements input, ProjectName name) {
    DependencySelectionOptions selection = plan.request().packages();
    return plan.request().settings().buildsToolsFromSource()
        || input.lines().stream()
            .filter(line -> line.project().map(name::equals).orElse(true))
            .anyMatch(line ->
                !selection.usesPublishedWheel(line, input.config(), plan.python().target()));
  }

  /// Tells the user which packages and settings in the input files are being ignored.
  private void reportOmissions(BuildPlan plan) {
    List<InterpreterFilteredRequirements> inputs = plan.inputs();
    for (InterpreterFilteredRequirements input : inputs) {
      input.installer().warnings(name -> mayBuild(plan, input, name)).stream()
          .filter(warning -> !isHintFollowed(warning, plan.request().settings()))
          .forEach(listener::warn);
    }
    if (plan.request().packages().isSynced()) {
      // `asaman sync` has already told the user which packages are skipped.
      return;
    }
    inputs.forEach(input -> input.omissions().notesForBuild(input.path()).forEach(listener::note));
    List<String> unusedNames =
        plan.request().packages().onlyBinary().stream()
            .filter(name ->
                inputs.stream()
                    .allMatch(input -> input.installer().findRequirement(name.name()).isEmpty()))
            .map(Object::toString)
            .toList();
    if (!unusedNames.isEmpty()) {
      listener.warn(
          "`--only-binary` matches no requirement: " + String.join(", ", unusedNames),
          Hint.of("check the spelling, or remove the option"));
    }
  }
}
