package org.asaman.engine.service;

import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.BuildToolSelector;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.CanonicalWheelCache;
import org.asaman.engine.build.wheel.ExcludeNewerCheck;
import org.asaman.engine.build.wheel.GitDependencyArchiver;
import org.asaman.engine.build.wheel.SourcePreparer;
import org.asaman.engine.build.wheel.PublishedWheelDownloader;
import org.asaman.engine.build.wheel.BuildRecordFactory;
import org.asaman.engine.build.wheel.SourceToolBuilder;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.source.crates.CrateVendorer;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.engine.buildenv.resolver.BuildToolDownloader;
import org.asaman.engine.buildenv.resolver.BuildRequirementResolver;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.sandbox.Libfaketime;
import org.asaman.engine.execution.sandbox.RootfsExecutionContext;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.build.frontend.ActionRunner;
import org.asaman.engine.build.frontend.BuildActionFactory;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.CrateProvider;
import org.asaman.engine.build.frontend.BuildToolPinCheck;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.PinnedFileCheck;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.build.loadtest.LoadTestAction;
import org.asaman.engine.build.loadtest.WheelLoadTester;
import org.asaman.engine.build.loadtest.CompletedWheels;
import org.asaman.engine.lock.BundleCreator;
import org.asaman.engine.lock.LockEntryFactory;
import org.asaman.engine.lock.RequirementsLocker;
import org.asaman.engine.lock.PackagePinner;
import org.asaman.engine.lock.ProjectLocker;
import org.asaman.engine.lock.TargetBuildResult;
import org.asaman.engine.build.output.ReusableWheels;
import org.asaman.engine.build.output.OutputFolder;
import org.asaman.engine.build.output.IncompleteWheelCheck;
import org.asaman.engine.build.output.WheelOutputHandler;
import org.asaman.engine.build.output.WheelWarnings;
import org.asaman.engine.build.output.YankedReleaseCheck;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.IndexClients;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.TargetSystemFactory;
import org.asaman.engine.build.project.ProjectSdistBuilder;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.build.project.BackendSdistBuilder;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.build.rebuild.VariantRebuilder;
import org.asaman.engine.build.rebuild.RecipeRebuilder;
import org.asaman.engine.execution.remote.RemoteCluster;
import org.asaman.engine.build.repair.RepairActionRunner;
import org.asaman.engine.build.repair.RepairTools;
import org.asaman.engine.build.repair.WheelRepairer;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.build.scheduler.BuildRunner;
import org.asaman.engine.build.scheduler.BuildToolPrefetcher;
import org.asaman.engine.build.scheduler.WheelHandler;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Constructs the classes that carry out one plan. Each gets what it uses, and none gets this one.
final class BuildComponentFactory {
  private final BuildContext host;
  private final BuildPlan plan;
  private final Optional<RemoteCluster> server;
  private final ProgressListener listener;
  private final CacheStore store;
  private final TargetSystem system;
  private final BuildSettings settings;
  private final IndexClients indexes;
  private final SourceFetcher archives;
  private final BuildToolDownloader offered;
  private final ActionRunner runner;
  private final BuildActionFactory actions;
  private final BuildLogs logs;
  private final CrateProvider crates;
  private final BuildFrontend frontend;
  private final PublishedWheelDownloader published;
  private final SourceToolBuilder sourceTools;
  private final BuildToolSelector tools;
  private final SourcePreparer sources;
  private final WheelBuilder builder;
  private final BackendSdistBuilder sdists;

  BuildComponentFactory(BuildContext host, BuildPlan plan, Optional<RemoteCluster> server, ProgressListener listener) {
    this(host, plan, IndexClients.of(plan, host, listener), server, CachePolicy.USE, listener);
  }

