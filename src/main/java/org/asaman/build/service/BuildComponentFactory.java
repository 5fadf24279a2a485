package org.asaman.build.service;

import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.BuildRequirementResolver;
import org.asaman.build.buildenv.resolver.BuildToolDownloader;
import org.asaman.build.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.sandbox.LibfaketimeLocator;
import org.asaman.build.execution.sandbox.RootfsProgramRunner;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.pinning.BuildRequirementPinner;
import org.asaman.build.pinning.BuildRequirementPinner.RequestedBuilds;
import org.asaman.build.pinning.LockAndBuildResult;
import org.asaman.build.pinning.LockEntryFactory;
import org.asaman.build.pinning.OfflineBundleDownloader;
import org.asaman.build.pinning.OwnToolProvider;
import org.asaman.build.pinning.ProjectLockfileGenerator;
import org.asaman.build.pinning.RequirementsLockfileGenerator;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.LockfileUpdatePlan;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.build.plan.TargetSystemFactory;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.source.crates.CrateUpdate;
import org.asaman.build.source.crates.CrateVendorer;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.check.NewWheelChecker;
import org.asaman.build.steps.check.PublishedWheelLister;
import org.asaman.build.steps.check.WheelCheckStage;
import org.asaman.build.steps.frontend.BuildActionFactory;
import org.asaman.build.steps.frontend.BuildActionRunner;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.steps.frontend.PinnedBuildToolValidator;
import org.asaman.build.steps.frontend.RustCrateProvider;
import org.asaman.build.steps.loadtest.DependencyWheelFinder;
import org.asaman.build.steps.loadtest.ImportTestRunner;
import org.asaman.build.steps.loadtest.WheelLoadActionFactory;
import org.asaman.build.steps.loadtest.WheelLoadChecker;
import org.asaman.build.steps.output.CrossPythonWheelCache;
import org.asaman.build.steps.output.OutputFolder;
import org.asaman.build.steps.output.ValidatingWheelWriter;
import org.asaman.build.steps.project.LocalProjectSdist;
import org.asaman.build.steps.project.ProjectSdistBuilder;
import org.asaman.build.steps.project.ReproducibleSdistBuilder;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder;
import org.asaman.build.steps.repair.AuditwheelDownloader;
import org.asaman.build.steps.repair.AuditwheelRunner;
import org.asaman.build.steps.repair.WheelRepairer;
import org.asaman.build.steps.scheduler.BuildCompletionCallback;
import org.asaman.build.steps.scheduler.BuildToolPrefetcher;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.scheduler.ParallelBuildRunner;
import org.asaman.build.steps.wheel.BuildRecordFactory;
import org.asaman.build.steps.wheel.BuildToolAgeCheck;
import org.asaman.build.steps.wheel.BuildToolSelector;
import org.asaman.build.steps.wheel.BuildToolWheelBuilder;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.CachingWheelCanonicalizer;
import org.asaman.build.steps.wheel.PublishedWheelDownloader;
import org.asaman.build.steps.wheel.SourceCodePreparer;
import org.asaman.build.steps.wheel.SourceVersionFinder;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.LockedDistributionVerifier;
import org.asaman.host.index.OfflinePinCheck;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.python.PythonInterpreter;

/// Creates and wires the objects that execute one [BuildPlan], such as the source fetcher and the
/// wheel builder. Pass each object its dependencies directly, never this factory.
final class BuildComponentFactory {
  private final SharedBuildResources resources;
  private final BuildPlan plan;
  private final Optional<BuildServer> remoteClient;
  private final ProgressListener listener;
  private final DiskCacheStore store;
  private final TargetSystem system;
  private final BuildSettings settings;
  private final PackageIndexClients indexes;
  private final SourceFetcher sourceFetcher;
  private final BuildToolDownloader toolDownloader;
  private final BuildActionRunner actionRunner;
  private final BuildActionFactory actionFactory;
  private final BuildLogReporter logs;
  private final RustCrateProvider crateProvider;
  private final BuildFrontend frontend;
  private final PublishedWheelDownloader wheelDownloader;
  private final BuildToolWheelBuilder sourceToolBuilder;
  private final BuildToolSelector toolSelector;
  private final SourceCodePreparer sourcePreparer;
  private final WheelBuilder wheelBuilder;
  private final ReproducibleSdistBuilder sdistBuilder;

