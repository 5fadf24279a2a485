package org.asaman.engine.lock;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.asaman.engine.builder.BuildTools;
import org.asaman.engine.builder.PackageSources;
import org.asaman.engine.builder.PublishedWheels;
import org.asaman.engine.environment.BuildPin;
import org.asaman.engine.environment.BuildRequirements;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.fetch.Sources;
import org.asaman.engine.frontend.Frontend;
import org.asaman.engine.frontend.PackageCrates;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockMaker;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.lockfile.LockedRequirement;
import org.asaman.engine.plan.LockPlan;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.Pins;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.process.ValueOrProblem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;

/// Makes the lock of a requirements file: asks every backend, and if the chain is wanted that of
/// every build requirement, of theirs, and so on. Only build tools without a wheel are built.
public final class LockRun {
  private final SortedMap<Release, LockedPackage> packages = new TreeMap<>();

  /// The files of all build requirements that were found so far.
  private final Map<Release, LockedRequirement> requirements = new ConcurrentHashMap<>();

  private final LockPlan plan;
  private final Sources archives;
  private final PackageSources sources;
  private final BuildTools tools;
  private final Frontend frontend;
  private final PublishedWheels publishedWheels;
  private final LockEntries entries;
  private final Listener listener;

  public LockRun(
      LockPlan plan,
      Sources archives,
      PackageSources sources,
      BuildTools tools,
      Frontend frontend,
      PublishedWheels publishedWheels,
      LockEntries entries,
      Listener listener) {
    this.plan = plan;
    this.archives = archives;
    this.sources = sources;
    this.tools = tools;
    this.frontend = frontend;
    this.publishedWheels = publishedWheels;
    this.entries = entries;
    this.listener = listener;
  }

  private record Fetched(SdistRequest wanted, SourcePackage source) {}

  /// Makes the lock, or throws with every problem of every package.
  public BuildLock run() throws InterruptedException {

    listener.on(new Event.Planned(plan.unlocked().packages().size()));
    for (LockedPackage kept : plan.requested()) {
      packages.put(kept.release(), kept.withRequested(true));
    }
    List<DistributionFile> published = publishedWheels.fetchAll(plan.unlocked().published());
    lock(plan.unlocked().packages().stream().map(PackagePlan::wanted).toList());
    for (List<SdistRequest> chain = missing(); !chain.isEmpty(); chain = missing()) {
      listener.on(new Event.Planned(chain.size()));
      lock(chain);
    }
    SortedMap<Release, LockedRequirement> files = new TreeMap<>(plan.old());
    requirements.forEach((release, now) -> files.merge(release, now, LockedRequirement::with));
    return LockMaker.make(
            plan.unlocked().python(),
            plan.fromSource(),
            packages,
            files,
            plan.config().seeds(),
            plan.config().binaries())
        .with(plan.unlocked().system().toolchain())
        .withPublished(published);
  }

  /// The build requirements that have no package yet; those that were locked before are kept.
  private List<SdistRequest> missing() {
    Map<Release, SdistRequest> missing = new LinkedHashMap<>();
    Deque<LockedPackage> users = new ArrayDeque<>(packages.values());
    while (!users.isEmpty()) {
      for (Release release : users.remove().buildRequirements()) {
        LockedPackage kept = plan.kept().get(release);
        if (packages.containsKey(release) || !needsPackage(release)) {
          continue;
        }
        if (kept == null) {
          missing.computeIfAbsent(release, this::forBuild);
        } else {
          packages.put(release, kept);
          users.add(kept);
        }
      }
    }
    return List.copyOf(missing.values());
  }

  /// A tool from a folder of the project changes with each commit, so no lock describes its build.
  private boolean needsPackage(Release tool) {
    if (!requirement(tool).isSource()) {
      return plan.fromSource() && !plan.config().binaries().contains(tool.name());
    }
    boolean folder = requirement(tool).isFromProject();
    refuseIf(
        folder && plan.fromSource(),
        "--build-deps=source cannot pin the source of " + tool.name(),
        "leave that option out");
    return !folder;
  }

  private LockedRequirement requirement(Release release) {
    return Objects.requireNonNull(requirements.getOrDefault(release, plan.old().get(release)));
  }

