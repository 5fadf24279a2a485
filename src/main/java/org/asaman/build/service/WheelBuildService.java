package org.asaman.build.service;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.lock.bundle.OfflineBundle;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockDiff;
import org.asaman.build.lock.file.LockedSettingsTamperCheck;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.pinning.LockAndBuildResult;
import org.asaman.build.pinning.OwnToolProvider;
import org.asaman.build.plan.BuildLockCollector;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.LocalProjectBuildPlan;
import org.asaman.build.plan.LockfileUpdatePlan;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.plan.TargetSystemFactory;
import org.asaman.build.plan.VerificationPythonFinder;
import org.asaman.build.plan.WheelDownloadPlan;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputsFinder;
import org.asaman.build.plan.buildrecord.WheelRebuildRequest;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.build.request.OutputFolderLayout;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.build.source.crates.CrateUpdate;
import org.asaman.build.steps.check.WheelCheckStage;
import org.asaman.build.steps.loadtest.WheelLoadChecker;
import org.asaman.build.steps.output.BuildResult;
import org.asaman.build.steps.output.CrossPythonWheelCache;
import org.asaman.build.steps.output.LastBuildResultCache;
import org.asaman.build.steps.output.MissingRuntimeDependencyCheck;
import org.asaman.build.steps.output.ValidatingWheelWriter;
import org.asaman.build.steps.project.LocalProjectSdist;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder;
import org.asaman.build.steps.scheduler.BuildCompletionCallback;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;

/// The entry point of the build engine, which builds wheels from source.
///
/// Several threads may call one service concurrently. Interrupting a thread stops only the builds
/// that this thread requested.
public final class WheelBuildService implements AutoCloseable {
  private final SharedBuildResources resources;
  private final List<WheelCheckStage.Entry<?, ?>> wheelChecks;
  private final BuildServer.Connector serverConnector;
  private final AtomicBoolean cacheChecked = new AtomicBoolean();
  private final ComputeOnceMap<Path, OfflineBundle> bundles = new ComputeOnceMap<>();

  /// Opens the service, and creates the cache folder if it does not exist.
  ///
  /// @param wheelChecks the checks to run on each wheel, in order
  public WheelBuildService(
      Path cacheFolder,
      String program,
      Path uv,
      Map<String, String> environment,
      List<WheelCheckStage.Entry<?, ?>> wheelChecks,
      BuildServer.Connector serverConnector) {
    this.wheelChecks = wheelChecks;
    this.serverConnector = serverConnector;
    this.resources =
        new SharedBuildResources(program, uv, DiskCacheStore.open(cacheFolder), environment);
  }

  /// Returns the cache and the environment, for classes that build nothing.
  public SharedBuildResources resources() {
    return resources;
  }

  public DiskCacheStore store() {
    return resources.store();
  }

  public List<WheelCheckStage.Entry<?, ?>> wheelChecks() {
    return wheelChecks;
  }

  public String program() {
    return resources.program();
  }

  /// Returns the user's environment variables, to pass to subprocesses such as git.
  public Map<String, String> environment() {
    return resources.environment();
  }

  @Override
  public void close() {
    resources.store().close();
  }

  /// Fails early if the requested sandbox is unavailable on this machine. Calling this is optional,
  /// because the first build would throw the same error.
  public void requireSandbox(BuildRequest request) {
    resources.sandboxCheck().requireAvailable(request.sandbox(), request.rootfs().isPresent());
  }

  /// Builds the planned packages for one Python version and platform. If the plan asks to create or
  /// update the build lock, also pins the packages' build tools.
  public LockAndBuildResult build(SingleTargetBuildPlan target, BuildPlanner planner)
      throws InterruptedException {
    if (target.lock().isPresent()) {
      return build(target, List.of(), planner);
    }
    List<PackageBuildOutcome> outcomes = new ArrayList<>();
    List<BuildPlan> parts = planner.splitByPython(target.buildPlan());
    for (BuildPlan part : parts) {
      outcomes.addAll(build(target.withPlan(part), outcomes, planner).outcomes());
    }
    if (parts.size() > 1) {
      // Reports list the packages in the order of the requirements, whichever Python built them.
      List<Optional<ProjectName>> order =
          target.buildPlan().packages().stream()
              .map(plan -> plan.sdistRequest().project())
              .toList();
      outcomes.sort(
          Comparator.comparingInt(outcome ->
              order.contains(outcome.project()) ? order.indexOf(outcome.project()) : order.size()));
    }
    return LockAndBuildResult.withoutLock(outcomes);
  }

