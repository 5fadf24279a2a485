package org.asaman.engine.service;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.asaman.engine.lock.bundle.OfflineBundle;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.lock.TargetBuildResult;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockDiff;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.lock.file.LockedSettingsCheck;
import org.asaman.engine.build.output.BuildResult;
import org.asaman.engine.build.output.ReusableWheels;
import org.asaman.engine.build.output.MissingDependencyCheck;
import org.asaman.engine.build.output.LastBuildCache;
import org.asaman.engine.build.output.LastRunCache;
import org.asaman.engine.build.output.WheelOutputHandler;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.IndexClients;
import org.asaman.engine.plan.InputFileCache;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.plan.ProjectPlan;
import org.asaman.engine.plan.PublishedWheelPlan;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.plan.TargetSystemFactory;
import org.asaman.engine.plan.VerificationInterpreters;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.build.rebuild.VariantRebuilder;
import org.asaman.engine.build.rebuild.RecipeRebuilder;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.engine.plan.buildrecord.RecordedWheelRebuild;
import org.asaman.engine.plan.buildrecord.UserLockFinder;
import org.asaman.engine.execution.remote.RemoteCluster;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.LockUpdateOptions;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.engine.build.scheduler.WheelHandler;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.applock.DependencySelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileSnapshot;

/// The engine's entry point. It builds wheels from source.
///
/// Several runs may use a service at the same time. An interrupted run stops its builds.
public final class BuildService implements AutoCloseable {
  private final BuildContext host;
  private final AtomicBoolean cacheChecked = new AtomicBoolean();

  /// @param store the cache folder, which is created if it is missing
  public BuildService(Path store, String program, Path uv, Map<String, String> environment) {
    this.host = new BuildContext(program, uv, CacheStore.open(store), environment);
  }

  /// The cache.
  public CacheStore store() {
    return host.store();
  }

  /// Opens the "nothing changed" shortcut for a request.
  public LastRunCache memory(List<?> request, ProgressListener listener) {
    return new LastRunCache(host, request, listener);
  }

  public String program() {
    return host.program();
  }

  /// The user's environment variables, for programs such as git.
  public Map<String, String> environment() {
    return host.environment();
  }

  @Override
  public void close() {
    host.store().close();
  }

  /// Fails if this machine cannot make the sandbox that the request needs.
  ///
  /// A run that may need no build skips this check, and gets the same error at its first build.
  public void requireSandbox(BuildRequest request) {
    host.sandboxCheck().require(request.sandbox(), request.root().isPresent());
  }

  /// Pins and builds the planned packages of one target. `sync`, `lock`, `build` and `verify
  /// wheels` all come here.
  public TargetBuildResult build(TargetPlan target, BuildPlanner planner) throws InterruptedException {
    ProgressListener listener = planner.listener();
    BuildPlan plan = target.lock().map(LockPlan::unlocked).orElse(target.wheels());
    boolean local =
        target.destination() instanceof TargetPlan.ToVerifier
            || (target.lock().isPresent() && !plan.projects().isEmpty());
    Optional<RemoteServerOptions.Server> server = local ? Optional.empty() : server(plan);
    if (server.isEmpty() && (target.lock().isEmpty() || !plan.isLocked())) {
      requireSandbox(plan.request());
    }
    int jobs =
        server
            .filter(RemoteServerOptions.Server::executes)
            .map(RemoteServerOptions.Server::jobs)
            .orElse(plan.request().settings().jobs());
    CachePolicy cachePolicy = target.lock().map(LockPlan::cachePolicy).orElse(CachePolicy.USE);
    try (RemoteConnections servers =
        RemoteConnections.open(server.stream().toList(), CachePolicy.USE, host, listener)) {
      TargetBuildResult result =
          new BuildComponentFactory(
                  host, plan, planner.systems().indexes(plan), servers.one(), cachePolicy, listener)
              .build(target, jobs);
      result
          .lock()
          .ifPresent(lock ->
              new LockedSettingsCheck(store(), target.lock().orElseThrow().file()).remember(lock));
      return result;
    }
  }

