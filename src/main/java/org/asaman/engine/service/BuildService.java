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
import org.asaman.engine.lock.bundle.Bundle;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.lock.TargetResult;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockChanges;
import org.asaman.engine.lock.file.LockTargets;
import org.asaman.engine.lock.file.LockedSettings;
import org.asaman.engine.build.output.BuildResult;
import org.asaman.engine.build.output.EarlierWheels;
import org.asaman.engine.build.output.MissingDependencies;
import org.asaman.engine.build.output.RememberedWheels;
import org.asaman.engine.build.output.RunMemory;
import org.asaman.engine.build.output.WheelOutput;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.Pins;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.ProjectPlan;
import org.asaman.engine.plan.PublishedPlan;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.plan.Systems;
import org.asaman.engine.plan.VerifyPythons;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.build.rebuild.Rebuilds;
import org.asaman.engine.build.rebuild.RecipeBuilds;
import org.asaman.engine.plan.buildrecord.ExpectedInputs;
import org.asaman.engine.plan.buildrecord.RecordedBuild;
import org.asaman.engine.plan.buildrecord.UserLocks;
import org.asaman.engine.execution.remote.Cluster;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.LockChoice;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.service.request.ServerChoice;
import org.asaman.engine.build.scheduler.Outcome;
import org.asaman.engine.build.scheduler.WheelHandler;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.Store;
import org.asaman.engine.toolchain.BuildHost;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.applock.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileSnapshot;

/// The engine's entry point. It builds wheels from source.
///
/// Several runs may use a service at the same time. An interrupted run stops its builds.
public final class BuildService implements AutoCloseable {
  private final BuildHost host;
  private final AtomicBoolean cacheChecked = new AtomicBoolean();

  /// @param store the cache folder, which is created if it is missing
  public BuildService(Path store, String program, Path uv, Map<String, String> environment) {
    this.host = new BuildHost(program, uv, Store.open(store), environment);
  }

  /// The cache.
  public Store store() {
    return host.store();
  }

  /// Opens the "nothing changed" shortcut for a request.
  public RunMemory memory(List<?> request, Listener listener) {
    return new RunMemory(host, request, listener);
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
    host.sandbox().require(request.sandbox(), request.root().isPresent());
  }

  /// Pins and builds the planned packages of one target. `sync`, `lock`, `build` and `verify
  /// wheels` all come here.
  public TargetResult build(TargetPlan target, Planner planner) throws InterruptedException {
    Listener listener = planner.listener();
    BuildPlan plan = target.lock().map(LockPlan::unlocked).orElse(target.wheels());
    boolean local =
        target.destination() instanceof TargetPlan.ToVerifier
            || (target.lock().isPresent() && !plan.projects().isEmpty());
    Optional<ServerChoice.Server> server = local ? Optional.empty() : server(plan);
    if (server.isEmpty() && (target.lock().isEmpty() || !plan.isLocked())) {
      requireSandbox(plan.request());
    }
    int jobs =
        server
            .filter(ServerChoice.Server::executes)
            .map(ServerChoice.Server::jobs)
            .orElse(plan.request().settings().jobs());
    CachePolicy cachePolicy = target.lock().map(LockPlan::cachePolicy).orElse(CachePolicy.USE);
    try (Servers servers =
        Servers.open(server.stream().toList(), CachePolicy.USE, host, listener)) {
      TargetResult result =
          new Wiring(
                  host, plan, planner.systems().indexes(plan), servers.one(), cachePolicy, listener)
              .build(target, jobs);
      result
          .lock()
          .ifPresent(lock ->
              new LockedSettings(store(), target.lock().orElseThrow().file()).remember(lock));
      return result;
    }
  }

  /// `asaman build`: builds all that is requested, and writes the wheels and their records to the
  /// output folder.
  public BuildResult run(BuildRequest request, Listener listener) throws InterruptedException {
    return FileSnapshot.acrossThreads(() -> run(planner(request, once(listener)), request));
  }

  private BuildResult run(Planner planner, BuildRequest request) throws InterruptedException {
    writeMissingLocks(planner, request);
    List<BuildPlan> drafts =
        planner.drafts(request).stream()
            .filter(plan -> hasWork(plan, "build", planner.listener()))
            .toList();
    List<RequirementsInput> inputs =
        drafts.stream().flatMap(plan -> plan.inputs().stream()).toList();
    Optional<RememberedWheels> memory =
        drafts.size() == 1 && server(drafts.getFirst()).isEmpty()
            ? RememberedWheels.of(
                drafts.getFirst(),
                () -> here(drafts.getFirst(), _ -> {}).conditions(),
                host,
                planner.listener())
            : Optional.empty();
    Optional<List<Outcome>> known = memory.flatMap(RememberedWheels::find);
    if (known.isPresent()) {
      return new BuildResult(
          List.of(new BuildResult.Python(drafts.getFirst().python(), known.get())), inputs);
    }
    // The memory records the messages from here on, to repeat them.
    Listener listener = memory.<Listener>map(RememberedWheels::memory).orElse(planner.listener());
    Planner recording = new Planner(host, planner.files(), planner.systems(), listener);
    BuildResult result =
        new BuildResult(
            buildEach(drafts.stream().map(recording::complete).toList(), recording), inputs);
    if (!inputs.isEmpty()
        && result.outcomes().stream().noneMatch(Outcome.Failed.class::isInstance)) {
      result.pythons().stream().flatMap(MissingDependencies::of).forEach(listener::warn);
    }
    memory.ifPresent(wheels -> wheels.keep(result.outcomes()));
    return result;
  }