  /// Runs the builds of one Python.
  ///
  /// @param earlier what other Pythons have built for the same target. The load test may need it
  private LockAndBuildResult build(
      SingleTargetBuildPlan target, List<PackageBuildOutcome> earlier, BuildPlanner planner)
      throws InterruptedException {
    BuildPlan plan = target.lock().map(LockfileUpdatePlan::unlockedPlan).orElse(target.buildPlan());
    boolean mustBuildLocally =
        target.destination() instanceof SingleTargetBuildPlan.ToVerifier
            || (target.lock().isPresent() && !plan.projects().isEmpty());
    Optional<RemoteServerOptions.Server> server =
        mustBuildLocally ? Optional.empty() : selectServer(plan);
    if (server.isEmpty() && (target.lock().isEmpty() || !plan.isLocked())) {
      requireSandbox(plan.request());
    }
    int jobs =
        server
            .filter(RemoteServerOptions.Server::executes)
            .map(RemoteServerOptions.Server::jobs)
            .orElse(plan.request().settings().jobs());
    CachePolicy cachePolicy =
        target.lock().map(LockfileUpdatePlan::cachePolicy).orElse(CachePolicy.USE);
    try (RemoteBuildConnections connections = connect(server, planner)) {
      LockAndBuildResult result =
          newComponents(plan, planner, connections, cachePolicy)
              .build(target, PackageBuildOutcome.builtWheels(earlier), wheelChecks, jobs);
      if (result.lock().isPresent()) {
        PinnedBuildInputsFile file = target.lock().orElseThrow().file();
        new LockedSettingsTamperCheck(store(), file).markTrusted(result.lock().get());
      }
      return result;
    }
  }

  /// The resources needed to run the import test on existing wheels. Closing the session
  /// disconnects from remote build servers.
  public record ImportSession(WheelLoadChecker loadChecker, RemoteBuildConnections connections)
      implements AutoCloseable {
    @Override
    public void close() {
      connections.close();
    }
  }

  /// Opens a session for import tests with the Python of `plan`. The tests run where the plan's
  /// builds would run: in a local sandbox or on a remote server.
  public ImportSession openImportSession(BuildPlan plan, BuildPlanner planner)
      throws InterruptedException {
    Optional<RemoteServerOptions.Server> server = selectServer(plan);
    if (server.isEmpty()) {
      requireSandbox(plan.request());
    }
    RemoteBuildConnections connections = connect(server, planner);
    return new ImportSession(
        newComponents(plan, planner, connections, CachePolicy.USE).newLoadChecker(), connections);
  }

  private RemoteBuildConnections connect(
      Optional<RemoteServerOptions.Server> server, BuildPlanner planner)
      throws InterruptedException {
    return RemoteBuildConnections.open(
        serverConnector, server.stream().toList(), CachePolicy.USE, resources, planner.listener());
  }

  private BuildComponentFactory newComponents(
      BuildPlan plan,
      BuildPlanner planner,
      RemoteBuildConnections connections,
      CachePolicy cachePolicy) {
    return new BuildComponentFactory(
        resources,
        plan,
        planner.systemFactory().indexClients(plan),
        connections.firstClient(),
        cachePolicy,
        planner.listener());
  }

  /// Implements `asaman build`: builds the requested packages, and writes the wheels and their
  /// build records to the output folder.
  public BuildResult run(BuildRequest request, ProgressListener listener)
      throws InterruptedException {
    ProgressListener progress = ProgressListener.withoutRepeats(listener);
    return HermeticReleaseCheck.runOrRestart(
        request, progress, attempt -> run(newPlanner(attempt, progress), attempt));
  }