  /// @param cachePolicy whether indexes are asked again for what was resolved before
  BuildComponentFactory(
      BuildContext host,
      BuildPlan plan,
      IndexClients indexes,
      Optional<RemoteCluster> server,
      CachePolicy cachePolicy,
      ProgressListener listener) {
    this.host = host;
    this.plan = plan;
    this.indexes = indexes;
    this.server = server;
    this.listener = listener;
    store = host.store();
    system = plan.system();
    settings = plan.request().settings();
    Interpreter python = system.toolPython();
    Optional<String> offline = plan.request().offline();

    archives =
        new SourceFetcher(store, indexes.sdists(), plan::prereleases, Version.parse(python.version()));
    offered = new BuildToolDownloader(store, indexes.tools(), python);
    PinnedFileCheck listedSdists = new PinnedFileCheck(store, indexes.sdists(), listener);
    PinnedFileCheck listedTools =
        indexes.tools().equals(indexes.sdists())
            ? listedSdists
            : new PinnedFileCheck(store, indexes.tools(), listener);
    published = new PublishedWheelDownloader(archives, listedSdists, plan.python(), listener);

    BuildEnvironmentFactory environments = new BuildEnvironmentFactory(indexes.uv(), python);
    runner = new ActionRunner(system, server, archives, environments, listener);
    actions = new BuildActionFactory(host, system, settings, plan.request().sandbox());
    logs =
        new BuildLogs(
            store,
            new Lazy<>(system::packageNames),
            settings.isolation(),
            new Lazy<>(plan::projectsOfInputs),
            system.buildStrategy());
    crates = new CrateProvider(store, this::crates, plan.request().packages().synced(), listener);
    frontend =
        new BuildFrontend(
            store,
            python.markers(),
            environments,
            new BuildToolPinCheck(store, python.markers(), plan.statedPythons()),
            crates,
            actions,
            runner,
            logs,
            listener);

    BuildRequirementResolver resolver =
        new BuildRequirementResolver(indexes.uv(), indexes.tools(), python, Clock.systemUTC(), cachePolicy);
    sourceTools =
        new SourceToolBuilder(
            python,
            resolver,
            archives,
            indexes.tools(),
            listedSdists,
            listedTools,
            new ToolBuilder(),
            settings.fromSource(),
            listener);
    ExcludeNewerCheck excludeNewer =
        new ExcludeNewerCheck(plan.request(), system, listedTools, listener);
    tools =
        new BuildToolSelector(system, settings, archives, offered, listedTools, sourceTools, excludeNewer);
    GitDependencyArchiver commits =
        new GitDependencyArchiver(store, archives, host.environment(), offline, system, tools, frontend);
    sources =
        new SourcePreparer(
            archives,
            commits,
            system,
            listedSdists,
            listedTools,
            excludeNewer,
            cachePolicy,
            listener);
    RepairActionRunner repairActions =
        new RepairActionRunner(store, system, actions, runner, settings.timeout());
    WheelRepairer repairs = new WheelRepairer(system, repairTools(), environments, repairActions, listener);
    builder =
        new WheelBuilder(
            host,
            sources,
            tools,
            frontend,
            logs,
            new CanonicalWheelCache(store, settings.epoch()),
            repairs,
            new BuildRecordFactory(host, system, settings, actions.fixed(), runner::toolchains),
            system,
            settings.raw(),
            listener);
    sdists = new BackendSdistBuilder(store, system, settings, frontend, logs);
  }

  /// Closes the one cycle: a build needs tools, and a tool may need a build.
  private final class ToolBuilder implements SourceToolBuilder.Builder {
    @Override
    public BuiltWheel build(PackagePlan tool) throws InterruptedException {
      return builder.asTool(builder.build(tool));
    }

    @Override
    public BuiltWheel build(Path folder, InstallerConfig installer) throws InterruptedException {
      return builder.asTool(projects().asTool(folder, installer));
    }
  }

  private CrateVendorer crates(SourcePackage source) {
    return new CrateVendorer(
        store,
        () -> runner.here(source.pins()),
        plan.python().binary().toString(),
        plan.python().libraryPath(),
        system.cargoCacheKey(source.pins()),
        host.environment(),
        () -> indexes.configuration().get().trust().file(host.environment()),
        plan.request().offline(),
        () ->
            system
                .compilers()
                .filter(_ -> system.toolchain().orElseThrow().spec().hasRust())
                .map(Supplier::get));
  }

  private RepairTools repairTools() {
    return new RepairTools(store, system, offered, plan.request().offline());
  }

  ProjectSdistBuilder projects() {
    return new ProjectSdistBuilder(
        host, settings, plan.python(), archives, sources, tools, sdists, builder, listener);
  }

  /// Builds the plan's packages and the wheels of its projects, so many at once.
  <T> List<T> run(List<ProjectSdist> projects, int atOnce, WheelHandler<T> handler)
      throws InterruptedException {
    List<PackagePlan> all =
        Stream.concat(plan.packages().stream(), projects.stream().map(ProjectSdist::wheel))
            .toList();
    if (settings.isolation() && !plan.isLocked()) {
      indexes.configuration().begin(); // asking pip takes as long as all else where nothing changed
    }
    try (BuildToolPrefetcher preparation = preparation(atOnce)) {
      return new BuildRunner<>(preparation, settings, builder, handler, listener, all).run(atOnce);
    }
  }

