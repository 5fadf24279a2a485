package org.asaman.engine.service;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.build.BuildHost;
import org.asaman.engine.build.BuildSetup;
import org.asaman.engine.build.EarlierWheels;
import org.asaman.engine.build.Job;
import org.asaman.engine.build.LockRun;
import org.asaman.engine.build.Outcome;
import org.asaman.engine.build.OutputLayout;
import org.asaman.engine.build.Rebuilds;
import org.asaman.engine.build.RecipeBuilds;
import org.asaman.engine.build.RunMemory;
import org.asaman.engine.build.Settings;
import org.asaman.engine.build.WheelHandler;
import org.asaman.engine.bundle.Bundle;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.exec.RootSystem;
import org.asaman.engine.exec.SandboxCheck;
import org.asaman.engine.exec.SandboxChoice;
import org.asaman.engine.exec.Toolchains;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockedSettings;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.remote.Cluster;
import org.asaman.engine.root.Roots;
import org.asaman.engine.store.HostFiles;
import org.asaman.engine.store.Store;
import org.asaman.engine.toolchain.ToolchainChoice;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.otherlocks.Selection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.PipedInput;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Builds wheels from source: the one way into the engine.
///
/// Several runs may use a service at the same time. An interrupted run ends all that it started.
public final class BuildService implements AutoCloseable {
  private final BuildHost host;
  private final SandboxCheck sandbox;
  private final AtomicBoolean told = new AtomicBoolean();

  /// @param store the folder that remembers what was built; it is made where it is not there
  public BuildService(Path store, String program, Path uv, Map<String, String> environment) {
    this.host = new BuildHost(program, uv, Store.open(store), environment);
    this.sandbox = new SandboxCheck(host.store(), environment);
  }

  /// What is remembered between runs.
  public Store store() {
    return host.store();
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
    sandbox.require(request.sandbox(), request.root().isPresent());
  }

  /// Builds all that is asked for, and brings the wheels with their records into the output folder.
  public BuildResult run(BuildRequest request, Listener shown) throws InterruptedException {
    Listener said = once(shown);
    begin(request, said);
    lockIfHermetic(request, said);
    List<Turn> turns = new ArrayList<>();
    for (Turn turn : turns(request, said)) {
      if (turn.isEmpty()) {
        turn.nameWhatIsLeftOut(said);
        said.on(
            new Event.Note("nothing to build: no line applies to " + turn.interpreter().binary()));
      } else {
        turns.add(turn);
      }
    }
    List<RequirementsInput> inputs =
        turns.stream().flatMap(turn -> turn.inputs().stream()).toList();
    Optional<ServerChoice.Server> server =
        turns.isEmpty()
            ? Optional.empty()
            : request.servers().one(turns.getFirst().request(), inputs);
    int atOnce =
        server
            .filter(ServerChoice.Server::executes)
            .map(ServerChoice.Server::jobs)
            .orElse(request.settings().jobs());
    Optional<RunMemory> memory =
        turns.size() == 1 && server.isEmpty() ? turns.getFirst().memory(said) : Optional.empty();
    Optional<List<Outcome>> known = memory.flatMap(RunMemory::find);
    if (known.isPresent()) {
      Interpreter only = turns.getFirst().interpreter();
      return new BuildResult(List.of(new BuildResult.Python(only, known.get())), inputs);
    }
    if (!turns.isEmpty() && server.isEmpty()) {
      requireSandbox(request);
    }
    Listener listener = memory.<Listener>map(heard -> heard).orElse(said);
    try (Servers servers = Servers.open(server.stream().toList(), false, host, listener)) {
      List<Work> works = new ArrayList<>();
      // The output folder holds one sdist of a project, so all its wheels must come from that one.
      boolean oneSdist = request.settings().layout() != OutputLayout.WHEELS;
      for (Turn turn : turns) {
        works.add(
            turn.work(
                oneSdist && !works.isEmpty() ? works.getFirst().jobs() : List.of(), listener));
      }
      List<BuildResult.Python> results = new ArrayList<>();
      EarlierWheels earlier = new EarlierWheels();
      for (Turn turn : turns) {
        if (turns.size() > 1) {
          listener.on(new Event.Note("for " + turn.interpreter().executable() + ":"));
        }
        BuildSetup setup = turn.setup(turn.request().settings().withJobs(atOnce), servers.one());
        Work work = works.get(results.size());
        List<Outcome> outcomes = new ArrayList<>(setup.build(work.jobs(), earlier, listener));
        outcomes.addAll(setup.take(work.published(), listener));
        results.add(new BuildResult.Python(turn.interpreter(), outcomes));
      }
      BuildResult result = new BuildResult(results, inputs);
      if (!request.requirements().isEmpty()
          && result.outcomes().stream().noneMatch(Outcome.Failed.class::isInstance)) {
        results.stream()
            .flatMap(MissingDependencies::of)
            .forEach(text -> listener.on(new Event.Warning(text)));
      }
      memory.ifPresent(kept -> kept.keep(result.outcomes()));
      return result;
    }
  }