  private BuildResult run(BuildPlanner planner, BuildRequest request) throws InterruptedException {
    writeMissingLocks(planner, request);
    List<BuildPlan> draftPlans =
        planner.createDrafts(request).stream()
            .filter(plan -> hasWork(plan, "build", planner.listener()))
            .toList();
    List<InterpreterFilteredRequirements> inputs =
        draftPlans.stream().flatMap(plan -> plan.inputs().stream()).toList();
    Optional<LastBuildResultCache> lastBuildCache =
        draftPlans.size() == 1 && selectServer(draftPlans.getFirst()).isEmpty()
            ? LastBuildResultCache.of(
                draftPlans.getFirst(),
                () -> newLocalComponents(draftPlans.getFirst(), _ -> {}).environmentFingerprint(),
                resources,
                planner.listener())
            : Optional.empty();
    Optional<List<PackageBuildOutcome>> cachedOutcomes =
        lastBuildCache.flatMap(LastBuildResultCache::restore);
    if (cachedOutcomes.isPresent()) {
      PythonInterpreter python = draftPlans.getFirst().python();
      return new BuildResult(
          List.of(new BuildResult.InterpreterResult(python, cachedOutcomes.get())), inputs);
    }
    // Store all further notes and warnings. A later run that reuses this run's result prints them
    // again.
    ProgressListener listener =
        lastBuildCache.isPresent() ? lastBuildCache.get().runCache() : planner.listener();
    BuildPlanner cachingPlanner =
        new BuildPlanner(resources, planner.inputFiles(), planner.systemFactory(), listener);
    List<BuildPlan> plans = draftPlans.stream().map(cachingPlanner::completeDraft).toList();
    BuildResult result = new BuildResult(buildPlans(plans, cachingPlanner), inputs);
    if (!inputs.isEmpty()
        && result.outcomes().stream().noneMatch(PackageBuildOutcome.Failed.class::isInstance)) {
      result.interpreterResults().stream()
          .flatMap(pythonResult -> MissingRuntimeDependencyCheck.warning(pythonResult).stream())
          .forEach(listener::warn);
    }
    lastBuildCache.ifPresent(cache -> cache.save(result.outcomes()));
    return result;
  }

  private List<BuildResult.InterpreterResult> buildPlans(
      List<BuildPlan> plans, BuildPlanner planner) throws InterruptedException {
    ProgressListener listener = planner.listener();
    List<List<LocalProjectSdist>> sdists = new ArrayList<>();
    for (BuildPlan plan : plans) {
      // A project gets only one sdist in the output folder, however many Python versions there are.
      // So if the output includes sdists, build them with the first Python and reuse them for the
      // others.
      boolean reuseSdists =
          !sdists.isEmpty() && plan.request().settings().layout() != OutputFolderLayout.WHEELS;
      sdists.add(buildSdists(plan, reuseSdists ? sdists.getFirst() : List.of(), listener));
    }
    List<BuildResult.InterpreterResult> results = new ArrayList<>();
    CrossPythonWheelCache reusableWheels = new CrossPythonWheelCache();
    for (BuildPlan plan : plans) {
      if (plans.size() > 1) {
        listener.note("building for " + plan.pythonDisplayName());
      }
      SingleTargetBuildPlan target =
          new SingleTargetBuildPlan(
              plan,
              Optional.empty(),
              new SingleTargetBuildPlan.ToOutput(sdists.get(results.size()), reusableWheels));
      results.add(
          new BuildResult.InterpreterResult(
              plan.python(), build(target, newPlanner(planner.inputFiles(), listener)).outcomes()));
    }
    return results;
  }

  /// Builds an sdist for each local project in the plan. Never uses a remote build server.
  private List<LocalProjectSdist> buildSdists(
      BuildPlan plan, List<LocalProjectSdist> existingSdists, ProgressListener listener)
      throws InterruptedException {
    List<LocalProjectSdist> sdists = new ArrayList<>();
    for (LocalProjectBuildPlan project : plan.projects()) {
      BuildComponentFactory components = newLocalComponents(plan, listener);
      try {
        sdists.add(
            components
                .newProjectSdistBuilder()
                .buildOrReuse(project, existingSdists.stream().skip(sdists.size()).findFirst()));
      } catch (AsamanException e) {
        components.newReleaseCheck().restartIfToolsMayBeMissing(e.problem());
        throw e;
      }
    }
    return sdists;
  }