  /// `asaman build`: builds all that is requested, and writes the wheels and their records to the
  /// output folder.
  public BuildResult run(BuildRequest request, ProgressListener listener) throws InterruptedException {
    return FileSnapshot.runWithChildThreads(() -> run(planner(request, once(listener)), request));
  }

  private BuildResult run(BuildPlanner planner, BuildRequest request) throws InterruptedException {
    writeMissingLocks(planner, request);
    List<BuildPlan> drafts =
        planner.drafts(request).stream()
            .filter(plan -> hasWork(plan, "build", planner.listener()))
            .toList();
    List<RequirementsInput> inputs =
        drafts.stream().flatMap(plan -> plan.inputs().stream()).toList();
    Optional<LastBuildCache> memory =
        drafts.size() == 1 && server(drafts.getFirst()).isEmpty()
            ? LastBuildCache.of(
                drafts.getFirst(),
                () -> here(drafts.getFirst(), _ -> {}).conditions(),
                host,
                planner.listener())
            : Optional.empty();
    Optional<List<PackageOutcome>> known = memory.flatMap(LastBuildCache::find);
    if (known.isPresent()) {
      return new BuildResult(
          List.of(new BuildResult.Python(drafts.getFirst().python(), known.get())), inputs);
    }
    // The memory records the messages from here on, to repeat them.
    ProgressListener listener = memory.<ProgressListener>map(LastBuildCache::memory).orElse(planner.listener());
    BuildPlanner recording = new BuildPlanner(host, planner.files(), planner.systems(), listener);
    BuildResult result =
        new BuildResult(
            buildEach(drafts.stream().map(recording::complete).toList(), recording), inputs);
    if (!inputs.isEmpty()
        && result.outcomes().stream().noneMatch(PackageOutcome.Failed.class::isInstance)) {
      result.pythons().stream().flatMap(MissingDependencyCheck::of).forEach(listener::warn);
    }
    memory.ifPresent(wheels -> wheels.keep(result.outcomes()));
    return result;
  }

  private List<BuildResult.Python> buildEach(List<BuildPlan> plans, BuildPlanner planner)
      throws InterruptedException {
    ProgressListener listener = planner.listener();
    List<List<ProjectSdist>> sdists = new ArrayList<>();
    for (BuildPlan plan : plans) {
      // The output folder holds one sdist of a project, so all its wheels must come from that one.
      boolean shared =
          !sdists.isEmpty() && plan.request().settings().layout() != OutputLayout.WHEELS;
      sdists.add(sdists(plan, shared ? sdists.getFirst() : List.of(), listener));
    }
    List<BuildResult.Python> results = new ArrayList<>();
    ReusableWheels earlier = new ReusableWheels();
    for (BuildPlan plan : plans) {
      if (plans.size() > 1) {
        listener.note("for " + plan.shown() + ":");
      }
      TargetPlan target =
          new TargetPlan(
              plan, Optional.empty(), new TargetPlan.ToOutput(sdists.get(results.size()), earlier));
      results.add(
          new BuildResult.Python(
              plan.python(), build(target, planner(planner.files(), listener)).outcomes()));
    }
    return results;
  }

  /// Makes the sdists of a plan's projects, always on this machine.
  private List<ProjectSdist> sdists(BuildPlan plan, List<ProjectSdist> earlier, ProgressListener listener)
      throws InterruptedException {
    List<ProjectSdist> made = new ArrayList<>();
    for (ProjectPlan project : plan.projects()) {
      made.add(
          here(plan, listener)
              .projects()
              .sdist(project, earlier.stream().skip(made.size()).findFirst()));
    }
    return made;
  }