  /// Builds, and gives each wheel to be built again.
  ///
  /// @param place whether the wheels are also brought into the output folder
  /// @param finish makes what takes the wheels; it gets the servers to build them on again
  /// @return what it made of each; nothing where no line applies
  public <T> List<T> rebuild(
      BuildRequest request,
      boolean place,
      boolean anew,
      BiFunction<Rebuilds, List<Cluster>, WheelHandler<T>> finish,
      Listener listener)
      throws InterruptedException {
    begin(request, listener);
    if (place) {
      lockIfHermetic(request, listener);
    }
    Turn turn = onlyTurn(request, listener);
    if (turn.isEmpty()) {
      turn.nameWhatIsLeftOut(listener);
      listener.on(
          new Event.Note("nothing to verify: no line applies to " + turn.interpreter().binary()));
      return List.of();
    }
    refuseIf(
        place && request.servers().one(request, turn.inputs()).isPresent(),
        "--check cannot be combined with a build server",
        "leave it out, or run asaman stress --remote");
    List<ServerChoice.Server> machines =
        place ? List.of() : request.servers().machines(turn.request());
    if (machines.size() < 2) {
      requireSandbox(request);
    }
    try (Servers servers = Servers.open(machines, true, host, listener)) {
      Work work = turn.work(listener);
      work.published()
          .forEach(wheel ->
              listener.on(
                  new Event.Note(wheel.subject() + " is not built, because of only-binary")));
      List<Outcome> taken =
          place ? turn.setup(Optional.empty()).take(work.published(), listener) : List.of();
      AsamanException.throwIfAny(
          taken.stream()
              .flatMap(one ->
                  one instanceof Outcome.Failed failed
                      ? Stream.of(failed.problem())
                      : Stream.empty())
              .toList());

      Optional<Cluster> first = machines.size() > 1 ? servers.one() : Optional.empty();
      return turn.setup(first)
          .rebuild(
              work.jobs(),
              place,
              anew,
              rebuilds -> finish.apply(rebuilds, servers.all()),
              listener);
    }
  }

  /// The same for wheels of one [RecordedBuild.Batch]. Their results come first, in their order.
  public <T> List<T> rebuild(
      List<RecordedBuild> batch, Function<Rebuilds, WheelHandler<T>> finish, Listener listener)
      throws InterruptedException {
    BuildRequest request = batch.getFirst().request();
    requireSandbox(request);
    Optional<RootSystem> root = root(request);
    BuildSetup setup =
        new Turn(
                host,
                request,
                root,
                interpreters(request, root).getFirst(),
                batch.getFirst().inputs(),
                Optional.empty())
            .setup(Optional.empty());
    List<Job> jobs = new ArrayList<>();
    for (RecordedBuild build : batch) {
      jobs.add(
          build.expected().isOfProject()
              ? setup.job(
                  Path.of("."),
                  build.expected().installer(),
                  Optional.of("asaman verify"),
                  true,
                  Optional.empty(),
                  listener)
              : build.job());
    }
    return setup.rebuild(jobs, false, false, finish, listener);
  }

  /// Finds out every input of the builds of a requirements file, and builds nothing.
  public BuildLock lock(BuildRequest request, LockChoice choice, Listener listener)
      throws InterruptedException {
    begin(request, listener);
    requireOnePython(request);
    Optional<Path> project = request.projects().stream().findFirst();
    Path file =
        project
            .map(LockFile::ofProject)
            .orElseGet(() -> LockFile.of(request.requirements().getFirst()));
    Supplier<Optional<BuildLock>> there =
        () ->
            project.isPresent()
                ? LockFile.readProject(project.get())
                : LockFile.read(request.requirements().getFirst());
    Turn turn =
        hermetic(request)
            .toLock(file, () -> choice.keptToolchain(there))
            .map(toolchain ->
                hermeticTurn(request, toolchain, Optional.empty(), choice.isUpgrade(), listener))
            .orElseGet(() ->
                plainTurns(
                        request.with(choice.toolchain(there, request.settings().toolchain())),
                        Optional.empty())
                    .getFirst());
    Settings settings = turn.request().settings();
    if (project.isPresent()) {
      requireSandbox(request);
      BuildLock lock =
          turn.setup(Optional.empty())
              .lock(
                  project.get(),
                  turn.installer(project.get(), listener),
                  choice.kept(project.get()),
                  listener);
      new LockedSettings(store(), new PinFile(file, PinFile.Kind.PROJECT_LOCK)).remember(lock);
      return lock;
    }
    turn.nameWhatIsLeftOut(listener);
    LockRun.Order order =
        choice.order(
            turn.inputs().getFirst(),
            request.packages(),
            turn.interpreter(),
            settings.asOf(),
            settings.toolchain().pinned().filter(pinned -> pinned.spec().isHermetic()));
    Optional<ServerChoice.Server> server = request.servers().one(request, turn.inputs());
    if (!order.lines().isEmpty() && server.isEmpty()) {
      requireSandbox(request);
    }
    try (Servers servers = Servers.open(server.stream().toList(), false, host, listener)) {
      BuildLock lock = turn.setup(servers.one()).lock(order, choice.isUpgrade(), listener);
      new LockedSettings(store(), new PinFile(file, PinFile.Kind.REQUIREMENTS_LOCK)).remember(lock);
      return lock;
    }
  }