  /// Builds each wheel and then rebuilds it to test reproducibility, for `asaman stress` and
  /// `asaman build --check`. Returns one result per package.
  ///
  /// @param writeOutput whether to also write the wheels to the output folder
  /// @param callbackFactory creates the callback that rebuilds a wheel and compares the builds
  public <T> List<T> rebuild(
      BuildRequest request,
      boolean writeOutput,
      CachePolicy cachePolicy,
      BiFunction<VariedConditionsWheelRebuilder, List<BuildServer>, BuildCompletionCallback<T>>
          callbackFactory,
      ProgressListener progress)
      throws InterruptedException {
    ProgressListener listener = ProgressListener.withoutRepeats(progress);
    return HermeticReleaseCheck.runOrRestart(
        request,
        listener,
        attempt -> buildAndRebuild(attempt, writeOutput, cachePolicy, callbackFactory, listener));
  }

  private <T> List<T> buildAndRebuild(
      BuildRequest request,
      boolean writeOutput,
      CachePolicy cachePolicy,
      BiFunction<VariedConditionsWheelRebuilder, List<BuildServer>, BuildCompletionCallback<T>>
          callbackFactory,
      ProgressListener listener)
      throws InterruptedException {
    BuildPlanner planner = newPlanner(request, listener);
    if (writeOutput) {
      writeMissingLocks(planner, request);
    }
    BuildPlan plan = requireSinglePlan(planner, request);
    if (!hasWork(plan, "verify", listener)) {
      return List.of();
    }
    throwUsageIf(
        writeOutput && selectServer(plan).isPresent(),
        "`--check` cannot be combined with a build server",
        Hint.of("remove `--check`, or compare builds with `asaman stress --remote`"));
    List<RemoteServerOptions.Server> servers =
        writeOutput ? List.of() : request.servers().selectRebuildServers(request, plan.system());
    if (servers.size() < 2) {
      requireSandbox(request);
    }
    try (RemoteBuildConnections connections =
        RemoteBuildConnections.open(
            serverConnector, servers, CachePolicy.REFRESH, resources, listener)) {
      for (WheelDownloadPlan wheel : plan.publishedWheels()) {
        listener.note(wheel.subject() + " is not built or checked, because `only-binary` lists it");
      }
      List<T> results = new ArrayList<>();
      for (BuildPlan part : planner.splitByPython(plan)) {
        List<LocalProjectSdist> sdists = buildSdists(part, List.of(), listener);
        BuildComponentFactory components =
            new BuildComponentFactory(
                resources,
                part,
                connections.firstClient().filter(_ -> servers.size() > 1),
                listener);
        BuildCompletionCallback<T> callback =
            callbackFactory.apply(
                components.newReproducibilityTestRebuilder(sdists, cachePolicy),
                connections.clients());
        results.addAll(
            writeOutput
                ? buildAndWrite(part, components, sdists, callback)
                : components.buildAll(sdists, request.settings().jobs(), callback));
      }
      return List.copyOf(results);
    }
  }

  /// Passes each wheel to `callback`, and also writes it to the output folder.
  private <T> List<T> buildAndWrite(
      BuildPlan plan,
      BuildComponentFactory components,
      List<LocalProjectSdist> sdists,
      BuildCompletionCallback<T> callback)
      throws InterruptedException {
    int jobs = plan.request().settings().jobs();
    ValidatingWheelWriter wheelWriter =
        components.newWheelWriter(wheelChecks, new CrossPythonWheelCache());
    List<ValidatingWheelWriter.PendingOutcome> pendingWheels = new CopyOnWriteArrayList<>();
    List<T> results =
        new ArrayList<>(
            components.buildAll(sdists, jobs, wheelWriter.andThen(callback, pendingWheels)));
    for (PackageBuildOutcome outcome :
        wheelWriter.finish(pendingWheels, plan.publishedWheels(), jobs)) {
      if (outcome instanceof PackageBuildOutcome.Failed failure) {
        results.add(callback.onFailure(failure));
      }
    }
    return results;
  }