  /// `asaman stress` and `build --check`: builds each wheel, and gives it to a handler that
  /// rebuilds it.
  ///
  /// @param toOutput whether the wheels are also written to the output folder
  /// @param newHandler creates the handler, which gets the servers to rebuild on
  /// @return the handler's result for each package
  public <T> List<T> rebuild(
      BuildRequest request,
      boolean toOutput,
      CachePolicy cachePolicy,
      BiFunction<VariantRebuilder, List<RemoteCluster>, WheelHandler<T>> newHandler,
      ProgressListener progress)
      throws InterruptedException {
    ProgressListener listener = once(progress);
    BuildPlanner planner = planner(request, listener);
    if (toOutput) {
      writeMissingLocks(planner, request);
    }
    BuildPlan plan = onePlan(planner, request);
    if (!hasWork(plan, "verify", listener)) {
      return List.of();
    }
    refuseIf(
        toOutput && server(plan).isPresent(),
        "--check cannot be combined with a build server",
        "leave it out, or run asaman stress --remote");
    List<RemoteServerOptions.Server> machines =
        toOutput ? List.of() : request.servers().machines(request, plan.system());
    if (machines.size() < 2) {
      requireSandbox(request);
    }
    try (RemoteConnections servers = RemoteConnections.open(machines, CachePolicy.REFRESH, host, listener)) {
      List<ProjectSdist> sdists = sdists(plan, List.of(), listener);
      for (PublishedWheelPlan wheel : plan.published()) {
        listener.note(wheel.subject() + " is not built, because of only-binary");
      }
      BuildComponentFactory wiring =
          new BuildComponentFactory(host, plan, servers.one().filter(_ -> machines.size() > 1), listener);
      WheelHandler<T> handler =
          newHandler.apply(wiring.rebuilds(sdists, cachePolicy), servers.all());
      int jobs = request.settings().jobs();
      if (!toOutput) {
        return wiring.run(sdists, jobs, handler);
      }
      WheelOutputHandler output = wiring.output(new ReusableWheels());
      List<WheelOutputHandler.Pending> pending = new CopyOnWriteArrayList<>();
      List<T> results = new ArrayList<>(wiring.run(sdists, jobs, output.before(handler, pending)));
      for (PackageOutcome outcome : output.finish(pending, plan.published(), jobs)) {
        if (outcome instanceof PackageOutcome.Failed failed) {
          results.add(handler.failed(failed));
        }
      }
      return results;
    }
  }

  /// Rebuilds the wheels of one [RecordedWheelRebuild.Batch]. Their results come first, in their order.
  public <T> List<T> rebuild(
      List<RecordedWheelRebuild> batch, Function<VariantRebuilder, WheelHandler<T>> newHandler, ProgressListener listener)
      throws InterruptedException {
    BuildRequest request = batch.getFirst().request();
    requireSandbox(request);
    ExpectedBuildInputs first = batch.getFirst().expected();
    BuildPlan plan =
        planner(request, listener)
            .toRebuild(
                request,
                batch.getFirst().inputs(),
                batch.stream().map(RecordedWheelRebuild::plan).toList(),
                first.locked().filter(_ -> first.isOfProject()).map(PinSource.Locked::lock));
    BuildComponentFactory wiring = here(plan, listener);
    return wiring.run(
        sdists(plan, List.of(), listener),
        request.settings().jobs(),
        newHandler.apply(wiring.rebuilds(List.of(), CachePolicy.USE)));
  }

  /// A lock that was just made.
  ///
  /// @param written whether its file changed
  public record Locked(MultiTargetLock lock, BuildLockDiff changes, boolean written) {}

  /// `asaman lock`: pins the build tools of a requirements file or a project, and writes the lock.
  public Locked lock(BuildRequest request, LockUpdateOptions choice, ProgressListener progress)
      throws InterruptedException {
    return lock(planner(request, once(progress)), request, choice);
  }