  private List<BuildResult.Python> buildEach(List<BuildPlan> plans, Planner planner)
      throws InterruptedException {
    Listener listener = planner.listener();
    List<List<ProjectSdist>> sdists = new ArrayList<>();
    for (BuildPlan plan : plans) {
      // The output folder holds one sdist of a project, so all its wheels must come from that one.
      boolean shared =
          !sdists.isEmpty() && plan.request().settings().layout() != OutputLayout.WHEELS;
      sdists.add(sdists(plan, shared ? sdists.getFirst() : List.of(), listener));
    }
    List<BuildResult.Python> results = new ArrayList<>();
    EarlierWheels earlier = new EarlierWheels();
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
  private List<ProjectSdist> sdists(BuildPlan plan, List<ProjectSdist> earlier, Listener listener)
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
      BiFunction<Rebuilds, List<Cluster>, WheelHandler<T>> newHandler,
      Listener progress)
      throws InterruptedException {
    Listener listener = once(progress);
    Planner planner = planner(request, listener);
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
    List<ServerChoice.Server> machines =
        toOutput ? List.of() : request.servers().machines(request, plan.system());
    if (machines.size() < 2) {
      requireSandbox(request);
    }
    try (Servers servers = Servers.open(machines, CachePolicy.REFRESH, host, listener)) {
      List<ProjectSdist> sdists = sdists(plan, List.of(), listener);
      for (PublishedPlan wheel : plan.published()) {
        listener.note(wheel.subject() + " is not built, because of only-binary");
      }
      Wiring wiring =
          new Wiring(host, plan, servers.one().filter(_ -> machines.size() > 1), listener);
      WheelHandler<T> handler =
          newHandler.apply(wiring.rebuilds(sdists, cachePolicy), servers.all());
      int jobs = request.settings().jobs();
      if (!toOutput) {
        return wiring.run(sdists, jobs, handler);
      }
      WheelOutput output = wiring.output(new EarlierWheels());
      List<WheelOutput.Pending> pending = new CopyOnWriteArrayList<>();
      List<T> results = new ArrayList<>(wiring.run(sdists, jobs, output.before(handler, pending)));
      for (Outcome outcome : output.finish(pending, plan.published(), jobs)) {
        if (outcome instanceof Outcome.Failed failed) {
          results.add(handler.failed(failed));
        }
      }
      return results;
    }
  }

  /// Rebuilds the wheels of one [RecordedBuild.Batch]. Their results come first, in their order.
  public <T> List<T> rebuild(
      List<RecordedBuild> batch, Function<Rebuilds, WheelHandler<T>> newHandler, Listener listener)
      throws InterruptedException {
    BuildRequest request = batch.getFirst().request();
    requireSandbox(request);
    ExpectedInputs first = batch.getFirst().expected();
    BuildPlan plan =
        planner(request, listener)
            .toRebuild(
                request,
                batch.getFirst().inputs(),
                batch.stream().map(RecordedBuild::plan).toList(),
                first.locked().filter(_ -> first.isOfProject()).map(Pins.Locked::lock));
    Wiring wiring = here(plan, listener);
    return wiring.run(
        sdists(plan, List.of(), listener),
        request.settings().jobs(),
        newHandler.apply(wiring.rebuilds(List.of(), CachePolicy.USE)));
  }

  /// A lock that was just made.
  ///
  /// @param written whether its file changed
  public record Locked(LockTargets lock, LockChanges changes, boolean written) {}

  /// `asaman lock`: pins the build tools of a requirements file or a project, and writes the lock.
  public Locked lock(BuildRequest request, LockChoice choice, Listener progress)
      throws InterruptedException {
    return lock(planner(request, once(progress)), request, choice);
  }

  private Locked lock(Planner planner, BuildRequest request, LockChoice choice)
      throws InterruptedException {
    InputFiles.Lock before = planner.files().locks(request).getFirst();
    List<BuildLock> targets = new ArrayList<>();
    for (LockPlan plan : planner.toLock(request, choice)) {
      targets.add(build(TargetPlan.toLock(plan, _ -> false, Map.of()), planner).lockOrThrow());
    }
    LockTargets lock = new LockTargets(targets);
    planner.warnOfUnusedNames(request, choice, lock);
    return new Locked(
        lock,
        LockChanges.between(before.readable(), lock, choice.bundled()),
        planner.files().write(lock, request.packages(), before.file().path()));
  }