  /// Rebuilds existing wheels from the inputs listed in their `*.build.json` files. All wheels in
  /// the batch must have the same build options and toolchain.
  ///
  /// The returned list starts with one result per wheel, in order. After those comes one result for
  /// each build requirement that could not be built from source.
  public <T> List<T> rebuild(
      List<WheelRebuildRequest> batch,
      Function<VariedConditionsWheelRebuilder, BuildCompletionCallback<T>> callbackFactory,
      ProgressListener listener)
      throws InterruptedException {
    BuildRequest request = batch.getFirst().request();
    requireSandbox(request);
    ExpectedBuildInputs expectedInputs = batch.getFirst().expected();
    BuildPlan plan =
        newPlanner(request, listener)
            .planRebuild(
                request,
                batch.getFirst().inputs(),
                batch.stream().map(WheelRebuildRequest::plan).toList(),
                expectedInputs
                    .lockedPins()
                    .filter(_ -> expectedInputs.isLocalProjectWithLock())
                    .map(PinnedVersionsOrigin.Locked::lock));
    BuildComponentFactory components = newLocalComponents(plan, listener);
    return components.buildAll(
        buildSdists(plan, List.of(), listener),
        request.settings().jobs(),
        callbackFactory.apply(
            components.newReproducibilityTestRebuilder(List.of(), CachePolicy.USE)));
  }

  /// The result of `asaman lock`: the new build lock, and how it differs from the previous one.
  public record LockResult(MultiTargetBuildLock lock, BuildLockDiff changes, boolean fileChanged) {}

  /// Implements `asaman lock`: pins the build tools of a requirements file or a project, and writes
  /// the build lock.
  ///
  /// @param beforeWrite receives the old and the new lock, before the new one replaces the old one
  public LockResult lock(
      BuildRequest request,
      LockUpdateOptions updateOptions,
      BiConsumer<MultiTargetBuildLock, MultiTargetBuildLock> beforeWrite,
      ProgressListener progress)
      throws InterruptedException {
    return lock(
        newPlanner(request, ProgressListener.withoutRepeats(progress)),
        request,
        updateOptions,
        beforeWrite);
  }

  private LockResult lock(
      BuildPlanner planner,
      BuildRequest request,
      LockUpdateOptions updateOptions,
      BiConsumer<MultiTargetBuildLock, MultiTargetBuildLock> beforeWrite)
      throws InterruptedException {
    ParsedProjectFileCache.LazyLock previousLock = planner.inputFiles().locks(request).getFirst();
    BuildLockCollector locks = new BuildLockCollector(previousLock.tryRead(), updateOptions);
    for (LockfileUpdatePlan plan : planner.planLock(request, updateOptions)) {
      BuildLockCollector.Step step = locks.next(plan, Map.of());
      LockAndBuildResult result =
          build(SingleTargetBuildPlan.forLock(step.plan(), _ -> false, Map.of()), planner);
      PackageBuildOutcome.throwIfAnyFailed(result.outcomes());
      locks.finish(step, result.lock());
    }
    MultiTargetBuildLock lock = locks.result().orElseThrow();
    planner.warnAboutUnusedNames(request, updateOptions, lock);
    previousLock.tryRead().ifPresent(oldLock -> beforeWrite.accept(oldLock, lock));
    return new LockResult(
        lock,
        BuildLockDiff.between(previousLock.tryRead(), lock, updateOptions.bundledLibraries()),
        planner.inputFiles().writeLock(lock, request.packages(), previousLock.file().path()));
  }