  BuildComponentFactory(
      SharedBuildResources resources,
      BuildPlan plan,
      Optional<BuildServer> remoteClient,
      ProgressListener listener) {
    this(
        resources,
        plan,
        PackageIndexClients.of(plan, resources, listener),
        remoteClient,
        CachePolicy.USE,
        listener);
  }

  /// Creates the components that are shared by all builds in `plan`.
  ///
  /// @param cachePolicy whether to reuse cached results of dependency resolution, or to query the
  ///   package indexes again
  BuildComponentFactory(
      SharedBuildResources resources,
      BuildPlan plan,
      PackageIndexClients indexes,
      Optional<BuildServer> remoteClient,
      CachePolicy cachePolicy,
      ProgressListener listener) {
    this.resources = resources;
    this.plan = plan;
    this.indexes = indexes;
    this.remoteClient = remoteClient;
    this.listener = listener;
    store = resources.store();
    system = plan.system();
    settings = plan.request().settings();
    PythonInterpreter python = system.toolPython();

    sourceFetcher =
        new SourceFetcher(
            store, indexes.sdistIndex(), plan::prereleaseMode, Version.parse(python.version()));
    toolDownloader = new BuildToolDownloader(store, indexes.toolIndex(), python);
    OfflinePinCheck offlineCheck =
        new OfflinePinCheck(
            store,
            new Lazy<>(() ->
                plan.inputs().stream().flatMap(input -> input.file().lines().stream()).toList()),
            new Lazy<>(() ->
                plan.inputs().stream()
                    .flatMap(input ->
                        new InstallerBuildSettings(input.installer().globalSettings())
                            .constraints(python.markers()).stream())
                    .toList()));
    LockedDistributionVerifier sdistVerifier =
        new LockedDistributionVerifier(store, indexes.sdistIndex(), offlineCheck, listener);
    LockedDistributionVerifier toolVerifier =
        indexes.toolIndex().equals(indexes.sdistIndex())
            ? sdistVerifier
            : new LockedDistributionVerifier(store, indexes.toolIndex(), offlineCheck, listener);
    wheelDownloader =
        new PublishedWheelDownloader(
            sourceFetcher, sdistVerifier, plan.python(), settings.repair().platformTag(), listener);

    BuildEnvironmentFactory environmentFactory = new BuildEnvironmentFactory(indexes.uv(), python);
    actionRunner =
        new BuildActionRunner(
            system,
            remoteClient,
            sourceFetcher,
            environmentFactory,
            settings.failedBuilds(),
            resources.processors(),
            listener);
    actionFactory =
        new BuildActionFactory(
            resources, sourceFetcher, system, settings, plan.request().sandbox());
    logs =
        new BuildLogReporter(
            store,
            system,
            new Lazy<>(system::distroPackageLookup),
            settings.isolation(),
            new Lazy<>(plan::specifiersByProject));
    crateProvider =
        new RustCrateProvider(
            store,
            this::newCrateVendorer,
            settings.cutoff(),
            system.rules(),
            plan.request().packages().isSynced(),
            listener);
    frontend =
        new BuildFrontend(
            store,
            python.markers(),
            environmentFactory,
            new PinnedBuildToolValidator(store, python.markers(), plan.configuredPythonVersions()),
            crateProvider,
            actionFactory,
            actionRunner,
            logs,
            listener);

    BuildRequirementResolver resolver =
        new BuildRequirementResolver(
            indexes.uv(), indexes.toolIndex(), python, Clock.systemUTC(), cachePolicy);
    sourceToolBuilder =
        new BuildToolWheelBuilder(
            python,
            resolver,
            sourceFetcher,
            indexes.toolIndex(),
            sdistVerifier,
            toolVerifier,
            new DelegatingToolBuilder(),
            settings.buildsToolsFromSource(),
            listener);
    BuildToolAgeCheck toolAgeCheck =
        new BuildToolAgeCheck(plan.request(), system, toolVerifier, listener);
    toolSelector =
        new BuildToolSelector(
            system,
            settings,
            sourceFetcher,
            toolDownloader,
            toolVerifier,
            sourceToolBuilder,
            toolAgeCheck,
            actionFactory.isSandboxed());
    SourceVersionFinder versionFinder =
        new SourceVersionFinder(sourceFetcher, system, toolSelector, frontend);
    sourcePreparer =
        new SourceCodePreparer(
            sourceFetcher,
            resources.environment(),
            plan.request().offlineSource(),
            versionFinder,
            system,
            sdistVerifier,
            toolVerifier,
            toolAgeCheck,
            cachePolicy,
            listener);
    AuditwheelRunner auditwheelRunner =
        new AuditwheelRunner(store, system, actionFactory, actionRunner, settings.timeout());
    WheelRepairer repairer =
        new WheelRepairer(
            system, newAuditwheelDownloader(), environmentFactory, auditwheelRunner, listener);
    wheelBuilder =
        new WheelBuilder(
            resources,
            sourcePreparer,
            toolSelector,
            frontend,
            logs,
            new CachingWheelCanonicalizer(store, settings.epoch()),
            repairer,
            new BuildRecordFactory(resources, system, settings, actionFactory.variables()),
            system,
            settings.raw(),
            listener);
    sdistBuilder = new ReproducibleSdistBuilder(store, system, settings, frontend);
  }

