package org.asaman.engine.build;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.asaman.engine.event.Listener;
import org.asaman.engine.exec.RootFolder;
import org.asaman.engine.exec.RootSystem;
import org.asaman.engine.exec.SandboxChoice;
import org.asaman.engine.index.IndexOptions;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.remote.Cluster;
import org.asaman.engine.store.HostFiles;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;

/// What the builds of a run with one interpreter are to be like; [RunParts] puts together what they
/// need.
///
/// @param root the root file system that builds run in, if it is not this machine
/// @param cluster other machines that build, or share what was built, if there are any
/// @param sdistIndex what the user said about the index of sdists
/// @param buildIndex what the user said about the index of build requirements
/// @param offline where everything is taken from, if no network is used at all: `in bundle.tar`
/// @param prereleases the projects of which a pre-release may be chosen
public record BuildSetup(
    BuildHost host,
    Interpreter interpreter,
    Settings settings,
    SandboxChoice sandbox,
    Optional<RootSystem> root,
    Optional<Cluster> cluster,
    IndexOptions sdistIndex,
    IndexOptions buildIndex,
    Optional<String> offline,
    Predicate<ProjectName> prereleases) {

  /// Builds all that is wanted, and brings the wheels with their records into the output folder.
  ///
  /// @param earlier what the interpreters before this one gave in the same run
  public List<Outcome> build(List<Job> jobs, EarlierWheels earlier, Listener listener)
      throws InterruptedException {
    RunParts parts = parts(jobs, listener);
    if (settings.isolation() && jobs.stream().anyMatch(job -> job.locked().isEmpty())) {
      parts.configuration.begin(); // asking pip takes as long as all else where nothing changed
    }

    return new BuildRun<>(parts, new PackageBuild(parts, earlier, jobs), jobs).run();
  }

  /// Brings published wheels into the output folder.
  public List<Outcome> take(List<PublishedWheels.Request> wanted, Listener listener)
      throws InterruptedException {
    return wanted.isEmpty()
        ? List.of()
        : new PublishedWheels(new RunParts(this, listener, false)).place(wanted);
  }

  /// What a run with this setup gave before.
  public RunMemory memory(String wanted, BooleanSupplier unchanged, Listener listener) {
    RunParts parts = new RunParts(this, _ -> {}, false);
    return new RunMemory(
        host.store(), settings.output(), parts.conditions() + "\n" + wanted, unchanged, listener);
  }

  /// Builds all that is wanted, and gives each wheel to be built again.
  ///
  /// @param place whether the wheels are also brought into the output folder
  public <T> List<T> rebuild(
      List<Job> jobs,
      boolean place,
      boolean anew,
      Function<Rebuilds, WheelHandler<T>> handler,
      Listener listener)
      throws InterruptedException {
    RunParts parts = parts(jobs, listener);
    WheelHandler<T> then = handler.apply(new Rebuilds(parts, anew, ProjectSdist.byDigest(jobs)));
    return new BuildRun<>(
            parts,
            place
                ? new PlacedFirst<>(new PackageBuild(parts, new EarlierWheels(), jobs), then)
                : then,
            jobs)
        .run();
  }

  /// Brings a wheel into the output folder before it is built again.
  private record PlacedFirst<T>(PackageBuild place, WheelHandler<T> then)
      implements WheelHandler<T> {
    @Override
    public T wheel(BuiltWheel wheel) throws InterruptedException {
      Outcome _ = place.wheel(wheel);
      return then.wheel(wheel);
    }

    @Override
    public T failed(Outcome.Failed why) {
      return then.failed(why);
    }
  }

  /// Makes the source distribution of a project's folder, and returns the job that builds its
  /// wheel.
  ///
  /// @param lockedBy the option that requires the project's lock
  /// @param earlier the job of an earlier Python, whose source distribution is used instead
  public Job job(
      Path project,
      InstallerConfig installer,
      Optional<String> lockedBy,
      boolean strict,
      Optional<Job> earlier,
      Listener listener)
      throws InterruptedException {
    Optional<BuildLock> lock =
        settings.isolation() ? LockFile.readProject(project) : Optional.empty();
    BuildSetup setup =
        lock.flatMap(BuildLock::toolchain)
            .filter(pinned -> settings.toolchain().allows(Optional.of(pinned)))
            .map(pinned -> with(pinned, listener))
            .orElse(this);
    return new ProjectBuild(new RunParts(setup, listener, false), project, installer, strict)
        .job(lock, lockedBy, earlier);
  }

  /// Pins the build tools of a project's folder.
  ///
  /// @param old is kept if it still holds
  public BuildLock lock(
      Path project, InstallerConfig installer, Optional<BuildLock> old, Listener listener)
      throws InterruptedException {
    return new ProjectLock(new RunParts(this, listener, true), project, installer).make(old);
  }

  /// What makes wheels of another's again, with this interpreter.
  public RecipeBuilds recipeBuilds(Listener listener) {
    return new RecipeBuilds(new RunParts(this, listener, false));
  }

  /// The same with another interpreter.
  public BuildSetup with(Interpreter other) {
    return with(other, settings, root);
  }

  /// The index of sdists, and of the wheels beside them.
  public PackageIndex sdistIndex(Listener listener) {
    return new RunParts(this, listener, false).sdistIndex;
  }

  /// Finds out every input of builds, and builds nothing.
  ///
  /// @param anew whether the index is asked also for what was resolved before
  public BuildLock lock(LockRun.Order order, boolean anew, Listener listener)
      throws InterruptedException {
    return new LockRun(new RunParts(this, listener, anew), order).run();
  }

  /// Fetches all that the builds of a lock need: the files by their names in the bundle.
  public SortedMap<String, Digest> bundle(
      BuildLock lock, List<Job> jobs, List<PublishedWheels.Request> published, Listener listener)
      throws InterruptedException {
    return new BundleRun(parts(jobs, listener)).run(lock, jobs, published);
  }

  /// The same with the packages that its settings ask for.
  ///
  /// @param anew whether conda-forge is asked also for what was resolved before
  public BuildSetup pinned(boolean anew, Listener listener) {
    requireHermeticOptions();
    return with(new RunParts(this, listener, anew).toolchain.pinned().orElseThrow(), listener);
  }

  /// The same with these compilers. Hermetic packages bring their own root and Python.
  BuildSetup with(PinnedToolchain toolchain, Listener listener) {
    Settings pinned = settings.with(settings.toolchain().with(toolchain));
    if (!toolchain.spec().isHermetic() || (root.isPresent() && pinned.equals(settings))) {
      return with(interpreter, pinned, root);
    }
    requireHermeticOptions();
    RootFolder folder = new RunParts(this, listener, false).toolchain.channel().root(toolchain);
    RootSystem system = RootSystem.startPinned(host.store(), folder, sandbox, host.environment());
    String python = "python" + toolchain.spec().python();
    return with(
        Interpreter.probe(python, host.environment(), system, HostFiles.remembered(host.store())),
        pinned,
        Optional.of(system));
  }

  private void requireHermeticOptions() {
    Map<String, Boolean> options = new LinkedHashMap<>();
    options.put("--root", root.isPresent() && !settings.toolchain().hermetic());
    options.put("--sandbox none", sandbox == SandboxChoice.NONE);
    options.put("--no-isolation", !settings.isolation());
    options.put("--raw", settings.raw());
    options.forEach((option, given) ->
        AsamanException.refuseIf(
            given, option + " cannot give the bytes of a hermetic build", "leave it out"));
  }

  BuildSetup with(Interpreter python, Settings other, Optional<RootSystem> system) {
    return new BuildSetup(
        host,
        python,
        other,
        sandbox,
        system,
        cluster,
        sdistIndex,
        buildIndex,
        offline,
        prereleases);
  }

  /// The parts of a run, with the toolchain that the locks or records of its jobs name.
  private RunParts parts(List<Job> jobs, Listener listener) {
    List<Optional<PinnedToolchain>> named =
        jobs.stream()
            .map(Job::toolchain)
            .filter(pinned -> pinned.isPresent() || settings.toolchain().spec().isEmpty())
            .distinct()
            .toList();
    AsamanException.refuseIf(
        named.size() > 1,
        "these targets are pinned to different toolchains",
        "run the command for each of them");
    BuildSetup setup =
        named.stream()
            .flatMap(Optional::stream)
            .findFirst()
            .map(pinned -> with(pinned, listener))
            .orElse(this);
    RunParts parts = new RunParts(setup, listener, false);
    var _ = parts.toolchain.pinned(); // a wrong version is one error, not one for each package
    return parts;
  }
}
