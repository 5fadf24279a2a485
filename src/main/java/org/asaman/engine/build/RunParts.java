package org.asaman.engine.build;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.crates.Crates;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.environment.BuildRequirements;
import org.asaman.engine.environment.Environments;
import org.asaman.engine.environment.IndexWheels;
import org.asaman.engine.environment.PublicIndex;
import org.asaman.engine.environment.Resolver;
import org.asaman.engine.environment.ToolWheels;
import org.asaman.engine.environment.UvTool;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.exec.Executor;
import org.asaman.engine.exec.LocalExecutor;
import org.asaman.engine.exec.RootSystem;
import org.asaman.engine.exec.Toolchains;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.fetch.Sources;
import org.asaman.engine.hermetic.PinCheck;
import org.asaman.engine.hermetic.PinChooser;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexOptions;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.index.Once;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.index.PinnedFiles;
import org.asaman.engine.index.PipConfiguration;
import org.asaman.engine.index.SdistFinder;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockedSettings;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.remote.ActionCache;
import org.asaman.engine.remote.Cluster;
import org.asaman.engine.store.HostFiles;
import org.asaman.engine.store.Store;
import org.asaman.engine.toolchain.CondaForge;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.engine.toolchain.Rattler;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.requirements.Version;

/// Everything that the runs of one setup work with, put together; what may turn out not to be
/// needed is made when it is.
final class RunParts {
  final BuildSetup setup;
  final Store store;
  final Settings settings;
  final Interpreter interpreter;
  final Listener listener;
  final Lazy<IndexConfiguration> configuration;
  final PackageIndex sdistIndex;
  final PackageIndex buildIndex;
  final Sources sources;
  final IndexWheels offered;
  final PinnedFiles pinnedSources;
  final PinnedFiles pinnedWheels;
  final PinnedTools pinnedTools;
  final Lazy<PinCheck> condaPins;
  final UvTool uv;
  final Resolver resolver;
  final Environments environments;
  final PackageCrates crates;
  final ActionCache cache;
  final Supplier<Toolchains> toolchains;
  final RunToolchain toolchain;
  final BuildActions actions;
  final BuildLogs logs;
  final CanonicalForms forms;
  final Attempts attempts = new Attempts(this);
  final Repairs repairs;
  final WheelMaker maker = new WheelMaker(this);
  final SourceTools sourceTools = new SourceTools(this);

  private final boolean anew;
  private final Supplier<Toolchains> ownTools;
  private final Once<Optional<RootSystem>, LocalExecutor> executors = new Once<>();
  private final Lazy<Optional<BuildRecord.Root>> rootFacts;
  private final Map<SourcePackage.SdistFile, Lazy<Optional<Instant>>> uploads =
      new ConcurrentHashMap<>();
  private final Map<Path, IndexWheels> locked = new ConcurrentHashMap<>();

  /// @param anew whether the index is asked also for what was resolved before
  RunParts(BuildSetup setup, Listener listener, boolean anew) {
    this.setup = setup;
    this.store = setup.host().store();
    this.settings = setup.settings();
    this.interpreter = setup.interpreter();
    this.listener = listener;
    this.anew = anew;
    Optional<RootSystem> root = setup.root();
    Map<String, String> environment = setup.host().environment();

    Lazy<IndexConfiguration> sdists = new Lazy<>(() -> ask(setup.sdistIndex()));
    boolean same = setup.sdistIndex().equals(setup.buildIndex());
    this.configuration = same ? sdists : new Lazy<>(() -> ask(setup.buildIndex()));
    this.sdistIndex = index(setup.sdistIndex(), sdists);
    this.buildIndex = same ? sdistIndex : index(setup.buildIndex(), configuration);
    this.sources =
        new Sources(store, sdistIndex, setup.prereleases(), Version.parse(interpreter.version()));
    this.offered = new IndexWheels(store, buildIndex, interpreter);
    this.pinnedSources = new PinnedFiles(store, sdistIndex, listener);
    this.pinnedWheels = same ? pinnedSources : new PinnedFiles(store, buildIndex, listener);
    this.pinnedTools = new PinnedTools(store, interpreter.markers());
    this.uv = UvTool.of(setup.host().uv(), store, configuration, environment);
    this.resolver = new Resolver(uv, buildIndex, interpreter, Clock.systemUTC(), anew);
    this.environments = new Environments(uv, interpreter);

    this.ownTools =
        new Lazy<>(() ->
            root.isPresent()
                ? Toolchains.NONE
                : Toolchains.find(environment, HostFiles.remembered(store)));
    this.toolchains =
        root.isEmpty() && executesElsewhere()
            ? new Lazy<>(() -> setup.cluster().orElseThrow().toolchains(expected(root)))
            : ownTools;
    this.cache = new ActionCache(store, setup.cluster().map(Cluster::results));
    this.toolchain =
        new RunToolchain(settings.toolchain(), root, new Lazy<>(this::condaForge), anew);
    this.crates =
        new PackageCrates(
            store,
            source ->
                new Crates(
                    store,
                    () -> here(source),
                    interpreter.binary().toString(),
                    interpreter.libraryPath(),
                    interpreter.fingerprint() + (toolchain.isHermetic() ? source.pins() : ""),
                    environment,
                    () -> configuration.get().trust().file(environment),
                    setup.offline(),
                    toolchain::rust),
            listener);
    this.condaPins =
        new Lazy<>(() -> new PinCheck(store, toolchain.channel(), interpreter.markers(), listener));
    this.actions = new BuildActions(setup, toolchain);
    this.logs =
        new BuildLogs(
            store,
            new Lazy<>(() ->
                toolchain.isHermetic()
                    ? SystemPackages.CONDA_FORGE
                    : SystemPackages.in(
                        path -> root.map(system -> system.root().at(path)).orElse(Path.of(path)))),
            settings.isolation());
    this.forms = new CanonicalForms(store, settings.epoch());
    this.repairs = new Repairs(this, new RepairActions(this));
    this.rootFacts =
        new Lazy<>(() ->
            root.filter(_ -> !toolchain.isHermetic())
                .map(system -> new RootFacts(system.root()).read()));
  }

