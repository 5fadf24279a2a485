package org.asaman.engine.plan;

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
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.LockOptions;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.plan.ToolchainPlanner.ToolchainRequest;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.plan.packagemanager.InstallerConfigReader;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.LockUpdateOptions;
import org.asaman.engine.source.fetch.SdistFetchRequest;
import org.asaman.engine.toolchain.ProcessWideBuildContext;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.PipedInputBuffer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;

/// Turns a [BuildRequest] into build plans. It chooses the Python and compilers, selects the
/// requirements for that Python, and looks up each package's locked build tools. Planning builds
/// nothing.
public record BuildPlanner(
    ProcessWideBuildContext context,
    InputFileCache inputFiles,
    TargetSystemFactory systemFactory,
    ProgressListener listener) {
  public BuildPlanner(
      ProcessWideBuildContext context,
      GroupAndExtraSelection selection,
      ProgressListener listener) {
    this(
        context,
        new InputFileCache(context.environment(), selection),
        new TargetSystemFactory(context, listener),
        listener);
  }

  /// Returns a plan for each Python and platform, for the `build`, `bundle` and `stress` commands.
  public List<BuildPlan> planBuild(BuildRequest request) {
    return createDrafts(request).stream().map(this::completeDraft).toList();
  }

  /// Returns draft plans, whose requirements are not yet looked up in asaman's lock files. A draft
  /// is enough to detect that nothing has changed since the last run. [#completeDraft] finishes it.
  public List<BuildPlan> createDrafts(BuildRequest request) {
    List<ToolchainRequest> hermeticToolchains =
        toolchainPlanner(request).selectHermetic(inputFiles.loadBundle(request, context.store()));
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
    InstallerConfig installer = readInstallerConfig(plan, Path.of(""));
    return plan.withPackages(
        plan.request().sdists().stream()
            .map(file ->
                new PackageBuildPlan(
                    new SdistFetchRequest.LocalFile(file, installer.config()),
                    new BuildPinSource.None(),
                    installer))
            .toList(),
        List.of(),
        List.of());
  }

  /// Finishes a draft from [#createDrafts] by adding a plan for each requirement and each local
  /// project.
  public BuildPlan completeDraft(BuildPlan plan) {
    BuildRequest request = plan.request();
    if (plan.isEmpty()) {
      return plan;
    }
    Optional<BuildLock> bundleLock = inputFiles.loadBundle(request, context.store());
    List<PackageBuildPlan> packages = new ArrayList<>();
    List<WheelDownloadPlan> publishedWheels = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    for (ApplicableRequirements input : plan.inputs()) {
      try {
        new RequirementsBuildPlanner(
                input, inputFiles.lockOf(input.path()), plan.python(), request, bundleLock)
            .plan(packages, publishedWheels, listener);
      } catch (AsamanException e) {
        problems.add(e.problem());
      }
    }
    AsamanException.throwIfAny(problems);
    packages.addAll(plan.packages());
    BuildPlan completePlan =
        plan.withPackages(
            packages,
            publishedWheels,
            request.projects().stream()
                .map(folder ->
                    new LocalProjectBuildPlanner(plan, inputFiles, listener)
                        .planBuild(
                            folder, readInstallerConfig(plan, folder), request.lockRequiredBy()))
                .toList());
    return withToolchain(
        completePlan, ToolchainPlanner.selectForPlan(completePlan), CachePolicy.USE);
  }

  /// Plans `asaman lock`, with one plan for each Python and platform. The request must name a
  /// single requirements file or project folder.
  public List<LockUpdatePlan> planLock(BuildRequest request, LockUpdateOptions updateOptions) {
    List<ToolchainRequest> toolchains = toolchainPlanner(request).selectForLock(updateOptions);
    List<BuildPlan> plans =
        toolchains.stream().anyMatch(toolchain -> toolchain.spec().isHermetic())
            ? toolchains.stream()
                .map(toolchain ->
                    selectInputs(
                        request,
                        openHermeticSystem(request, toolchain, updateOptions.cachePolicy())))
                .toList()
            : List.of(
                withToolchain(
                    planWithoutPackages(request),
                    toolchains.stream().findFirst(),
                    request.projects().isEmpty()
                        ? updateOptions.cachePolicy()
                        : CachePolicy.REFRESH));
    return plans.stream().map(plan -> createLockPlan(plan, updateOptions)).toList();
  }

  private LockUpdatePlan createLockPlan(BuildPlan plan, LockUpdateOptions updateOptions) {
    BuildRequest request = plan.request();
    InputFileCache.LazyLock oldLock = inputFiles.locks(request).getFirst();
    if (!request.projects().isEmpty()) {
      Path folder = request.projects().getFirst();
      return LockUpdatePlan.ofProject(
          plan, folder, readInstallerConfig(plan, folder), oldLock, updateOptions);
    }
    reportOmissions(plan);
    return LockUpdatePlan.ofRequirements(
        plan, oldLock, updateOptions, resolveLockOptions(request, updateOptions).fromSource());
  }

  /// Combines the plans of individual packages into a build plan for one Python and platform. The
  /// build lock determines the Python and compilers to use.
  public BuildPlan planSync(
      BuildRequest request,
      ApplicableRequirements input,
      BuildLock lock,
      List<PackageBuildPlan> packages,
      List<WheelDownloadPlan> publishedWheels) {
    Optional<ToolchainRequest> toolchain = lock.toolchain().map(ToolchainRequest::exactly);
    BuildPlan plan =
        lock.hermeticToolchain().isPresent()
            ? createBasePlan(
                request,
                openHermeticSystem(request, toolchain.orElseThrow(), CachePolicy.USE),
                List.of(input))
            : withToolchain(
                createBasePlan(
                    request, systemFactory.openUnpinned(request).getFirst(), List.of(input)),
                toolchain,
                CachePolicy.USE);
    reportOmissions(plan);
    return plan.withPackages(packages, publishedWheels, List.of());
  }

  /// Creates the plan for `asaman verify` to rebuild wheels that asaman built earlier.
  ///
  /// @param inputs the requirements files, which supply the index options
  /// @param projectLock present if the wheels were built from the project in the current folder.
  ///   The plan then builds that folder instead of `packages`
  public BuildPlan planRebuild(
      BuildRequest request,
      List<ApplicableRequirements> inputs,
      List<PackageBuildPlan> packages,
      Optional<BuildLock> projectLock) {
    List<Path> folders =
        Collections.nCopies(projectLock.isPresent() ? packages.size() : 0, Path.of("."));
    BuildPlan basePlan =
        createBasePlan(
            request.withOnlyInputs(
                inputs.stream().map(ApplicableRequirements::path).toList(), List.of()),
            systemFactory.openUnpinned(request).getFirst(),
            inputs);
    // Set up the toolchain first, because it provides the Python of a hermetic build. Planning then
    // checks that the build lock was created for that Python.
    Optional<ToolchainRequest> toolchain =
        folders.isEmpty()
            ? ToolchainPlanner.selectForPlan(basePlan.withPackages(packages, List.of(), List.of()))
            : projectLock.flatMap(BuildLock::toolchain).map(ToolchainRequest::exactly);
    TargetSystemFactory.rejectInHermeticBuild(
        request.rootfs().isPresent()
            && toolchain.filter(candidate -> candidate.spec().isHermetic()).isPresent(),
        "--root");
    BuildPlan plan = withToolchain(basePlan, toolchain, CachePolicy.USE);
    return plan.withPackages(
        folders.isEmpty() ? packages : List.of(),
        List.of(),
        folders.stream()
            .map(folder ->
                new LocalProjectBuildPlanner(plan, inputFiles, listener)
                    .planVerification(folder, packages.getFirst().installer()))
            .toList());
  }

  /// Returns a plan for each Python that `asaman verify` may use to rebuild published wheels. The
  /// plans contain no packages, because the verifier sets up each rebuild later.
  public List<BuildPlan> planVerification(
      BuildRequest request, VerificationPythonFinder.Scope pythonScope) {
    return planVerification(request, pythonScope, system -> selectInputs(request, system));
  }

  /// Returns a build plan for each Python that `asaman verify` may use. The index options come from
  /// an already parsed requirements file.
  public List<BuildPlan> planVerification(
      BuildRequest request,
      ApplicableRequirements input,
      VerificationPythonFinder.Scope pythonScope) {
    return planVerification(
        request.withOnlyInputs(List.of(), List.of()),
        pythonScope,
        system -> createBasePlan(request, system, List.of(input)));
  }

  private List<BuildPlan> planVerification(
      BuildRequest request,
      VerificationPythonFinder.Scope pythonScope,
      Function<TargetSystem, BuildPlan> planFactory) {
    List<TargetSystem> targetSystems =
        systemFactory.findVerificationPythons(request, pythonScope).stream()
            .map(python -> TargetSystem.of(python, context, request.sandbox()))
            .toList();
    return targetSystems.stream()
        .map(planFactory.apply(targetSystems.getFirst())::withSystem)
        .toList();
  }

  /// Returns a plan that has the requirements and index options, but no packages to build. It uses
  /// the Python of this machine or of the `--root` image.
  public BuildPlan planWithoutPackages(BuildRequest request) {
    return selectInputs(request, systemFactory.openUnpinned(request).getFirst());
  }

  /// Finds the build locks that a `--hermetic` build needs but that do not exist yet. Without them,
  /// others could not reproduce the wheels.
  ///
  /// @return a map from each missing lock's path to the request for creating that lock
  public Map<Path, BuildRequest> findMissingLocks(BuildRequest request) {
    if (!request.settings().toolchain().hermetic() || request.lockRequiredBy().isPresent()) {
      return Map.of();
    }
    Map<Path, BuildRequest> locks = new LinkedHashMap<>();
    request.requirements().stream()
        .filter(file -> PipedInputBuffer.capturedText(file).isEmpty())
        .forEach(file ->
            locks.put(
                BuildLockFile.pathFor(file), request.withOnlyInputs(List.of(file), List.of())));
    request
        .projects()
        .forEach(folder ->
            locks.put(
                BuildLockFile.pathForProject(folder),
                request.withOnlyInputs(List.of(), List.of(folder))));
    if (locks.size()
        < request.requirements().size() + request.projects().size() + request.sdists().size()) {
      listener.warn(
          "an sdist or a pipe gets no lock, so others may build other wheels; list it in a requirements file");
    }
    locks.keySet().removeIf(Files::exists);
    return locks;
  }

  /// Warns about package settings and `--upgrade` arguments that have no effect on the new lock.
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
      lock.locks().forEach(target -> lockedReleases.addAll(target.packages().keySet()));
      lock.locks().forEach(target -> lockedReleases.addAll(target.releases()));
      Set<ProjectName> lockedNames =
          lockedReleases.stream().map(Release::name).collect(Collectors.toSet());
      // The build lock omits the project itself, and dependencies for unselected groups or
      // platforms. Settings for those packages are not a mistake, so do not warn about them.
      Set<ProjectName> unlockedNames =
          Stream.concat(
                  FirstPartyProjectDetector.readName(file.resolveSibling("")).stream(),
                  inputFiles.parse(file).allEntries().stream()
                      .flatMap(line -> line.project().stream()))
              .filter(name -> !lockedNames.contains(name))
              .collect(Collectors.toSet());
      Stream.concat(
              config.packageEntries().stream()
                  .filter(entry ->
                      !unlockedNames.contains(entry.name())
                          && lockedReleases.stream()
                              .noneMatch(
                                  release -> entry.appliesTo(release.name(), release.version())))
                  .map(entry -> entry.name().value() + entry.versions()),
              config.onlyBinary().stream()
                  .filter(name -> !unlockedNames.contains(name) && !lockedNames.contains(name))
                  .map(ProjectName::value))
          .forEach(packageSpec ->
              listener.warn(
                  config.file()
                      + ": the settings for "
                      + packageSpec
                      + " apply to no locked version; correct or remove them"));
    }
  }

  /// Warns about `--sandbox none`. Hermetic builds get no warning, because they reject that option.
  public static void warnIfUnsandboxed(BuildRequest request, ProgressListener listener) {
    if (request.sandbox() == SandboxKind.NONE && !request.settings().toolchain().hermetic()) {
      listener.warn("without a sandbox, builds can read and change all your files");
    }
  }

  /// Returns the options for a new build lock, such as its Python versions and platforms. The
  /// command line takes precedence, then the project's settings, then the existing build lock.
  /// Downloads nothing.
  public LockOptions resolveLockOptions(BuildRequest request, LockUpdateOptions updateOptions) {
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
      BuildRequest request, List<ApplicableRequirements> inputs) {
    return PackageIndexClients.of(
        createBasePlan(request, systemFactory.openHost(request), inputs), context, listener);
  }

  /// Returns the package index clients for a hermetic build. Can be called before the build's
  /// Python has been downloaded.
  public PackageIndexClients hermeticIndexClients(
      BuildRequest request, List<ApplicableRequirements> inputs, Map<String, String> markers) {
    return systemFactory.indexClients(
        createBasePlan(request, systemFactory.openHost(request), inputs, markers),
        Optional.empty());
  }

  /// Returns the provider that downloads Python and compilers from conda-forge for this request.
  public CondaToolchainProvider condaProvider(BuildRequest request) {
    return systemFactory.condaProvider(planForCondaClient(request));
  }

  /// Returns a supplier that resolves the conda packages common to all builds, such as Python. It
  /// covers only the request's first Python and platform. Any thread may call the supplier.
  public Supplier<PinnedToolchain> toolchainResolver(
      BuildRequest request, CondaToolchainProvider condaProvider) {
    ToolchainRequest toolchain =
        toolchainPlanner(request).selectForLock(LockUpdateOptions.DEFAULT).getFirst();
    return () -> toolchain.resolve(condaProvider, CachePolicy.USE);
  }

  private ToolchainPlanner toolchainPlanner(BuildRequest request) {
    return new ToolchainPlanner(request, inputFiles.locks(request), systemFactory.hostDiscovery());
  }

  /// Downloads the Python and tools of a hermetic build from conda-forge. Call this before
  /// selecting requirements, because their markers must be evaluated for the downloaded Python.
  private TargetSystem openHermeticSystem(
      BuildRequest request, ToolchainRequest toolchain, CachePolicy cachePolicy) {
    BuildPlan condaClientPlan = planForCondaClient(request);
    if (toolchain.spec().rules() == HermeticBuildRules.FIRST) {
      listener.note(
          "this lock keeps its wheels by asaman's older build rules; for hardened wheels with their licences and asaman's defaults, run asaman lock "
              + Stream.concat(request.requirements().stream(), request.projects().stream())
                  .findFirst()
                  .map(path -> path + " ")
                  .orElse("")
              + "--upgrade");
    }
    return systemFactory.openPinned(condaClientPlan, toolchain, cachePolicy);
  }

  private BuildPlan planForCondaClient(BuildRequest request) {
    TargetSystem hostSystem = systemFactory.openForCondaClient(request);
    List<DependencyFileReader.ParsedFile> parsedFiles =
        request.requirements().stream().map(inputFiles::parse).toList();
    inputFiles.validate(request);
    IndexOptions indexOptions =
        resolveIndexOptions(
            request,
            hostSystem.python().markers(),
            parsedFiles.stream().flatMap(file -> file.requirements().stream()).toList(),
            List.of());
    return BuildPlan.withoutPackages(request, hostSystem, indexOptions, List.of());
  }

  private BuildPlan withToolchain(
      BuildPlan plan, Optional<ToolchainRequest> toolchain, CachePolicy cachePolicy) {
    return toolchain
        .map(toolchainRequest ->
            plan.withSystem(systemFactory.openPinned(plan, toolchainRequest, cachePolicy)))
        .orElse(plan);
  }

  private BuildPlan selectInputs(BuildRequest request, TargetSystem system) {
    return createBasePlan(
        request,
        system,
        inputFiles.select(request.requirements(), request.noHash(), system.python().markers()));
  }

  private BuildPlan createBasePlan(
      BuildRequest request, TargetSystem system, List<ApplicableRequirements> inputs) {
    return createBasePlan(request, system, inputs, system.python().markers());
  }

  /// Creates an initial build plan whose list of packages is still empty.
  ///
  /// @param markers the values of environment markers, such as `sys_platform`. They can determine
  ///   which index a package comes from
  private BuildPlan createBasePlan(
      BuildRequest request,
      TargetSystem system,
      List<ApplicableRequirements> inputs,
      Map<String, String> markers) {
    IndexOptions indexOptions =
        resolveIndexOptions(
            request,
            markers,
            inputs.stream().map(ApplicableRequirements::file).toList(),
            inputs.stream().flatMap(input -> input.lines().stream()).toList());
    return BuildPlan.withoutPackages(request, system, indexOptions, inputs);
  }

  private IndexOptions resolveIndexOptions(
      BuildRequest request,
      Map<String, String> markers,
      List<RequirementsFile> requirementsFiles,
      List<RequirementLine> lines) {
    IndexOptions indexOptions =
        request
            .index()
            .forSdists(
                requirementsFiles,
                ConfiguredIndexCollector.collect(request, lines, context, markers));
    return request
        .packages()
        .syncSettings()
        .map(syncSettings ->
            new OutputFolderExcluder(syncSettings.output(), lines).restrict(indexOptions))
        .orElse(indexOptions);
  }

  /// Reads the pip or uv settings of a project folder, and warns about any that asaman ignores.
  private InstallerConfig readInstallerConfig(BuildPlan plan, Path folder) {
    InstallerConfig installer =
        InstallerConfigReader.readForProject(
            folder, context.environment(), plan.python().markers());
    installer.warnings().forEach(listener::warn);
    return installer;
  }

  /// Tells the user which packages and settings in the input files are being ignored.
  private void reportOmissions(BuildPlan plan) {
    List<ApplicableRequirements> inputs = plan.inputs();
    inputs.forEach(input -> input.installer().warnings().forEach(listener::warn));
    if (plan.request().packages().isSynced()) {
      // Skip the remaining notes: `asaman sync` already listed the omitted packages when the user
      // chose what to sync.
      return;
    }
    inputs.forEach(input -> input.omissions().notesForBuild(input.path()).forEach(listener::note));
    plan.request().packages().onlyBinary().stream()
        .filter(name ->
            inputs.stream()
                .allMatch(input -> input.installer().findRequirement(name.name()).isEmpty()))
        .forEach(name -> listener.warn("--only-binary " + name + ": no line has this project"));
  }
}