  private SdistRequest forBuild(Release release) {
    LockedRequirement requirement = requirement(release);
    List<Hash> hashes =
        requirement.files().stream()
            .filter(file -> !file.isWheel())
            .flatMap((DistributionFile file) -> file.hashes().stream())
            .toList();
    return new SdistRequest.ForBuild(
        release,
        hashes,
        plan.config(),
        requirement.files().stream().findFirst().filter(_ -> requirement.isSource()));
  }

  private void lock(List<SdistRequest> wanted) throws InterruptedException {
    List<ValueOrProblem<Fetched>> fetched =
        Parallel.fetch(wanted, want -> attempt(want, "fetch", () -> fetch(want)));
    List<Fetched> read = fetched.stream().flatMap(result -> result.value().stream()).toList();
    Optional<Instant> newest =
        Stream.concat(
                packages.values().stream().flatMap(p -> p.sdist().uploadTime().stream()),
                read.stream().flatMap(one -> one.source().sdist().uploadTime().stream()))
            .max(Comparator.naturalOrder());
    List<ValueOrProblem<LockedPackage>> locked =
        Parallel.build(
            plan.unlocked().request().settings().jobs(),
            read,
            one -> attempt(one.wanted(), "ask", () -> lock(one, newest)));
    ValueOrProblem.requireAll(Stream.concat(fetched.stream(), locked.stream()));
    locked.stream()
        .flatMap(result -> result.value().stream())
        .forEach(entry -> packages.merge(entry.release(), entry, (a, b) -> a.requested() ? a : b));
  }

  /// Runs a step. Its error names the line that asks for the package.
  private <T> ValueOrProblem<T> attempt(
      SdistRequest wanted, String phase, ValueOrProblem.Step<T> step) throws InterruptedException {
    listener.on(new Event.Phase(wanted.subject(), phase));
    ValueOrProblem<T> result = ValueOrProblem.of(wanted.subject(), listener, step);
    return new ValueOrProblem<>(result.value(), result.problem().map(wanted::located));
  }

  private PackagePlan unpinned(SdistRequest wanted) {
    return new PackagePlan(
        wanted, new Pins.None(), plan.unlocked().inputs().getFirst().installer());
  }

  private Fetched fetch(SdistRequest wanted) throws InterruptedException {
    if (wanted instanceof SdistRequest.ForBuild build && build.hashes().isEmpty()) {
      throw new AsamanException(
          new Problem.NotFound(
              "source distribution of " + build.release().subject(),
              "on the index",
              "use its wheel with --allow-binary " + build.release().name()));
    }
    SourcePackage source = sources.fitting(sources.read(unpinned(wanted)));
    listener.on(new Event.Waiting(wanted.subject()));
    return new Fetched(wanted, source);
  }

  /// Asks the package's backend and locks what it needs.
  private LockedPackage lock(Fetched fetched, Optional<Instant> newest)
      throws InterruptedException {
    PackagePlan open = unpinned(fetched.wanted());
    SourcePackage source = sources.withPins(open, fetched.source());
    Frontend.Attempt attempt =
        frontend.ask(source, tools.of(open, source, newest, tools.wheels(open), true));
    BuildRequirements resolved = attempt.requirements();
    resolved
        .dateWarnings(archives.index())
        .forEach(warning -> listener.on(new Event.Warning(source.subject() + ": " + warning)));
    for (BuildPin pin : resolved.pins()) {
      if (!requirements.containsKey(pin.release())) {
        requirements.put(pin.release(), entries.requirement(source, pin));
      }
    }
    LockedPackage entry =
        new LockedPackage(
            source.release(),
            Optional.of(
                entries.sdist(
                    source,
                    fetched.wanted() instanceof SdistRequest.Line line
                        ? Optional.of(line.line())
                        : Optional.empty())),
            !(fetched.wanted() instanceof SdistRequest.ForBuild),
            resolved.asOf(),
            resolved.undated(),
            source.buildSystem().backend(),
            source.buildSystem().backendPath(),
            source.requires(),
            attempt.dynamic(),
            resolved.pins().stream().map(BuildPin::release).toList(),
            source.config().facts(),
            PackageCrates.locked(attempt.crates(), archives.store()),
            source.pins(),
            source.installer());
    listener.on(new Event.Finished(fetched.wanted().subject(), Event.Outcome.LOCKED, ""));
    return entry;
  }
}