  /// Fetches all that a locked requirements file needs to be built, and writes it into one file.
  ///
  /// @return what is in it, by name
  public SortedMap<String, Digest> bundle(BuildRequest request, Path output, Listener listener)
      throws InterruptedException {
    begin(request, listener);
    Turn turn = onlyTurn(request, listener);
    Work work = turn.work(listener);
    List<Job.Locked> entries = work.jobs().stream().flatMap(job -> job.locked().stream()).toList();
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
    SortedMap<String, Digest> files =
        turn.setup(Optional.empty()).bundle(lock, work.jobs(), work.published(), listener);
    Bundle.write(output, lock, files, request.settings().epoch(), host.store());
    return files;
  }

  /// Where a run looks for sdists.
  public PackageIndex index(BuildRequest request, Listener listener) {
    begin(request, listener);
    requireOnePython(request);
    return plainTurns(request, Optional.empty())
        .getFirst()
        .setup(Optional.empty())
        .sdistIndex(listener);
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
    Listener once = once(listener);
    Optional<RootSystem> root = root(request);
    VerifyPythons pythons = new VerifyPythons(request, host.environment(), files(), root);
    List<Interpreter> all = allPythons ? pythons.find(listener) : List.of(pythons.target(listener));
    Turn turn = Turn.of(host, request, root, all.getFirst(), selection, Optional.empty());
    List<ServerChoice.Server> wanted =
        request.servers().equals(ServerChoice.NONE)
            ? List.of()
            : request.servers().one(request, turn.inputs()).stream().toList();
    Servers servers = Servers.open(wanted, false, host, once);
    BuildSetup setup = turn.setup(servers.one());
    return new HostedBuilds(
        turn.inputs(),
        all.stream().map(interpreter -> setup.with(interpreter).recipeBuilds(once)).toList(),
        setup.sdistIndex(once),
        servers);
  }

  /// Every Python of this machine that lies outside virtual environments and the checkout.
  public List<Interpreter> installedPythons() {
    Map<String, String> trusted =
        new ProjectPython(List.of(), host.environment()).trustedEnvironment();
    OtherPythons pythons = new OtherPythons(trusted, files(), Optional.empty());
    List<Interpreter> all = new ArrayList<>(pythons.all());
    try {
      all.add(pythons.named(BuildRequest.DEFAULT_PYTHON));
    } catch (AsamanException _) {
      // PATH has no python3.
    }
    return all;
  }

