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
import org.asaman.engine.bundle.Bundle;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.lock.LockRun;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockChanges;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.LockedSettings;
import org.asaman.engine.output.BuildResult;
import org.asaman.engine.output.EarlierWheels;
import org.asaman.engine.output.MissingDependencies;
import org.asaman.engine.output.RememberedWheels;
import org.asaman.engine.output.RunInputs;
import org.asaman.engine.output.RunMemory;
import org.asaman.engine.output.WheelOutput;
import org.asaman.engine.plan.BuildPlan;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.Pins;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.plan.ProjectPlan;
import org.asaman.engine.plan.PublishedPlan;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.plan.Systems;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.process.ValueOrProblem;
import org.asaman.engine.project.ProjectSdist;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.rebuild.Rebuilds;
import org.asaman.engine.rebuild.RecipeBuilds;
import org.asaman.engine.rebuild.Recorder;
import org.asaman.engine.records.ExpectedInputs;
import org.asaman.engine.records.RecordedBuild;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.records.UserLocks;
import org.asaman.engine.remote.Cluster;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.LockChoice;
import org.asaman.engine.request.OutputLayout;
import org.asaman.engine.request.ServerChoice;
import org.asaman.engine.run.NotBuilt;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.run.WheelHandler;
import org.asaman.engine.store.Store;
import org.asaman.engine.system.BuildHost;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

/// Builds wheels from source: the one way into the engine.
///
/// Several runs may use a service at the same time. An interrupted run ends all that it started.
public final class BuildService implements AutoCloseable {
  private final BuildHost host;
  private final AtomicBoolean told = new AtomicBoolean();

  /// @param store the folder that remembers what was built; it is made where it is not there
  public BuildService(Path store, String program, Path uv, Map<String, String> environment) {
    this.host = new BuildHost(program, uv, Store.open(store), environment);
  }