  /// Implements `asaman bundle`: downloads all build inputs of a locked requirements file into one
  /// archive.
  ///
  /// @return the digests of the files in the archive, by name
  public SortedMap<String, Digest> bundle(
      BuildRequest request, Path output, ProgressListener progress) throws InterruptedException {
    ProgressListener listener = ProgressListener.withoutRepeats(progress);
    BuildPlanner planner = newPlanner(request, listener);
    BuildPlan plan = requireSinglePlan(planner, request);
    List<Release> releases =
        plan.packages().stream()
            .flatMap(packagePlan -> packagePlan.lockedPins().stream())
            .map(pins -> pins.entry().release())
            .toList();
    if (releases.isEmpty()) {
      throw AsamanException.badFile(
          request.requirements().getFirst(),
          Message.of("there is nothing to bundle")
              .withCause("no requirement is built from source for this Python and platform")
              .withHints(Hint.of("check the environment markers and `only-binary`")));
    }
    ParsedProjectFileCache.LazyLock lockFile = planner.inputFiles().locks(request).getFirst();
    BuildLock lock = lockFile.bestMatch(plan.python()).orElseThrow().restrictTo(releases);
    SortedMap<String, Digest> files = fetchInputs(plan, lock, lockFile.file(), planner);
    OfflineBundle.write(
        output,
        new MultiTargetBuildLock(List.of(lock)),
        files,
        request.settings().epoch(),
        resources.store());
    return files;
  }

  /// Downloads all inputs of one target into the cache. Returns their digests by their path in a
  /// bundle.
  ///
  /// @param lock the target's lock, with no other requested package than those of the plan
  public SortedMap<String, Digest> fetchInputs(
      BuildPlan plan, BuildLock lock, PinnedBuildInputsFile lockFile, BuildPlanner planner)
      throws InterruptedException {
    SortedMap<String, Digest> files = new ConcurrentSkipListMap<>();
    for (BuildPlan part : planner.splitByPython(plan)) {
      newLocalComponents(part, planner.listener())
          .newBundleDownloader(files)
          .fetchAll(lock, lockFile);
    }
    return files;
  }

  /// Has Cargo update the named Rust crates of a plan's only package, for `--upgrade NAME`. It
  /// builds nothing.
  public CrateUpdate updateCrates(BuildPlan plan, Set<ProjectName> names, BuildPlanner planner)
      throws InterruptedException {
    requireSandbox(plan.request());
    return newLocalComponents(plan, planner.listener())
        .updateCrates(plan.packages().getFirst(), names);
  }

  /// Returns the provider of the build tools of the user's own projects, for the Python of `plan`.
  ///
  /// @param date the `--exclude-newer` date for building a tool that has no wheel
  public OwnToolProvider ownTools(
      BuildPlan plan,
      Path lockFile,
      Optional<Instant> date,
      CachePolicy cachePolicy,
      BuildPlanner planner) {
    BuildSettings settings =
        date.map(time -> new ExcludeNewerCutoff(time, ExcludeNewerCutoff.Reason.INSTALLER))
            .map(plan.request()::withDefaultCutoff)
            .orElse(plan.request())
            .settings();
    // These steps build no wheel of the sync, so they must not show up among its builds.
    ProgressListener messages =
        event -> {
          if (event instanceof ProgressEvent.Warning
              || event instanceof ProgressEvent.SkippedOffline
              || event instanceof ProgressEvent.UncacheableRun) {
            planner.listener().onEvent(event);
          }
        };
    return new BuildComponentFactory(
            resources,
            plan.withSettings(
                settings.forRebuild(
                    settings.output(),
                    settings.epoch(),
                    BuildDepsInstallMode.BINARY,
                    WheelRepairSettings.NONE)),
            planner.systemFactory().indexClients(plan),
            Optional.empty(),
            cachePolicy,
            messages)
        .newOwnToolProvider(lockFile);
  }

  /// Copies the files of the request's `--bundle` into the cache, once. Returns empty without one.
  public Optional<OfflineBundle> importBundle(BuildRequest request) {
    return request
        .bundle()
        .map(file -> bundles.get(file, () -> OfflineBundle.importIntoCache(file, store())));
  }