  /// `asaman bundle`: downloads every input of a locked requirements file into one archive.
  ///
  /// @return the archive's files, by name
  public SortedMap<String, Digest> bundle(BuildRequest request, Path output, Listener progress)
      throws InterruptedException {
    Listener listener = once(progress);
    BuildPlan plan = onePlan(planner(request, listener), request);
    List<Pins.Locked> entries =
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
    Bundle.write(output, lock, files, request.settings().epoch(), host.store());
    return files;
  }

  /// Where a run looks for sdists.
  public PackageIndex index(BuildRequest request, Listener listener) {
    return Indexes.of(
            planner(request, listener).withoutPackages(onePython(request)), host, listener)
        .sdists();
  }

  /// The builders and the index that rebuild published wheels.
  ///
  /// @param inputs the requirements files, as far as they apply to the first interpreter
  /// @param builds one for each interpreter, starting with the default
  public record HostedBuilds(
      List<RequirementsInput> inputs,
      List<RecipeBuilds> builds,
      PackageIndex index,
      Servers servers)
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
      BuildRequest request, Selection selection, VerifyPythons.Scope pythonScope, Listener listener)
      throws InterruptedException {
    begin(request, listener);
    Planner planner = new Planner(host, selection, once(listener));
    return hosted(planner, planner.toVerify(request, pythonScope));
  }

  /// Prepares to rebuild published wheels with the indexes of an input that is already read.
  public HostedBuilds hosted(
      BuildRequest request,
      RequirementsInput input,
      VerifyPythons.Scope pythonScope,
      Listener listener)
      throws InterruptedException {
    Planner planner = planner(request, once(listener));
    return hosted(planner, planner.toVerify(request, input, pythonScope));
  }

  private HostedBuilds hosted(Planner planner, List<BuildPlan> plans) throws InterruptedException {
    BuildPlan first = plans.getFirst();
    BuildRequest request = first.request();
    Listener listener = planner.listener();
    Servers servers =
        Servers.open(
            request.servers().equals(ServerChoice.NONE)
                ? List.of()
                : server(first).stream().toList(),
            CachePolicy.USE,
            host,
            listener);
    return new HostedBuilds(
        first.inputs(),
        plans.stream()
            .map(plan -> new Wiring(host, plan, servers.one(), listener).recipes(planner.systems()))
            .toList(),
        Indexes.of(first, host, listener).sdists(),
        servers);
  }

  /// Shows each note and warning once.
  public static Listener once(Listener listener) {
    Set<Event> seen = ConcurrentHashMap.newKeySet();
    return event -> {
      if (!(event instanceof Event.Note
              || event instanceof Event.Remark
              || event instanceof Event.Warning)
          || seen.add(event)) {
        listener.on(event);
      }
    };
  }

  /// Warns of an unsafe cache folder or a missing sandbox.
  private void begin(BuildRequest request, Listener listener) {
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
    Planner.warnOfNoSandbox(request, listener);
  }

  public Planner planner(BuildRequest request, Listener listener) {
    begin(request, listener);
    return new Planner(host, request.packages().selection(), listener);
  }

  /// A planner for files that are already read.
  public Planner planner(InputFiles files, Listener listener) {
    return new Planner(host, files, new Systems(host, listener), listener);
  }

  private Wiring here(BuildPlan plan, Listener listener) {
    return new Wiring(host, plan, Optional.empty(), listener);
  }

  private static Optional<ServerChoice.Server> server(BuildPlan plan) {
    return plan.request().servers().one(plan.request(), plan.system(), plan.configs());
  }

  private static boolean hasWork(BuildPlan plan, String verb, Listener listener) {
    if (plan.isEmpty()) {
      listener.note("nothing to " + verb + ": no line applies to " + plan.python().binary());
    }
    return !plan.isEmpty();
  }

  private static BuildPlan onePlan(Planner planner, BuildRequest request) {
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

  private void writeMissingLocks(Planner planner, BuildRequest request)
      throws InterruptedException {
    Listener listener = planner.listener();
    for (var lock : planner.missingLocks(request).entrySet()) {
      try {
        Locked _ = lock(planner, lock.getValue(), LockChoice.USUAL);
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
  public UserLocks userLocks(BuildRequest request, Listener listener) {
    return new UserLocks(
        request,
        new Systems(host, listener)
            .toVerify(request.with(List.of(), request.settings()), VerifyPythons.Scope.ALL),
        host.environment());
  }

  public List<Interpreter> installedPythons() {
    return new Systems(host, _ -> {}).installedPythons();
  }
}