  /// What is remembered between runs.
  public Store store() {
    return host.store();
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
  /// Runs that will build call it first. A run that may get by with the results of others does not:
  /// it stops with the same error at its first build.
  public void requireSandbox(BuildRequest request) {
    host.sandbox().require(request.sandbox(), request.root().isPresent());
  }

  /// Builds all that is asked for, and brings the wheels with their records into the output folder.
  public BuildResult run(BuildRequest request, Listener shown) throws InterruptedException {
    Listener said = once(shown);
    Planner planner = planner(request, said);
    writeMissingLocks(planner, request, said);
    List<BuildPlan> plans =
        planner.drafts(request).stream().filter(plan -> hasWork(plan, "build", said)).toList();
    List<RequirementsInput> inputs =
        plans.stream().flatMap(plan -> plan.inputs().stream()).toList();
    if (plans.isEmpty()) {
      return new BuildResult(List.of(), inputs);
    }
    Optional<ServerChoice.Server> server = server(plans.getFirst());
    Optional<RememberedWheels> memory =
        plans.size() == 1 && server.isEmpty() ? memory(plans.getFirst(), said) : Optional.empty();
    Optional<List<Outcome>> known = memory.flatMap(RememberedWheels::find);
    if (known.isPresent()) {
      return new BuildResult(
          List.of(new BuildResult.Python(plans.getFirst().python(), known.get())), inputs);
    }
    if (server.isEmpty()) {
      requireSandbox(request);
    }
    Listener listener = memory.<Listener>map(RememberedWheels::memory).orElse(said);
    int atOnce = atOnce(request, server);
    try (Servers servers = Servers.open(server.stream().toList(), false, host, listener)) {
      // The memory repeats what is said from here on.
      Planner remembered = new Planner(host, planner.files(), planner.systems(), listener);
      BuildResult result =
          new BuildResult(
              build(
                  plans.stream().map(remembered::complete).toList(),
                  servers.one(),
                  atOnce,
                  listener),
              inputs);
      if (!inputs.isEmpty()
          && result.outcomes().stream().noneMatch(Outcome.Failed.class::isInstance)) {
        result.pythons().stream()
            .flatMap(MissingDependencies::of)
            .forEach(text -> listener.on(new Event.Warning(text)));
      }
      memory.ifPresent(kept -> kept.keep(result.outcomes()));
      return result;
    }
  }

  private List<BuildResult.Python> build(
      List<BuildPlan> plans, Optional<Cluster> server, int atOnce, Listener listener)
      throws InterruptedException {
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
        listener.on(new Event.Note("for " + plan.shown() + ":"));
      }
      Wiring wiring = new Wiring(host, plan, server, false, listener);
      WheelOutput output = wiring.output(earlier);
      List<WheelOutput.Pending> pending = wiring.run(sdists.get(results.size()), atOnce, output);
      List<Outcome> outcomes = output.finish(pending, plan.published(), atOnce);
      results.add(new BuildResult.Python(plan.python(), outcomes));
    }
    return results;
  }

  /// Builds a part of a locked requirements file for one Python, into a folder of the cache.
  public List<Outcome> runWithout(Planner planner, BuildRequest request, NotBuilt leftOut)
      throws InterruptedException {
    BuildPlan plan = onePlan(planner, request).without(leftOut::has);
    Optional<ServerChoice.Server> server = server(plan);
    if (server.isEmpty()) {
      requireSandbox(request);
    }
    try (Servers servers =
        Servers.open(server.stream().toList(), false, host, planner.listener())) {
      Wiring wiring = new Wiring(host, plan, servers.one(), false, planner.listener());
      WheelOutput output = wiring.output(leftOut);
      int atOnce = atOnce(request, server);
      return output.finish(wiring.run(List.of(), atOnce, output), plan.published(), atOnce);
    }
  }

  private static int atOnce(BuildRequest request, Optional<ServerChoice.Server> server) {
    return server
        .filter(ServerChoice.Server::executes)
        .map(ServerChoice.Server::jobs)
        .orElse(request.settings().jobs());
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

  /// What such a plan gave before; empty where it may give something else each time.
  private Optional<RememberedWheels> memory(BuildPlan plan, Listener listener) {
    RunInputs read = new RunInputs(plan, host.files());
    Optional<String> before = read.state();
    return before.map(state ->
        new RememberedWheels(
            new RunMemory(
                store(),
                List.of(plan.request(), here(plan, _ -> {}).conditions(), state),
                listener),
            store(),
            plan.request().settings().output(),
            () -> read.state().equals(before)));
  }

  /// Builds, and gives each wheel to be built again.
  ///
  /// @param place whether the wheels are also brought into the output folder
  /// @param finish makes what takes the wheels; it gets the servers to build them on again
  /// @return what it made of each; nothing where no line applies
  public <T> List<T> rebuild(
      BuildRequest request,
      boolean place,
      boolean fresh,
      BiFunction<Rebuilds, List<Cluster>, WheelHandler<T>> finish,
      Listener shown)
      throws InterruptedException {
    Listener listener = once(shown);
    Planner planner = planner(request, listener);
    if (place) {
      writeMissingLocks(planner, request, listener);
    }
    BuildPlan plan = onePlan(planner, request);
    if (!hasWork(plan, "verify", listener)) {
      return List.of();
    }
    refuseIf(
        place && server(plan).isPresent(),
        "--check cannot be combined with a build server",
        "leave it out, or run asaman stress --remote");
    List<ServerChoice.Server> machines =
        place ? List.of() : request.servers().machines(request, plan.system());
    if (machines.size() < 2) {
      requireSandbox(request);
    }
    try (Servers servers = Servers.open(machines, true, host, listener)) {
      List<ProjectSdist> sdists = sdists(plan, List.of(), listener);
      for (PublishedPlan wheel : plan.published()) {
        listener.on(new Event.Note(wheel.subject() + " is not built, because of only-binary"));
      }
      Wiring wiring =
          new Wiring(host, plan, servers.one().filter(_ -> machines.size() > 1), false, listener);
      WheelHandler<T> handler = finish.apply(wiring.rebuilds(sdists, fresh), servers.all());
      int jobs = request.settings().jobs();
      if (!place) {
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

  /// The same for wheels of one [RecordedBuild.Batch]. Their results come first, in their order.
  public <T> List<T> rebuild(
      List<RecordedBuild> batch, Function<Rebuilds, WheelHandler<T>> finish, Listener listener)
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
        finish.apply(wiring.rebuilds(List.of(), false)));
  }

  /// Builds locked packages for a verification that lacks their records. The results have their
  /// order.
  ///
  /// @param listed see [Recorder]
  public List<ValueOrProblem<RecordedWheel>> record(
      BuildRequest request,
      RequirementsInput input,
      List<PackagePlan> packages,
      Set<Hash> listed,
      Listener listener)
      throws InterruptedException {
    requireSandbox(request);
    Wiring wiring =
        here(
            planner(request, listener)
                .toRebuild(request, List.of(input), packages, Optional.empty()),
            listener);
    return wiring.run(
        List.of(),
        request.settings().jobs(),
        new Recorder(wiring.rebuilds(List.of(), false), listed));
  }

  /// A lock that was just made.
  ///
  /// @param written whether its file changed
  public record Locked(LockTargets lock, LockChanges changes, boolean written) {}

  /// Writes the lock of a requirements file or a project, and builds no wheel of theirs.
  public Locked lock(BuildRequest request, LockChoice choice, Listener shown)
      throws InterruptedException {
    return lock(planner(request, once(shown)), request, choice);
  }

  private Locked lock(Planner planner, BuildRequest request, LockChoice choice)
      throws InterruptedException {
    InputFiles.Lock before = planner.files().locks(request).getFirst();
    List<BuildLock> targets = new ArrayList<>();
    for (LockPlan plan : planner.toLock(request, choice)) {
      targets.add(lock(plan, choice, Optional.empty(), planner.listener()).orThrow());
    }
    LockTargets lock = new LockTargets(targets);
    planner.warnOfUnusedNames(request, choice, lock);
    return new Locked(
        lock,
        LockChanges.between(before.readable(), lock),
        planner.files().write(lock, request.packages(), before.file().path()));
  }

  /// Pins the packages for one Python, and writes no lock. With `leftOut`, the same pass builds all
  /// other wheels, into a folder of the cache.
  public LockRun.Result lock(
      LockPlan plan, LockChoice choice, Optional<NotBuilt> leftOut, Listener listener)
      throws InterruptedException {
    BuildRequest request = plan.unlocked().request();
    boolean ofProject = !request.projects().isEmpty();
    Optional<ServerChoice.Server> server = ofProject ? Optional.empty() : server(plan.unlocked());
    if (!plan.unlocked().isLocked() && server.isEmpty()) {
      requireSandbox(request);
    }
    try (Servers servers = Servers.open(server.stream().toList(), false, host, listener)) {
      Wiring wiring =
          new Wiring(
              host, plan.unlocked(), servers.one(), ofProject || choice.isUpgrade(), listener);
      LockRun.Result result =
          ofProject
              ? new LockRun.Result(Optional.of(wiring.lockProject(plan)), List.of())
              : wiring.lock(plan, leftOut, atOnce(request, server));
      result.lock().ifPresent(new LockedSettings(store(), plan.file())::remember);
      return result;
    }
  }

  /// Fetches all that a locked requirements file needs to be built, and writes it into one file.
  ///
  /// @return what is in it, by name
  public SortedMap<String, Digest> bundle(BuildRequest request, Path output, Listener shown)
      throws InterruptedException {
    Listener listener = once(shown);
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

  /// What hosted wheels are made again with.
  ///
  /// @param inputs the requirements files, as far as they apply to the first interpreter
  /// @param builds for each interpreter, the first one first
  public record HostedBuilds(
      List<RequirementsInput> inputs,
      List<RecipeBuilds> builds,
      PackageIndex index,
      Servers servers)
      implements AutoCloseable {
    @Override
    public void close() {
      servers.close();
    }
  }

  /// Prepares to make hosted wheels again: with the interpreters that are named or, if none is,
  /// with all that this machine has. A server is used only if the caller names one.
  ///
  /// @param allPythons false to find only the interpreter that the wheels are for
  public HostedBuilds hosted(
      BuildRequest request, Selection selection, boolean allPythons, Listener listener)
      throws InterruptedException {
    begin(request, listener);
    Planner planner = new Planner(host, selection, once(listener));
    return hosted(planner, planner.toVerify(request, allPythons));
  }

  /// The same with the indexes of an input that is already read.
  public HostedBuilds hosted(BuildRequest request, RequirementsInput input, Listener listener)
      throws InterruptedException {
    Planner planner = planner(request, once(listener));
    return hosted(planner, planner.toVerify(request, input));
  }

  private HostedBuilds hosted(Planner planner, List<BuildPlan> plans) throws InterruptedException {
    BuildPlan first = plans.getFirst();
    BuildRequest request = first.request();
    Listener once = planner.listener();
    Servers servers =
        Servers.open(
            request.servers().equals(ServerChoice.NONE)
                ? List.of()
                : server(first).stream().toList(),
            false,
            host,
            once);
    return new HostedBuilds(
        first.inputs(),
        plans.stream()
            .map(plan ->
                new Wiring(host, plan, servers.one(), false, once).recipes(planner.systems()))
            .toList(),
        Indexes.of(first, host, once).sdists(),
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

  /// What every run says first.
  private void begin(BuildRequest request, Listener listener) {
    // Jobs run in folders of any mode, and nobody else is there.
    if (!told.getAndSet(true) && !host.environment().containsKey("CI")) {
      host.store()
          .exposed()
          .ifPresent(folder ->
              listener.on(
                  new Event.Warning(
                      "other users can rename folders in "
                          + folder
                          + " and so replace the new cache; if you do not trust them, choose another folder with --cache-dir")));
    }
    Planner.warnOfNoSandbox(request, listener);
  }

  public Planner planner(BuildRequest request, Listener listener) {
    begin(request, listener);
    return new Planner(host, request.packages().selection(), listener);
  }

  private Wiring here(BuildPlan plan, Listener listener) {
    return new Wiring(host, plan, Optional.empty(), false, listener);
  }

  private static Optional<ServerChoice.Server> server(BuildPlan plan) {
    return plan.request().servers().one(plan.request(), plan.system(), plan.configs());
  }

  private static boolean hasWork(BuildPlan plan, String verb, Listener listener) {
    if (plan.isEmpty()) {
      listener.on(
          new Event.Note("nothing to " + verb + ": no line applies to " + plan.python().binary()));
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

  private void writeMissingLocks(Planner planner, BuildRequest request, Listener listener)
      throws InterruptedException {
    for (var lock : planner.missingLocks(request).entrySet()) {
      try {
        Locked _ = lock(planner, lock.getValue(), LockChoice.USUAL);
      } catch (AsamanException e) {
        if (!isOfPackages(e.problem())) {
          throw e;
        }
        // The build meets the same failures, and goes on with the other packages.
        listener.on(
            new Event.Warning(
                lock.getKey()
                    + " is not written, as a package failed; others may build other wheels"));
        continue;
      }
      listener.on(
          new Event.Note(
              "wrote " + lock.getKey() + "; commit it, so that others get the same wheels"));
    }
  }

  private static boolean isOfPackages(Problem problem) {
    return problem instanceof Problem.Located
        || (problem instanceof Problem.Several several
            && several.problems().stream().allMatch(BuildService::isOfPackages));
  }

  /// Reads the files that decide on the user's own wheels.
  public UserLocks userLocks(BuildRequest request, Listener listener) {
    return new UserLocks(
        request,
        new Systems(host, listener).toVerify(request.with(List.of(), request.settings()), true),
        host.environment());
  }

  public List<Interpreter> installedPythons() {
    return new Systems(host, _ -> {}).installedPythons();
  }
}