  /// Returns the client for the indexes in which this request looks up sdists.
  public PackageIndexClient sdistIndex(BuildRequest request, ProgressListener listener) {
    BuildPlan plan =
        newPlanner(request, listener).planWithoutPackages(requireSinglePython(request));
    return PackageIndexClients.of(plan, resources, listener).sdistIndex();
  }

  /// The resources needed to rebuild published wheels. Closing the session disconnects from remote
  /// build servers.
  ///
  /// @param inputs the requirements of each dependency file, filtered for the default Python
  ///   interpreter
  /// @param rebuilders one rebuilder per Python interpreter, starting with the default interpreter
  public record RebuildSession(
      List<InterpreterFilteredRequirements> inputs,
      List<PublishedWheelRebuilder> rebuilders,
      PackageIndexClient index,
      RemoteBuildConnections connections)
      implements AutoCloseable {
    /// Returns the default interpreter. If a package publishes several wheels, asaman verifies the
    /// one that fits this interpreter.
    public PythonInterpreter python() {
      return rebuilders.getFirst().interpreter();
    }

    /// Returns the settings of the first dependency file.
    public ProjectConfig config() {
      return inputs.isEmpty() ? ProjectConfig.NONE : inputs.getFirst().config();
    }

    @Override
    public void close() {
      connections.close();
    }
  }

  /// Opens a session for rebuilding published wheels. By default, the session builds on this
  /// machine and may use any installed Python. The request can name a build server or specific
  /// Pythons instead.
  public RebuildSession openRebuildSession(
      BuildRequest request,
      GroupAndExtraSelection selection,
      VerificationPythonFinder.Scope pythonScope,
      ProgressListener listener)
      throws InterruptedException {
    warnAboutUnsafeSetup(request, listener);
    BuildPlanner planner =
        new BuildPlanner(resources, selection, ProgressListener.withoutRepeats(listener));
    return openRebuildSession(
        planner, planner.planVerification(request, Optional.empty(), pythonScope));
  }

  /// Prepares to rebuild published wheels.
  ///
  /// @param input the parsed lock or requirements file that says which package indexes to use
  public RebuildSession openRebuildSession(
      BuildRequest request,
      InterpreterFilteredRequirements input,
      VerificationPythonFinder.Scope pythonScope,
      ProgressListener listener)
      throws InterruptedException {
    BuildPlanner planner = newPlanner(request, ProgressListener.withoutRepeats(listener));
    return openRebuildSession(
        planner, planner.planVerification(request, Optional.of(input), pythonScope));
  }

  private RebuildSession openRebuildSession(BuildPlanner planner, List<BuildPlan> plans)
      throws InterruptedException {
    BuildPlan firstPlan = plans.getFirst();
    BuildRequest request = firstPlan.request();
    ProgressListener listener = planner.listener();
    boolean isLocal = request.servers().equals(RemoteServerOptions.NONE);
    RemoteBuildConnections connections =
        connect(isLocal ? Optional.empty() : selectServer(firstPlan), planner);
    return new RebuildSession(
        firstPlan.inputs(),
        plans.stream()
            .map(plan ->
                new BuildComponentFactory(resources, plan, connections.firstClient(), listener)
                    .newPublishedWheelRebuilder(planner.systemFactory()))
            .toList(),
        PackageIndexClients.of(firstPlan, resources, listener).sdistIndex(),
        connections);
  }

  /// Warns if other users can replace the cache folder, or if builds run without a sandbox.
  private void warnAboutUnsafeSetup(BuildRequest request, ProgressListener listener) {
    // Skip the cache permission warning in CI, where no other users share the machine.
    if (!cacheChecked.getAndSet(true) && !resources.environment().containsKey("CI")) {
      store()
          .unsafeAncestor()
          .ifPresent(folder ->
              listener.warn(
                  Message.of("other users of this machine could replace asaman's cache")
                      .withCause("they can rename directories in " + folder)
                      .withHints(Hint.of("if you do not trust them, pass another `--cache-dir`"))));
    }
    BuildPlanner.warnIfUnsandboxed(request, listener);
  }

  public BuildPlanner newPlanner(BuildRequest request, ProgressListener listener) {
    warnAboutUnsafeSetup(request, listener);
    return new BuildPlanner(resources, request.packages().selection(), listener);
  }