  private BuildToolPrefetcher preparation(int atOnce) {
    return new BuildToolPrefetcher(tools, frontend, server.isEmpty() && settings.isolation() && atOnce > 1);
  }

  /// Pins and builds what a target asks for.
  TargetBuildResult build(TargetPlan target, int jobs) throws InterruptedException {
    List<ProjectSdist> projects = List.of();
    WheelOutputHandler output;
    switch (target.destination()) {
      case TargetPlan.ToVerifier verifier -> {
        return new TargetBuildResult(
            Optional.empty(),
            run(projects, jobs, verifier.handler().apply(rebuilds(projects, CachePolicy.USE))));
      }
      case TargetPlan.ToOutput folder -> {
        projects = folder.projects();
        output = output(folder.earlier());
      }
      case TargetPlan.ToCache cache -> output = toCache(cache.existing());
      case TargetPlan.ToLoadTest test -> {
        return new TargetBuildResult(
            Optional.empty(), toCache(test.existing()).tryShared(test.shared()));
      }
    }
    return target.lock().isPresent()
        ? lock(target.lock().get(), new PackagePinner.Builds(target.wheels(), output), jobs)
        : new TargetBuildResult(
            Optional.empty(), output.finish(run(projects, jobs, output), plan.published(), jobs));
  }

  private WheelOutputHandler toCache(Map<Release, Path> existing) {
    WheelOutputHandler output =
        output(store.temporaryFolder("wheels"), new ReusableWheels(), /* locked= */ true);
    existing.forEach(
        (release, wheel) -> output.wheels().add(release, HostFileCache.put(RealPath.of(wheel), store)));
    return output;
  }

  WheelOutputHandler output(ReusableWheels earlier) {
    return output(settings.output(), earlier, plan.isLocked());
  }

  private WheelOutputHandler output(Path folder, ReusableWheels earlier, boolean locked) {
    return new WheelOutputHandler(
        store,
        new OutputFolder(folder, settings.layout(), store),
        settings.layout(),
        builder,
        new IncompleteWheelCheck(store, indexes.sdists(), system, listener),
        published,
        new WheelWarnings(indexes.sdists(), system.rules(), locked, listener),
        new YankedReleaseCheck(indexes.sdists(), listener),
        new WheelLoadTester(
            store,
            system,
            new LoadTestAction(store, system, actions),
            runner,
            logs,
            plan.configs(),
            listener),
        new CompletedWheels(store, plan.python().markers()),
        earlier,
        new Lazy<>(() -> Set.copyOf(plan.python().tags())),
        listener);
  }

  VariantRebuilder rebuilds(List<ProjectSdist> projects, CachePolicy cachePolicy) {
    return new VariantRebuilder(
        store,
        system,
        actions,
        runner,
        builder,
        sdists,
        projects,
        new Lazy<>(() -> system.rootfs().map(RootfsExecutionContext::noClock).orElseGet(Libfaketime::missing)),
        cachePolicy);
  }

  RecipeRebuilder recipes(TargetSystemFactory systems) {
    return new RecipeRebuilder(
        plan,
        host,
        indexes.uv(),
        archives,
        tools,
        frontend,
        builder,
        sdists,
        runner::toolchains,
        systems,
        other -> new BuildComponentFactory(host, other, server, listener).recipes(systems));
  }

  private TargetBuildResult lock(LockPlan wanted, PackagePinner.Builds builds, int jobs)
      throws InterruptedException {
    if (!plan.projects().isEmpty()) {
      ProjectLocker lock = new ProjectLocker(system, projects(), frontend, entries(wanted), listener);
      return new TargetBuildResult(Optional.of(lock.make(plan.projects().getFirst())), List.of());
    }
    try (BuildToolPrefetcher preparation = preparation(jobs)) {
      PackagePinner pinner =
          new PackagePinner(builder, preparation, entries(wanted), wanted, listener);
      return new RequirementsLocker(wanted, pinner, published).run(builds, jobs);
    }
  }

  private LockEntryFactory entries(LockPlan wanted) {
    return new LockEntryFactory(
        wanted.file().path().toAbsolutePath().resolveSibling(""),
        archives,
        indexes.tools(),
        offered,
        sourceTools,
        system.toolPython());
  }

  BundleCreator bundle() {
    return new BundleCreator(plan, sources, tools, published, repairTools(), crates, listener);
  }

  /// All that decides what a source gives, beside the source.
  String conditions() {
    return String.join(
        "\n",
        host.program(),
        indexes.uv().version(),
        actions.salt(runner.toolchains()),
        plan.python().markers().toString(),
        indexes.sdists().places(),
        indexes.tools().places());
  }
}