  /// Lets [BuildToolWheelBuilder] call [WheelBuilder], which is constructed later. The two depend
  /// on each other: building a wheel needs build tools, and a build tool may have to be built as a
  /// wheel.
  private final class DelegatingToolBuilder implements BuildToolWheelBuilder.BuildCallback {
    @Override
    public BuiltWheel build(PackageBuildPlan tool) throws InterruptedException {
      return wheelBuilder.requireUsableAsTool(wheelBuilder.build(tool));
    }

    @Override
    public BuiltWheel build(Path folder, PackageManagerBuildConfig installer)
        throws InterruptedException {
      return wheelBuilder.requireUsableAsTool(
          newProjectSdistBuilder().buildToolWheel(folder, installer));
    }
  }

  /// Updates crates in the `Cargo.lock` files of a package that the build lock has.
  CrateUpdate updateCrates(PackageBuildPlan packagePlan, Set<ProjectName> names)
      throws InterruptedException {
    LockedPackage entry = packagePlan.lockEntry();
    return crateProvider.update(
        sourcePreparer.fetch(packagePlan).with(entry.pins()),
        entry.crates(),
        names,
        packagePlan.installer().forPackage(entry.release().name()));
  }

  private CrateVendorer newCrateVendorer(SourcePackage source) {
    return new CrateVendorer(
        store,
        () -> actionRunner.localExecutor(source.pins()),
        plan.python().binary().toString(),
        plan.python().libraryPath(),
        system.cargoCacheKey(source.pins()),
        resources.environment(),
        () -> indexes.configuration().get().caCertificates().findBundle(resources.environment()),
        plan.request().offlineSource(),
        () ->
            system
                .compilers()
                .filter(_ -> system.toolchain().orElseThrow().spec().hasRust())
                .map(Supplier::get));
  }

  private AuditwheelDownloader newAuditwheelDownloader() {
    return new AuditwheelDownloader(store, system, toolDownloader, plan.request().offlineSource());
  }

  ProjectSdistBuilder newProjectSdistBuilder() {
    return new ProjectSdistBuilder(
        resources,
        settings,
        plan.python(),
        sourceFetcher,
        sourcePreparer,
        toolSelector,
        sdistBuilder,
        wheelBuilder,
        listener);
  }