  /// All that decides what a source gives, beside the source.
  String conditions() {
    return String.join(
        "\n",
        setup.host().program(),
        uv.version(),
        actions.salt(toolchains.get()),
        interpreter.markers().toString(),
        sdistIndex.places(),
        buildIndex.places(),
        String.valueOf(settings.epoch()),
        settings.asOf().toString(),
        settings.buildDeps() + (settings.raw() ? " raw" : ""));
  }

  /// Fetches and reads the source of a job, with the installer's settings for it.
  SourcePackage source(Job job) throws InterruptedException {
    SourcePackage source =
        job.wanted() instanceof SdistRequest.Line line
                && line.line().target() instanceof Target.Git git
            ? new GitDependency(this, line, git, job.installer()).source()
            : sources.get(job.wanted());
    job.pinFile().ifPresent(file -> requireListed(file, job.wanted(), source));
    job.locked()
        .ifPresent(lock ->
            new LockedSettings(store, lock.pinFile())
                .require(lock.entry(), job.installer().of(source.name())));
    return source.with(job.settings(source.name()));
  }

  /// Checks a pinned sdist with the index, unless the user's own line names its hash or its place.
  void requireListed(PinFile from, SdistRequest wanted, SourcePackage source) {
    Optional<DistributionFile> pinned =
        switch (wanted) {
          case SdistRequest.Line one -> one.known().filter(_ -> !one.line().pinsSdist());
          case SdistRequest.ForBuild tool -> tool.known();
          case SdistRequest.File _ -> Optional.empty();
        };
    pinned.ifPresent(file ->
        (wanted instanceof SdistRequest.ForBuild ? pinnedWheels : pinnedSources)
            .require(
                new PinnedFiles.Pin(
                    from,
                    source.release(),
                    file.filename(),
                    source.sdist().digest(),
                    Optional.of(file.url())
                        .filter(_ -> from.kind() != PinFile.Kind.RECORD_OR_RECIPE))));
  }

  /// The source with the pins of its job, once they are checked.
  SourcePackage withPins(SourcePackage source, Job job) {
    SourcePackage pinned = withPins(source, job.pins());
    job.pinFile().ifPresent(file -> checkPins(file, pinned));
    return pinned;
  }

  void checkPins(PinFile file, SourcePackage source) {
    toolchain.pinned(source).ifPresent(packages -> condaPins.get().require(file, source, packages));
  }

  /// Where the build tools of a job come from.
  RequirementSource requirements(Job job, SourcePackage source, Optional<Instant> newest) {
    if (!settings.isolation()) {
      return new RequirementSource.Installed();
    }
    return job.recorded()
        .<RequirementSource>flatMap(Job.Recorded::requirements)
        .or(() ->
            job.locked()
                .map(lock ->
                    sourceTools.locked(
                        source,
                        RequirementSource.Locked.of(source, lock, interpreter),
                        lock.lock(),
                        job.installer())))
        .or(() -> job.project().map(sdist -> sdist.tools().of(source, this)))
        .orElseGet(() -> resolved(source, newest, job.installer()));
  }

  /// Refuses a source that says it is for other interpreters, as pip does.
  SourcePackage fitting(SourcePackage source) {
    String python = interpreter.version();
    source
        .requiresPython()
        .filter(text -> !SdistFinder.allows(text, Version.parse(python)))
        .ifPresent(text -> {
          throw new AsamanException(
              new Problem.BadInterpreter(
                  interpreter.executable().toString(),
                  "is Python " + python + ", but " + source.subject() + " requires " + text,
                  "pass another one with --python"));
        });
    return source;
  }

  /// The source with the compilers and libraries that it gets for itself, if the run is hermetic.
  ///
  /// @param pinned what a lock or a record names; without it they are chosen now
  SourcePackage withPins(SourcePackage source, Optional<PackagePins> pinned) {
    if (!toolchain.isHermetic()) {
      return source;
    }
    return source.with(
        pinned.orElseGet(() ->
            new PinChooser(
                    store,
                    toolchain.channel(),
                    toolchain.pinned().orElseThrow(),
                    sdistIndex,
                    interpreter.markers(),
                    anew)
                .of(source)));
  }