  /// Shows each note and warning once.
  public static Listener once(Listener listener) {
    Set<Event> seen = ConcurrentHashMap.newKeySet();
    return event -> {
      if (!(event instanceof Event.Note || event instanceof Event.Warning) || seen.add(event)) {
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
    if (request.sandbox() == SandboxChoice.NONE && !request.settings().toolchain().hermetic()) {
      listener.on(
          new Event.Warning("without a sandbox, builds can read and change all your files"));
    }
  }

  private Optional<RootSystem> root(BuildRequest request) {
    if (request.root().isPresent()) {
      requireSandbox(request); // before an image is downloaded
    }
    return request
        .root()
        .map(where ->
            RootSystem.start(
                host.store(),
                new Roots(host.store()).open(where, host.environment()),
                where,
                request.sandbox(),
                host.environment()));
  }

  /// Asks the interpreters and the compilers at the same time. The cache keeps the compilers'
  /// answer for the builds.
  private List<Interpreter> probeHost(BuildRequest request) {
    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
      Future<?> _ = beside.submit(() -> Toolchains.find(host.environment(), files()));
      return interpreters(request, Optional.empty());
    }
  }

  /// All that are named, each once.
  private List<Interpreter> interpreters(BuildRequest request, Optional<RootSystem> root) {
    Map<Path, Interpreter> byPath = new LinkedHashMap<>();
    for (String python : request.pythonsOrDefault()) {
      Interpreter interpreter = interpreter(python, root);
      byPath.putIfAbsent(interpreter.executable(), interpreter);
    }
    return List.copyOf(byPath.values());
  }

  /// Images for building wheels have no `python3` on their PATH, but one of each version elsewhere.
  private Interpreter interpreter(String python, Optional<RootSystem> root) {
    OtherPythons pythons = new OtherPythons(host.environment(), files(), root);
    try {
      return pythons.named(python);
    } catch (AsamanException e) {
      return root.filter(_ -> python.equals(BuildRequest.DEFAULT_PYTHON)).stream()
          .flatMap(_ -> pythons.find().stream())
          .filter(Interpreter::isStable)
          .max(Comparator.comparing(found -> Version.parse(found.minorVersion())))
          .orElseThrow(() -> e);
    }
  }

  private HostFiles files() {
    return HostFiles.remembered(host.store());
  }

  private static void requireOnePython(BuildRequest request) {
    refuseIf(
        request.pythons().size() > 1,
        "--python is given several times, and this takes one",
        "run it for each of them");
  }

  private Turn onlyTurn(BuildRequest request, Listener listener) {
    requireOnePython(request);
    return turns(request, listener).getFirst();
  }

  /// A turn for each interpreter that is built for.
  private List<Turn> turns(BuildRequest request, Listener listener) {
    Optional<BuildLock> bundled = request.bundle().map(file -> Bundle.take(file, host.store()));
    List<ToolchainChoice> hermetic = hermetic(request).toBuild(bundled);
    return hermetic.isEmpty()
        ? plainTurns(request, bundled)
        : hermetic.stream()
            .map(toolchain -> hermeticTurn(request, toolchain, bundled, false, listener))
            .toList();
  }

  private List<Turn> plainTurns(BuildRequest request, Optional<BuildLock> bundled) {
    Optional<RootSystem> root = root(request);
    return (root.isPresent() ? interpreters(request, root) : probeHost(request))
        .stream()
            .map(interpreter ->
                Turn.of(host, request, root, interpreter, request.packages().selection(), bundled))
            .toList();
  }

  /// The files are read twice: they name the index that has conda's client, which gets the Python.
  private Turn hermeticTurn(
      BuildRequest request,
      ToolchainChoice toolchain,
      Optional<BuildLock> bundled,
      boolean anew,
      Listener listener) {
    Interpreter helper = hermetic(request).helper(toolchain);
    requireSandbox(request);
    BuildSetup pinned =
        Turn.of(
                host,
                request.with(toolchain),
                Optional.empty(),
                helper,
                request.packages().selection(),
                bundled)
            .setup(Optional.empty())
            .pinned(anew, listener);
    return Turn.of(
        host,
        request.with(pinned.settings().toolchain()),
        pinned.root(),
        pinned.interpreter(),
        request.packages().selection(),
        bundled);
  }

  private HermeticChoice hermetic(BuildRequest request) {
    return new HermeticChoice(
        request, new OtherPythons(host.environment(), files(), Optional.empty()));
  }

  /// Others get the same wheels only with a lock, so a hermetic build writes those that are
  /// missing.
  private void lockIfHermetic(BuildRequest request, Listener listener) throws InterruptedException {
    if (!request.settings().toolchain().hermetic() || request.lockedBy().isPresent()) {
      return;
    }
    Map<Path, BuildRequest> locks = new LinkedHashMap<>();
    request.requirements().stream()
        .filter(file -> PipedInput.text(file).isEmpty())
        .forEach(file -> locks.put(LockFile.of(file), request.only(List.of(file), List.of())));
    request
        .projects()
        .forEach(folder ->
            locks.put(LockFile.ofProject(folder), request.only(List.of(), List.of(folder))));
    if (locks.size()
        < request.requirements().size() + request.projects().size() + request.sources().size()) {
      listener.on(
          new Event.Warning(
              "an sdist or a pipe gets no lock, so others may build other wheels; list it in a requirements file"));
    }
    locks.keySet().removeIf(Files::exists);
    for (var lock : locks.entrySet()) {
      try {
        boolean _ =
            LockFile.write(lock(lock.getValue(), LockChoice.USUAL, listener), lock.getKey());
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
        new VerifyPythons(
                request.with(List.of(), request.settings()),
                host.environment(),
                files(),
                root(request))
            .find(listener),
        host.environment());
  }
}
