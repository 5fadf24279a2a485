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
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.toolchain.ProcessWideBuildContext;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.PipedInput;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;

/// Turns a [BuildRequest] into build plans: chooses the target system, selects the requirements
/// that apply to its Python, and finds the pins of each package. Planning builds nothing.
public record BuildPlanner(
    ProcessWideBuildContext context,
    InputFileCache inputFiles,
    TargetSystemFactory systemFactory,
    ProgressListener listener) {
  public BuildPlanner(
      ProcessWideBuildContext context, GroupAndExtraSelection selection, ProgressListener listener) {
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

  /// Like [#planBuild], but does not yet match the requirements against their build locks. Such a
  /// draft is enough to detect that nothing has changed since the last run.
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
                new PackagePlan(
                    new SdistRequest.LocalFile(file, installer.config()),
                    new PinSource.None(),
                    installer))
            .toList(),
        List.of(),
        List.of());
  }

  /// Adds the requirements and local projects, each with its pins, to a draft from [#createDrafts].
  public BuildPlan completeDraft(BuildPlan plan) {
    BuildRequest request = plan.request();
    if (plan.isEmpty()) {
      return plan;
    }
    Optional<BuildLock> bundleLock = inputFiles.loadBundle(request, context.store());
    List<PackagePlan> packages = new ArrayList<>();
    List<PublishedWheelPlan> publishedWheels = new ArrayList<>();
    List<Problem> problems = new ArrayList<>();
    for (RequirementsInput input : plan.inputs()) {
      try {
        new PackagePlanner(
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
                    new ProjectPlanner(plan, inputFiles, listener)
                        .planBuild(folder, readInstallerConfig(plan, folder), request.lockRequiredBy()))
                .toList());
    return withToolchain(
        completePlan, ToolchainPlanner.selectForPlan(completePlan), CachePolicy.USE);
  }

  /// Returns a plan for each target of `asaman lock`. The request must name a single requirements
  /// file or project folder.
  public List<LockPlan> planLock(BuildRequest request, LockUpdateOptions updateOptions) {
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

  private LockPlan createLockPlan(BuildPlan plan, LockUpdateOptions updateOptions) {
    BuildRequest request = plan.request();
    InputFileCache.LazyLock oldLock = inputFiles.locks(request).getFirst();
    if (!request.projects().isEmpty()) {
      Path folder = request.projects().getFirst();
      return LockPlan.ofProject(
          plan, folder, readInstallerConfig(plan, folder), oldLock, updateOptions);
    }
    reportOmissions(plan);
    return LockPlan.ofRequirements(
        plan, oldLock, updateOptions, resolveLockOptions(request, updateOptions).fromSource());
  }

  /// Returns the plan of one target for `sync` and `verify wheels`, which plan the individual
  /// packages themselves.
  ///
  /// @param lock the target's build lock, which determines the target system
  public BuildPlan planSync(
      BuildRequest request,
      RequirementsInput input,
      BuildLock lock,
      List<PackagePlan> packages,
      List<PublishedWheelPlan> publishedWheels) {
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

  /// Returns the plan with which `verify` rebuilds wheels that have build records. The caller plans
  /// the individual packages.
  ///
  /// @param inputs the files that configure the indexes
  /// @param projectLock the project's build lock, if the wheels belong to the user's own project.
  ///   The project folder is then built instead of `packages`
  public BuildPlan planRebuild(
      BuildRequest request,
      List<RequirementsInput> inputs,
      List<PackagePlan> packages,
      Optional<BuildLock> projectLock) {
    List<Path> folders =
        Collections.nCopies(projectLock.isPresent() ? packages.size() : 0, Path.of("."));
    BuildPlan basePlan =
        createBasePlan(
            request.withOnlyInputs(
                inputs.stream().map(RequirementsInput::path).toList(), List.of()),
            systemFactory.openUnpinned(request).getFirst(),
            inputs);
    // Set up the toolchain first: a hermetic project's lock can only be checked against its Python
    // once that Python is downloaded.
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
                new ProjectPlanner(plan, inputFiles, listener)
                    .planVerification(folder, packages.getFirst().installer()))
            .toList());
  }

  /// Returns a plan for each Python with which `verify` may rebuild published wheels. The plans
  /// have no packages, because the recipe search chooses the build tools later.
  public List<BuildPlan> planVerification(
      BuildRequest request, VerificationInterpreters.Scope pythonScope) {
    return planVerification(request, pythonScope, system -> selectInputs(request, system));
  }

  /// Returns a verification plan for each Python, with the indexes of an already selected `input`.
  public List<BuildPlan> planVerification(
      BuildRequest request, RequirementsInput input, VerificationInterpreters.Scope pythonScope) {
    return planVerification(
        request.withOnlyInputs(List.of(), List.of()),
        pythonScope,
        system -> createBasePlan(request, system, List.of(input)));
  }

  private List<BuildPlan> planVerification(
      BuildRequest request,
      VerificationInterpreters.Scope pythonScope,
      Function<TargetSystem, BuildPlan> planFactory) {
    List<TargetSystem> targetSystems =
        systemFactory.findVerificationPythons(request, pythonScope).stream()
            .map(python -> TargetSystem.of(python, context, request.sandbox()))
            .toList();
    return targetSystems.stream()
        .map(planFactory.apply(targetSystems.getFirst())::withSystem)
        .toList();
  }

  /// Returns a plan with only the request's inputs and indexes, for the host or the `--root` image.
  public BuildPlan planWithoutPackages(BuildRequest request) {
    return selectInputs(request, systemFactory.openUnpinned(request).getFirst());
  }

  /// Returns the build locks that a hermetic build must create first, each with the request to
  /// lock. Other people need these locks to reproduce the wheels.
  public Map<Path, BuildRequest> findMissingLocks(BuildRequest request) {
    if (!request.settings().toolchain().hermetic() || request.lockRequiredBy().isPresent()) {
      return Map.of();
    }
    Map<Path, BuildRequest> locks = new LinkedHashMap<>();
    request.requirements().stream()
        .filter(file -> PipedInput.capturedText(file).isEmpty())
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

  /// Warns about package settings that match no locked release, such as a patch for a version that
  /// has since been upgraded.
  public void warnAboutUnusedSettings(BuildRequest request, MultiTargetBuildLock lock) {
    for (Path file : request.requirements()) {
      ProjectConfig config = inputFiles.readConfig(file);
      Set<Release> lockedReleases = new HashSet<>();
      lock.locks().forEach(target -> lockedReleases.addAll(target.packages().keySet()));
      lock.locks().forEach(target -> lockedReleases.addAll(target.releases()));
      Set<ProjectName> lockedNames =
          lockedReleases.stream().map(Release::name).collect(Collectors.toSet());
      // A setting may be for the project itself, or for another group or platform.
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

  /// Returns the options for a new build lock: the command line overrides the settings or, without
  /// settings, the old lock. Downloads nothing.
  public LockOptions resolveLockOptions(BuildRequest request, LockUpdateOptions updateOptions) {
    return toolchainPlanner(request).resolveLockOptions(updateOptions);
  }

  /// Returns the interpreters that may be used to rebuild a wheel, with the default one first.
  public List<Interpreter> findVerificationPythons(BuildRequest request) {
    return systemFactory.findVerificationPythons(
        request.withOnlyInputs(List.of(), List.of()), VerificationInterpreters.Scope.ALL);
  }

  /// Returns the index clients for these inputs, without requiring the target Python.
  public IndexClients indexClients(BuildRequest request, List<RequirementsInput> inputs) {
    return IndexClients.of(
        createBasePlan(request, systemFactory.openHost(request), inputs), context, listener);
  }

  /// Returns the index clients that hermetic builds of these inputs will use, without waiting for
  /// their Python to download.
  public IndexClients hermeticIndexClients(
      BuildRequest request, List<RequirementsInput> inputs, Map<String, String> markers) {
    return systemFactory.indexClients(
        createBasePlan(request, systemFactory.openHost(request), inputs, markers),
        Optional.empty());
  }

  /// Returns the provider of conda packages that the request's hermetic builds will use.
  public CondaToolchainProvider condaProvider(BuildRequest request) {
    return systemFactory.condaProvider(planForCondaClient(request));
  }

  /// Returns a supplier that resolves the shared conda packages of a new hermetic lock, for the
  /// request's first target. The supplier may be called from any thread.
  public Supplier<PinnedToolchain> toolchainResolver(
      BuildRequest request, CondaToolchainProvider condaProvider) {
    ToolchainRequest toolchain =
        toolchainPlanner(request).selectForLock(LockUpdateOptions.DEFAULT).getFirst();
    return () -> toolchain.resolve(condaProvider, CachePolicy.USE);
  }

  private ToolchainPlanner toolchainPlanner(BuildRequest request) {
    return new ToolchainPlanner(request, inputFiles.locks(request), systemFactory.hostDiscovery());
  }

  /// Downloads the hermetic toolchain and returns its system. Requirements can only be selected
  /// afterwards, because markers are evaluated for the toolchain's Python. The download needs only
  /// the index options of the input files.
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
      BuildRequest request, TargetSystem system, List<RequirementsInput> inputs) {
    return createBasePlan(request, system, inputs, system.python().markers());
  }

  /// Creates a plan with inputs and index options, but no packages.
  ///
  /// @param markers the marker environment, which decides which of the project's indexes a package
  ///   comes from
  private BuildPlan createBasePlan(
      BuildRequest request,
      TargetSystem system,
      List<RequirementsInput> inputs,
      Map<String, String> markers) {
    IndexOptions indexOptions =
        resolveIndexOptions(
            request,
            markers,
            inputs.stream().map(RequirementsInput::file).toList(),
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
                requirementsFiles, ProjectIndexCollector.collect(request, lines, context, markers));
    return request
        .packages()
        .syncSettings()
        .map(syncSettings ->
            new OutputFolderGuard(syncSettings.output(), lines).restrict(indexOptions))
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

  /// Reports the packages and settings in the input files that this run ignores.
  private void reportOmissions(BuildPlan plan) {
    List<RequirementsInput> inputs = plan.inputs();
    inputs.forEach(input -> input.installer().warnings().forEach(listener::warn));
    if (plan.request().packages().isSynced()) {
      // `asaman sync` reports omitted packages when the user selects what to sync.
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