  /// The wheels of build requirements: as a job's lock names them, or as the index offers them.
  ToolWheels wheels(Job job) {
    return job.locked()
        .map(lock -> wheels(lock.pinFile(), lock.lock()))
        .or(() -> job.project().map(sdist -> sdist.tools().wheels(this)))
        .or(() -> job.recorded().map(record -> offered.checkedBy(pinnedWheels, record.file())))
        .orElse(offered);
  }

  ToolWheels wheels(PinFile file, BuildLock lock) {
    return locked
        .computeIfAbsent(file.path(), _ -> offered.knowing(lock::files))
        .checkedBy(pinnedWheels, file);
  }

  /// Build requirements as of the moment that was asked for, or else of the sdist's upload.
  ///
  /// @param newest the newest upload time of all sdists of the run
  RequirementSource resolved(
      SourcePackage source, Optional<Instant> newest, InstallerConfig installer) {
    return new RequirementSource.Resolved(
        new Lazy<>(() -> settings.asOf().map(List::of).orElseGet(() -> dates(source, newest))),
        installer,
        true);
  }

  /// The lock's date stands in for the index's. A mirror may lack the tools of that day, so today
  /// remains the last choice.
  private List<AsOf> dates(SourcePackage source, Optional<Instant> newest) {
    Optional<Instant> uploaded =
        uploads
            .computeIfAbsent(source.sdist(), _ -> new Lazy<>(() -> sources.uploadTime(source)))
            .get();
    return Stream.of(uploaded.or(source::lockedTime), uploaded)
        .distinct()
        .flatMap(time -> AsOf.choices(time, newest, interpreter, Instant.now()).stream())
        .toList();
  }

  /// Names the build tools that the date may not hold for.
  List<String> dateWarnings(BuildRequirements tools) {
    return Stream.concat(tools.dateWarning().stream(), tools.linkWarning(sources.index()).stream())
        .toList();
  }

  BuildRecord record(BuiltWheel wheel, Supplier<Toolchains> toolchains) {
    return new RecordMaker(this, wheel, rootFacts.get(), toolchains).make();
  }

  private PackageIndex index(IndexOptions options, Supplier<IndexConfiguration> asked) {
    return setup
        .offline()
        .map(PackageIndex::none)
        .orElseGet(() -> new PackageIndex(options, asked, setup.host().environment()));
  }

  /// What pip is configured to use, with what the user said over it; says what of it is not used.
  private IndexConfiguration ask(IndexOptions options) {
    Map<String, String> environment = setup.host().environment();
    HostFiles files = HostFiles.remembered(store);
    IndexConfiguration asked =
        PipConfiguration.of(
                Optional.of(interpreter).filter(_ -> setup.root().isEmpty()), environment, files)
            .with(options, new PublicIndex(setup.host().uv(), files));
    asked.notTaken().forEach(line -> listener.on(new Event.Note(line)));
    return asked;
  }

  boolean executesElsewhere() {
    return setup.cluster().map(Cluster::executes).orElse(false);
  }

  /// A cluster evaluates all actions but those that use the network, which no worker is asked for:
  /// they are evaluated here where that shows the same system, that of a root.
  Executor executor(SourcePackage source) {
    if (!executesElsewhere()) {
      return here(source);
    }
    Executor there = setup.cluster().orElseThrow().executor(expected(source));
    return (action, phases) -> {
      if (!action.conditions().network()) {
        return there.execute(action, phases);
      }
      if (setup.root().isEmpty()) {
        throw new AsamanException(
            new Problem.NoSandbox(
                "its settings allow the network (allow-network), and builds on a server have none",
                "add --root to build it here, or leave out --remote"));
      }
      return here(source).execute(action, phases);
    };
  }

  /// What workers must have in common with this machine.
  Cluster.Expected expected(SourcePackage source) {
    return expected(toolchain.root(source));
  }

  private Cluster.Expected expected(Optional<RootSystem> root) {
    List<Path> files = new ArrayList<>();
    if (root.isEmpty()) {
      files.add(interpreter.binary());
      files.addAll(interpreter.libraries());
    }
    return new Cluster.Expected(
        interpreter.binary().toString(),
        interpreter.libraryPath(),
        files,
        root.map(RootSystem::root));
  }

  private LocalExecutor here(SourcePackage source) {
    Optional<RootSystem> root = toolchain.root(source);
    return executors.get(root, () -> start(root));
  }

  private LocalExecutor start(Optional<RootSystem> system) {
    try {
      return system
          .map(root -> LocalExecutor.start(store, root))
          .orElseGet(() ->
              LocalExecutor.start(
                  store,
                  setup.sandbox(),
                  interpreter.paths(),
                  ownTools.get(),
                  setup.host().environment()));
    } catch (AsamanException e) {
      throw new SetupException(e);
    }
  }

  private CondaForge condaForge() {
    Rattler client =
        new Rattler(
            store, buildIndex, interpreter, uv::networkVariables, settings.toolchain().mirror());
    return new CondaForge(store, client, setup.offline(), listener);
  }
}