  private Locked lock(BuildPlanner planner, BuildRequest request, LockUpdateOptions choice)
      throws InterruptedException {
    InputFileCache.Lock before = planner.files().locks(request).getFirst();
    List<BuildLock> targets = new ArrayList<>();
    for (LockPlan plan : planner.toLock(request, choice)) {
      targets.add(build(TargetPlan.toLock(plan, _ -> false, Map.of()), planner).lockOrThrow());
    }
    MultiTargetLock lock = new MultiTargetLock(targets);
    planner.warnOfUnusedNames(request, choice, lock);
    return new Locked(
        lock,
        BuildLockDiff.between(before.readable(), lock, choice.bundled()),
        planner.files().write(lock, request.packages(), before.file().path()));
  }

  /// `asaman bundle`: downloads every input of a locked requirements file into one archive.
  ///
  /// @return the archive's files, by name
  public SortedMap<String, Digest> bundle(BuildRequest request, Path output, ProgressListener progress)
      throws InterruptedException {
    ProgressListener listener = once(progress);
    BuildPlan plan = onePlan(planner(request, listener), request);
    List<PinSource.Locked> entries =
        plan.packages().stream().flatMap(one -> one.locked().stream()).toList();
    List<Release> wanted = entries.stream().map(one -> one.entry().release()).toList();
    BuildLock lock =
        entries.stream()
            .findFirst()
            .map(first -> first.lock().only(wanted))
            .orElseThrow(() ->
                AsamanException.badFile(
                    request.requirements().getFirst(),
                    "has no line that applies here and is built from source",
                    ""));
    SortedMap<String, Digest> files = here(plan, listener).bundle().run(lock);
    OfflineBundle.write(output, lock, files, request.settings().epoch(), host.store());
    return files;
  }

  /// Where a run looks for sdists.
  public IndexClient index(BuildRequest request, ProgressListener listener) {
    return IndexClients.of(
            planner(request, listener).withoutPackages(onePython(request)), host, listener)
        .sdists();
  }

  /// The builders and the index that rebuild published wheels.
  ///
  /// @param inputs the requirements files, as far as they apply to the first interpreter
  /// @param builds one for each interpreter, starting with the default
  public record HostedBuilds(
      List<RequirementsInput> inputs,
      List<RecipeRebuilder> builds,
      IndexClient index,
      RemoteConnections servers)
      implements AutoCloseable {
    /// The interpreter that the wheels are for.
    public Interpreter python() {
      return builds.getFirst().interpreter();
    }

    @Override
    public void close() {
      servers.close();
    }
  }

  /// Prepares to rebuild published wheels with the requested interpreters, or else with all that
  /// this machine has. A build server is used only if the caller names one.
  public HostedBuilds hosted(
      BuildRequest request, DependencySelection selection, VerificationInterpreters.Scope pythonScope, ProgressListener listener)
      throws InterruptedException {
    begin(request, listener);
    BuildPlanner planner = new BuildPlanner(host, selection, once(listener));
    return hosted(planner, planner.toVerify(request, pythonScope));
  }

  /// Prepares to rebuild published wheels with the indexes of an input that is already read.
  public HostedBuilds hosted(
      BuildRequest request,
      RequirementsInput input,
      VerificationInterpreters.Scope pythonScope,
      ProgressListener listener)
      throws InterruptedException {
    BuildPlanner planner = planner(request, once(listener));
    return hosted(planner, planner.toVerify(request, input, pythonScope));
  }

  private HostedBuilds hosted(BuildPlanner planner, List<BuildPlan> plans) throws InterruptedException {
    BuildPlan first = plans.getFirst();
    BuildRequest request = first.request();
    ProgressListener listener = planner.listener();
    RemoteConnections servers =
        RemoteConnections.open(
            request.servers().equals(RemoteServerOptions.NONE)
                ? List.of()
                : server(first).stream().toList(),
            CachePolicy.USE,
            host,
            listener);
    return new HostedBuilds(
        first.inputs(),
        plans.stream()
            .map(plan -> new BuildComponentFactory(host, plan, servers.one(), listener).recipes(planner.systems()))
            .toList(),
        IndexClients.of(first, host, listener).sdists(),
        servers);
  }

