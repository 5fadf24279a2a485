package org.asaman.engine.service;

import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.wheel.BuildTools;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.CanonicalForms;
import org.asaman.engine.build.wheel.ExcludeNewerCheck;
import org.asaman.engine.build.wheel.GitDependency;
import org.asaman.engine.build.wheel.PackageSources;
import org.asaman.engine.build.wheel.PublishedWheels;
import org.asaman.engine.build.wheel.RecordMaker;
import org.asaman.engine.build.wheel.SourceTools;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.source.crates.Crates;
import org.asaman.engine.buildenv.venv.Environments;
import org.asaman.engine.buildenv.resolver.IndexWheels;
import org.asaman.engine.buildenv.resolver.Resolver;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.execution.sandbox.FakeTime;
import org.asaman.engine.execution.sandbox.RootSystem;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.Sources;
import org.asaman.engine.build.frontend.ActionRunner;
import org.asaman.engine.build.frontend.BuildActions;
import org.asaman.engine.build.frontend.BuildLogs;
import org.asaman.engine.build.frontend.Frontend;
import org.asaman.engine.build.frontend.PackageCrates;
import org.asaman.engine.build.frontend.PinnedTools;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.PinnedFiles;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.build.loadtest.LoadAction;
import org.asaman.engine.build.loadtest.LoadTest;
import org.asaman.engine.build.loadtest.RunWheels;
import org.asaman.engine.lock.BundleRun;
import org.asaman.engine.lock.LockEntries;
import org.asaman.engine.lock.LockRun;
import org.asaman.engine.lock.PackagePinner;
import org.asaman.engine.lock.ProjectLock;
import org.asaman.engine.lock.TargetResult;
import org.asaman.engine.build.output.EarlierWheels;
import org.asaman.engine.build.output.OutputFolder;
import org.asaman.engine.build.output.ReducedWheels;
import org.asaman.engine.build.output.WheelOutput;
import org.asaman.engine.build.output.WheelWarnings;
import org.asaman.engine.build.output.YankedReleases;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.Systems;
import org.asaman.engine.build.project.ProjectBuild;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.build.project.SdistMaker;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.build.rebuild.Rebuilds;
import org.asaman.engine.build.rebuild.RecipeBuilds;
import org.asaman.engine.execution.remote.Cluster;
import org.asaman.engine.build.repair.RepairActions;
import org.asaman.engine.build.repair.RepairTools;
import org.asaman.engine.build.repair.Repairs;
import org.asaman.engine.service.request.Settings;
import org.asaman.engine.build.scheduler.BuildRun;
import org.asaman.engine.build.scheduler.Preparation;
import org.asaman.engine.build.scheduler.WheelHandler;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.HostFiles;
import org.asaman.engine.host.cache.Store;
import org.asaman.engine.toolchain.BuildHost;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Constructs the classes that carry out one plan. Each gets what it uses, and none gets this one.
final class Wiring {
  private final BuildHost host;
  private final BuildPlan plan;
  private final Optional<Cluster> server;
  private final Listener listener;
  private final Store store;
  private final TargetSystem system;
  private final Settings settings;
  private final Indexes indexes;
  private final Sources archives;
  private final IndexWheels offered;
  private final ActionRunner runner;
  private final BuildActions actions;
  private final BuildLogs logs;
  private final PackageCrates crates;
  private final Frontend frontend;
  private final PublishedWheels published;
  private final SourceTools sourceTools;
  private final BuildTools tools;
  private final PackageSources sources;
  private final WheelBuilder builder;
  private final SdistMaker sdists;

  Wiring(BuildHost host, BuildPlan plan, Optional<Cluster> server, Listener listener) {
    this(host, plan, Indexes.of(plan, host, listener), server, CachePolicy.USE, listener);
  }