  /// Builds wheels for all planned packages and for the given local projects. Runs at most `jobs`
  /// builds at once.
  <T> List<T> buildAll(
      List<LocalProjectSdist> projects, int jobs, BuildCompletionCallback<T> callback)
      throws InterruptedException {
    List<PackageBuildPlan> packages =
        Stream.concat(plan.packages().stream(), projects.stream().map(LocalProjectSdist::wheelPlan))
            .toList();
    if (settings.isolation() && !plan.isLocked()) {
      // Reading pip's configuration is slow, so start it in the background now.
      indexes.configuration().prefetch();
    }
    try (BuildToolPrefetcher prefetcher = newPrefetcher(jobs)) {
      BuildCompletionCallback<Optional<T>> guarded = newReleaseCheck().guard(callback);
      return HermeticReleaseCheck.requireAll(
          new ParallelBuildRunner<>(prefetcher, settings, wheelBuilder, guarded, packages)
              .run(jobs));
    }
  }

  HermeticReleaseCheck newReleaseCheck() {
    return new HermeticReleaseCheck(resources, plan, this::newProjectSdistBuilder, listener);
  }

  private BuildToolPrefetcher newPrefetcher(int jobs) {
    return new BuildToolPrefetcher(
        toolSelector, frontend, remoteClient.isEmpty() && settings.isolation() && jobs > 1);
  }

  /// Builds the wheels for one Python version and platform. Also creates a build lock if the plan
  /// asks for one.
  ///
  /// @param earlierWheels wheels that another Python has built for this target
  LockAndBuildResult build(
      SingleTargetBuildPlan target,
      List<PackageBuildOutcome.Wheel> earlierWheels,
      List<WheelCheckStage.Entry<?, ?>> checks,
      int jobs)
      throws InterruptedException {
    List<LocalProjectSdist> projects = List.of();
    ValidatingWheelWriter wheelWriter;
    switch (target.destination()) {
      case SingleTargetBuildPlan.ToVerifier verifier -> {
        VariedConditionsWheelRebuilder rebuilder =
            newReproducibilityTestRebuilder(projects, CachePolicy.USE);
        return LockAndBuildResult.withoutLock(
            buildAll(projects, jobs, verifier.callbackFactory().apply(rebuilder)));
      }
      case SingleTargetBuildPlan.ToComparison check -> {
        ComparisonCallback callback = new ComparisonCallback(wheelBuilder, check.task(), listener);
        return LockAndBuildResult.withoutLock(
            buildAll(projects, jobs, callback).stream().flatMap(Optional::stream).toList());
      }
      case SingleTargetBuildPlan.ToOutput destination -> {
        projects = destination.projectSdists();
        wheelWriter = newWheelWriter(checks, destination.reusableWheels());
      }
      case SingleTargetBuildPlan.ToCache cache -> {
        Path folder = store.createTempFolder("wheels");
        wheelWriter =
            newWheelWriter(checks, folder, new CrossPythonWheelCache(), /* isAllOrNothing= */ true);
        wheelWriter.checker().dependencies().addAll(cache.existingWheels());
      }
    }
    DependencyWheelFinder dependencies = wheelWriter.checker().dependencies();
    earlierWheels.forEach(
        wheel -> dependencies.add(WheelName.of(wheel.file()).release(), wheel.digest()));
    if (target.lock().isPresent()) {
      return lockAndBuild(
          target.lock().get(), new RequestedBuilds(target.buildPlan(), wheelWriter, jobs));
    }
    return LockAndBuildResult.withoutLock(
        wheelWriter.finish(buildAll(projects, jobs, wheelWriter), plan.publishedWheels(), jobs));
  }

  ValidatingWheelWriter newWheelWriter(
      List<WheelCheckStage.Entry<?, ?>> checks, CrossPythonWheelCache reusableWheels) {
    return newWheelWriter(checks, settings.output(), reusableWheels, /* isAllOrNothing= */ false);
  }

  /// Creates the writer that checks each built wheel and writes it to `folder`.
  ///
  /// @param isAllOrNothing true if one failed package discards all wheels, as in `asaman sync` and
  ///   `asaman lock`. These commands always have a build lock
  private ValidatingWheelWriter newWheelWriter(
      List<WheelCheckStage.Entry<?, ?>> checks,
      Path folder,
      CrossPythonWheelCache reusableWheels,
      boolean isAllOrNothing) {
    NewWheelChecker.Context context =
        new NewWheelChecker.Context(
            store,
            system,
            indexes.sdistIndex(),
            new PublishedWheelLister(
                store, indexes.sdistIndex(), system, plan.requirementLines(), listener),
            newLoadChecker(),
            logs,
            isAllOrNothing || plan.isLocked(),
            plan.request(),
            listener);
    return new ValidatingWheelWriter(
        wheelBuilder,
        wheelDownloader,
        new NewWheelChecker(checks, context),
        new OutputFolder(folder, settings.layout(), store),
        reusableWheels,
        isAllOrNothing,
        listener);
  }