  /// Shows each note and warning once.
  public static ProgressListener once(ProgressListener listener) {
    Set<ProgressEvent> seen = ConcurrentHashMap.newKeySet();
    return event -> {
      if (!(event instanceof ProgressEvent.Note
              || event instanceof ProgressEvent.Remark
              || event instanceof ProgressEvent.Warning)
          || seen.add(event)) {
        listener.on(event);
      }
    };
  }

  /// Warns of an unsafe cache folder or a missing sandbox.
  private void begin(BuildRequest request, ProgressListener listener) {
    // A CI job has its machine to itself, whatever the permissions of its folders are.
    if (!cacheChecked.getAndSet(true) && !host.environment().containsKey("CI")) {
      host.store()
          .exposed()
          .ifPresent(folder ->
              listener.warn(
                  "other users can rename folders in "
                      + folder
                      + " and so replace the new cache; if you do not trust them, choose another folder with --cache-dir"));
    }
    BuildPlanner.warnOfNoSandbox(request, listener);
  }

  public BuildPlanner planner(BuildRequest request, ProgressListener listener) {
    begin(request, listener);
    return new BuildPlanner(host, request.packages().selection(), listener);
  }

  /// A planner for files that are already read.
  public BuildPlanner planner(InputFileCache files, ProgressListener listener) {
    return new BuildPlanner(host, files, new TargetSystemFactory(host, listener), listener);
  }

  private BuildComponentFactory here(BuildPlan plan, ProgressListener listener) {
    return new BuildComponentFactory(host, plan, Optional.empty(), listener);
  }

  private static Optional<RemoteServerOptions.Server> server(BuildPlan plan) {
    return plan.request().servers().one(plan.request(), plan.system(), plan.configs());
  }

  private static boolean hasWork(BuildPlan plan, String verb, ProgressListener listener) {
    if (plan.isEmpty()) {
      listener.note("nothing to " + verb + ": no line applies to " + plan.python().binary());
    }
    return !plan.isEmpty();
  }

  private static BuildPlan onePlan(BuildPlanner planner, BuildRequest request) {
    List<BuildPlan> plans = planner.toBuild(onePython(request));
    PythonTarget first = plans.getFirst().python().target();
    refuseIf(
        plans.size() > 1,
        "the lock has several Pythons or platforms, and this takes one",
        "name it, as in --python "
            + first.python()
            + (plans.stream()
                    .allMatch(plan -> plan.python().target().platform() == first.platform())
                ? ""
                : " --platform " + first.platform()));
    return plans.getFirst();
  }

  private static BuildRequest onePython(BuildRequest request) {
    refuseIf(
        request.pythons().size() > 1,
        "--python is given several times, and this takes one",
        "run it for each of them");
    return request;
  }

  private void writeMissingLocks(BuildPlanner planner, BuildRequest request)
      throws InterruptedException {
    ProgressListener listener = planner.listener();
    for (var lock : planner.missingLocks(request).entrySet()) {
      try {
        Locked _ = lock(planner, lock.getValue(), LockUpdateOptions.USUAL);
      } catch (AsamanException e) {
        if (!isOfPackages(e.problem())) {
          throw e;
        }
        // The build meets the same failures, and goes on with the other packages.
        listener.warn(
            lock.getKey() + " is not written, as a package failed; others may build other wheels");
        continue;
      }
      listener.note("wrote " + lock.getKey() + "; commit it, so that others get the same wheels");
    }
  }

  private static boolean isOfPackages(Problem problem) {
    return problem instanceof Problem.Located
        || (problem instanceof Problem.Several several
            && several.problems().stream().allMatch(BuildService::isOfPackages));
  }

  /// Reads the locks that the user's own wheels must be built from.
  public UserLockFinder userLocks(BuildRequest request, ProgressListener listener) {
    return new UserLockFinder(
        request,
        new TargetSystemFactory(host, listener)
            .toVerify(request.with(List.of(), request.settings()), VerificationInterpreters.Scope.ALL),
        host.environment());
  }

  public List<Interpreter> installedPythons() {
    return new TargetSystemFactory(host, _ -> {}).installedPythons();
  }
}