  /// @param cachePolicy whether indexes are asked again for what was resolved before
  Wiring(
      BuildHost host,
      BuildPlan plan,
      Indexes indexes,
      Optional<Cluster> server,
      CachePolicy cachePolicy,
      Listener listener) {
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
        new Sources(store, indexes.sdists(), plan::prereleases, Version.parse(python.version()));
    offered = new IndexWheels(store, indexes.tools(), python);
    PinnedFiles listedSdists = new PinnedFiles(store, indexes.sdists(), listener);
    PinnedFiles listedTools =
        indexes.tools().equals(indexes.sdists())
            ? listedSdists
            : new PinnedFiles(store, indexes.tools(), listener);
    published = new PublishedWheels(archives, listedSdists, plan.python(), listener);

    Environments environments = new Environments(indexes.uv(), python);
    runner = new ActionRunner(system, server, archives, environments, listener);
    actions = new BuildActions(host, system, settings, plan.request().sandbox());
    logs =
        new BuildLogs(
            store,
            new Lazy<>(system::packageNames),
            settings.isolation(),
            new Lazy<>(plan::projectsOfInputs),
            system.method());
    crates = new PackageCrates(store, this::crates, plan.request().packages().synced(), listener);
    frontend =
        new Frontend(
            store,
            python.markers(),
            environments,
            new PinnedTools(store, python.markers(), plan.statedPythons()),
            crates,
            actions,
            runner,
            logs,
            listener);

    Resolver resolver =
        new Resolver(indexes.uv(), indexes.tools(), python, Clock.systemUTC(), cachePolicy);
    sourceTools =
        new SourceTools(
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
        new BuildTools(system, settings, archives, offered, listedTools, sourceTools, excludeNewer);
    GitDependency commits =
        new GitDependency(store, archives, host.environment(), offline, system, tools, frontend);
    sources =
        new PackageSources(
            archives,
            commits,
            system,
            listedSdists,
            listedTools,
            excludeNewer,
            cachePolicy,
            listener);
    RepairActions repairActions =
        new RepairActions(store, system, actions, runner, settings.timeout());
    Repairs repairs = new Repairs(system, repairTools(), environments, repairActions, listener);
    builder =
        new WheelBuilder(
            host,
            sources,
            tools,
            frontend,
            logs,
            new CanonicalForms(store, settings.epoch()),
            repairs,
            new RecordMaker(host, system, settings, actions.fixed(), runner::toolchains),
            system,
            settings.raw(),
            listener);
    sdists = new SdistMaker(store, system, settings, frontend, logs);
  }

  /// Closes the one cycle: a build needs tools, and a tool may need a build.
  private final class ToolBuilder implements SourceTools.Builder {
    @Override
    public BuiltWheel build(PackagePlan tool) throws InterruptedException {
      return builder.asTool(builder.build(tool));
    }

    @Override
    public BuiltWheel build(Path folder, InstallerConfig installer) throws InterruptedException {
      return builder.asTool(projects().asTool(folder, installer));
    }
  }

  private Crates crates(SourcePackage source) {
    return new Crates(
        store,
        () -> runner.here(source.pins()),
        plan.python().binary().toString(),
        plan.python().libraryPath(),
        system.cargoKey(source.pins()),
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

  ProjectBuild projects() {
    return new ProjectBuild(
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
    try (Preparation preparation = preparation(atOnce)) {
      return new BuildRun<>(preparation, settings, builder, handler, listener, all).run(atOnce);
    }
  }

  private Preparation preparation(int atOnce) {
    return new Preparation(tools, frontend, server.isEmpty() && settings.isolation() && atOnce > 1);
  }

  /// Pins and builds what a target asks for.
  TargetResult build(TargetPlan target, int jobs) throws InterruptedException {
    List<ProjectSdist> projects = List.of();
    WheelOutput output;
    switch (target.destination()) {
      case TargetPlan.ToVerifier verifier -> {
        return new TargetResult(
            Optional.empty(),
            run(projects, jobs, verifier.handler().apply(rebuilds(projects, CachePolicy.USE))));
      }
      case TargetPlan.ToOutput folder -> {
        projects = folder.projects();
        output = output(folder.earlier());
      }
      case TargetPlan.ToCache cache -> output = toCache(cache.existing());
      case TargetPlan.ToLoadTest test -> {
        return new TargetResult(
            Optional.empty(), toCache(test.existing()).tryShared(test.shared()));
      }
    }
    return target.lock().isPresent()
        ? lock(target.lock().get(), new PackagePinner.Builds(target.wheels(), output), jobs)
        : new TargetResult(
            Optional.empty(), output.finish(run(projects, jobs, output), plan.published(), jobs));
  }

  private WheelOutput toCache(Map<Release, Path> existing) {
    WheelOutput output =
        output(store.temporaryFolder("wheels"), new EarlierWheels(), /* locked= */ true);
    existing.forEach(
        (release, wheel) -> output.wheels().add(release, HostFiles.put(RealPath.of(wheel), store)));
    return output;
  }

  WheelOutput output(EarlierWheels earlier) {
    return output(settings.output(), earlier, plan.isLocked());
  }

  private WheelOutput output(Path folder, EarlierWheels earlier, boolean locked) {
    return new WheelOutput(
        store,
        new OutputFolder(folder, settings.layout(), store),
        settings.layout(),
        builder,
        new ReducedWheels(store, indexes.sdists(), system, listener),
        published,
        new WheelWarnings(indexes.sdists(), system.rules(), locked, listener),
        new YankedReleases(indexes.sdists(), listener),
        new LoadTest(
            store,
            system,
            new LoadAction(store, system, actions),
            runner,
            logs,
            plan.configs(),
            listener),
        new RunWheels(store, plan.python().markers()),
        earlier,
        new Lazy<>(() -> Set.copyOf(plan.python().tags())),
        listener);
  }

  Rebuilds rebuilds(List<ProjectSdist> projects, CachePolicy cachePolicy) {
    return new Rebuilds(
        store,
        system,
        actions,
        runner,
        builder,
        sdists,
        projects,
        new Lazy<>(() -> system.root().map(RootSystem::noClock).orElseGet(FakeTime::missing)),
        cachePolicy);
  }

  RecipeBuilds recipes(Systems systems) {
    return new RecipeBuilds(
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
        other -> new Wiring(host, other, server, listener).recipes(systems));
  }

  private TargetResult lock(LockPlan wanted, PackagePinner.Builds builds, int jobs)
      throws InterruptedException {
    if (!plan.projects().isEmpty()) {
      ProjectLock lock = new ProjectLock(system, projects(), frontend, entries(wanted), listener);
      return new TargetResult(Optional.of(lock.make(plan.projects().getFirst())), List.of());
    }
    try (Preparation preparation = preparation(jobs)) {
      PackagePinner pinner =
          new PackagePinner(builder, preparation, entries(wanted), wanted, listener);
      return new LockRun(wanted, pinner, published).run(builds, jobs);
    }
  }

  private LockEntries entries(LockPlan wanted) {
    return new LockEntries(
        wanted.file().path().toAbsolutePath().resolveSibling(""),
        archives,
        indexes.tools(),
        offered,
        sourceTools,
        system.toolPython());
  }

  BundleRun bundle() {
    return new BundleRun(plan, sources, tools, published, repairTools(), crates, listener);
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