  /// Creates a planner that reuses already parsed input files.
  public BuildPlanner newPlanner(ParsedProjectFileCache files, ProgressListener listener) {
    return new BuildPlanner(
        resources, files, new TargetSystemFactory(resources, listener), listener);
  }

  private BuildComponentFactory newLocalComponents(BuildPlan plan, ProgressListener listener) {
    return new BuildComponentFactory(resources, plan, Optional.empty(), listener);
  }

  private static Optional<RemoteServerOptions.Server> selectServer(BuildPlan plan) {
    return plan.request().servers().selectServer(plan.request(), plan.system(), plan.configs());
  }

  private static boolean hasWork(BuildPlan plan, String verb, ProgressListener listener) {
    if (plan.isEmpty()) {
      listener.note(
          "nothing to " + verb + ": no requirement applies to " + plan.python().binary(),
          Hint.of("if you expected some, check their environment markers and `--python`"));
    }
    return !plan.isEmpty();
  }

  private static BuildPlan requireSinglePlan(BuildPlanner planner, BuildRequest request) {
    List<BuildPlan> plans = planner.planBuild(requireSinglePython(request));
    PythonBuildTarget firstTarget = plans.getFirst().python().target();
    boolean hasOnePlatform =
        plans.stream()
            .allMatch(plan -> plan.python().target().platform() == firstTarget.platform());
    String options =
        "--python "
            + firstTarget.python()
            + (hasOnePlatform ? "" : " --platform " + firstTarget.platform());
    throwUsageIf(
        plans.size() > 1,
        "several Pythons or platforms are locked, but this command supports only one",
        Hint.of("choose one, for example with `" + options + "`"));
    return plans.getFirst();
  }

  private static BuildRequest requireSinglePython(BuildRequest request) {
    throwUsageIf(
        request.pythons().size() > 1,
        "this command accepts only one `--python`",
        Hint.of("run the command once for each Python"));
    return request;
  }

  private void writeMissingLocks(BuildPlanner planner, BuildRequest request)
      throws InterruptedException {
    ProgressListener listener = planner.listener();
    for (var lock : planner.findMissingLocks(request).entrySet()) {
      try {
        LockResult _ = lock(planner, lock.getValue(), LockUpdateOptions.DEFAULT, (_, _) -> {});
      } catch (AsamanException e) {
        if (!isPackageFailure(e.problem())) {
          throw e;
        }
        // Locking failed for some packages, so the build lock file was not written. Continue
        // anyway: the build will report the broken packages and build all the others.
        listener.warn(
            Message.of("did not write the build lock " + lock.getKey())
                .withCause("the build dependencies of a package could not be locked")
                .withDetail("to see which package and why, run `asaman lock` on the same input")
                .withHints(
                    Hint.of("fix that package and retry, so that others get the same wheels")));
        continue;
      }
      listener.note(
          "wrote " + lock.getKey() + ", which locks the build dependencies",
          Hint.of("commit it, so that others get the same wheels"));
    }
  }

  private static boolean isPackageFailure(Problem problem) {
    return problem instanceof Problem.AtLine
        || (problem instanceof Problem.Multiple group
            && group.problems().stream().allMatch(WheelBuildService::isPackageFailure));
  }

  /// Creates a finder that looks up a wheel's expected build inputs in the user's build lock files.
  /// `asaman verify` checks that the wheel was built with those inputs.
  public ExpectedBuildInputsFinder newExpectedInputsFinder(
      BuildRequest request, ProgressListener listener) {
    BuildRequest withoutInputs = request.withRequirementsAndSettings(List.of(), request.settings());
    List<PythonInterpreter> pythons =
        new TargetSystemFactory(resources, listener)
            .findVerificationPythons(withoutInputs, VerificationPythonFinder.Scope.ALL);
    return new ExpectedBuildInputsFinder(request, pythons, resources.environment());
  }

  public List<PythonInterpreter> installedPythons() {
    return new TargetSystemFactory(resources, _ -> {}).findInstalledPythons();
  }
}