  WheelLoadChecker newLoadChecker() {
    return new WheelLoadChecker(
        store,
        system,
        new ImportTestRunner(
            store,
            system,
            new WheelLoadActionFactory(store, system, actionFactory),
            actionRunner,
            logs,
            plan.configs(),
            listener),
        new DependencyWheelFinder(store, plan.python().markers()),
        logs,
        listener);
  }

  VariedConditionsWheelRebuilder newReproducibilityTestRebuilder(
      List<LocalProjectSdist> projects, CachePolicy cachePolicy) {
    return new VariedConditionsWheelRebuilder(
        store,
        system,
        actionFactory,
        actionRunner,
        wheelBuilder,
        sdistBuilder,
        projects,
        new Lazy<>(() ->
            system
                .rootfs()
                .map(RootfsProgramRunner::fakeClockUnavailableReason)
                .orElseGet(LibfaketimeLocator::unavailableReason)),
        cachePolicy);
  }

  PublishedWheelRebuilder newPublishedWheelRebuilder(TargetSystemFactory systemFactory) {
    return new PublishedWheelRebuilder(
        plan,
        indexes.uv(),
        sourceFetcher,
        toolSelector,
        frontend,
        wheelBuilder,
        sdistBuilder,
        systemFactory,
        otherPlan ->
            new BuildComponentFactory(resources, otherPlan, remoteClient, listener)
                .newPublishedWheelRebuilder(systemFactory));
  }

  private LockAndBuildResult lockAndBuild(LockfileUpdatePlan lockPlan, RequestedBuilds builds)
      throws InterruptedException {
    LockEntryFactory entryFactory = newEntryFactory(lockPlan.file().path());
    if (!plan.projects().isEmpty()) {
      ProjectLockfileGenerator locker =
          new ProjectLockfileGenerator(
              system, newProjectSdistBuilder(), frontend, entryFactory, listener);
      return new LockAndBuildResult(
          Optional.of(locker.lock(plan.projects().getFirst())), List.of());
    }
    try (BuildToolPrefetcher prefetcher = newPrefetcher(builds.jobs())) {
      BuildRequirementPinner pinner =
          new BuildRequirementPinner(wheelBuilder, prefetcher, entryFactory, lockPlan, builds);
      return new RequirementsLockfileGenerator(lockPlan, pinner, wheelDownloader).run(builds);
    }
  }

  private LockEntryFactory newEntryFactory(Path lockFile) {
    return new LockEntryFactory(
        lockFile.toAbsolutePath().resolveSibling(""),
        sourceFetcher,
        indexes.toolIndex(),
        toolDownloader,
        sourceToolBuilder,
        system.toolPython());
  }

  OwnToolProvider newOwnToolProvider(Path lockFile) {
    return new OwnToolProvider(resources, plan, toolSelector, frontend, newEntryFactory(lockFile));
  }

  OfflineBundleDownloader newBundleDownloader(Map<String, Digest> files) {
    return new OfflineBundleDownloader(
        plan,
        sourcePreparer,
        toolSelector,
        wheelDownloader,
        newAuditwheelDownloader(),
        crateProvider,
        files,
        listener);
  }

  /// Returns a cache key that covers the asaman and uv versions, the Python interpreter, the
  /// compilers and the package indexes.
  String environmentFingerprint() {
    return String.join(
        "\n",
        resources.program(),
        indexes.uv().version(),
        actionFactory.hostCacheKey(actionRunner.systemToolchain()),
        plan.python().markers().toString(),
        indexes.sdistIndex().describeLocations(),
        indexes.toolIndex().describeLocations());
  }
}
