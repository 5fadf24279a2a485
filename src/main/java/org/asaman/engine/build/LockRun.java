package org.asaman.engine.build;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.asaman.engine.environment.BuildPin;
import org.asaman.engine.environment.BuildRequirements;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.event.Event;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.Hashes;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockMaker;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.lockfile.LockedRequirement;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.Target;

/// Makes the lock of a requirements file: asks every backend, and if the chain is wanted that of
/// every build requirement, of theirs, and so on. Only build tools without a wheel are built.
public final class LockRun {
  private final RunParts parts;
  private final Order order;
  private final SortedMap<Release, LockedPackage> packages = new TreeMap<>();

  /// The files of all build requirements that were found so far.
  private final Map<Release, LockedRequirement> requirements = new ConcurrentHashMap<>();

  LockRun(RunParts parts, Order order) {
    this.parts = parts;
    this.order = order;
  }

  /// What is to be locked.
  ///
  /// @param folder where the lock will lie
  /// @param fromSource whether the chain is wanted
  /// @param lines that no package of an old lock holds for
  /// @param requested the packages of an old lock that hold for the other lines
  /// @param kept all packages of an old lock that still hold
  /// @param old the files of their build requirements
  public record Order(
      Path folder,
      boolean fromSource,
      List<SdistRequest> lines,
      List<LockedPackage> requested,
      Config config,
      InstallerConfig installer,
      List<PublishedWheels.Request> published,
      SortedMap<Release, LockedPackage> kept,
      SortedMap<Release, LockedRequirement> old) {}

  private record Fetched(SdistRequest wanted, SourcePackage source) {}

  /// Makes the lock, or throws with every problem of every package.
  BuildLock run() throws InterruptedException {
    Optional<PinnedToolchain> toolchain = parts.toolchain.pinned();
    parts.listener.on(new Event.Planned(order.lines().size() + order.requested().size()));
    for (LockedPackage kept : order.requested()) {
      packages.put(kept.release(), kept.withRequested(true));
      parts.listener.on(
          new Event.Finished(kept.release().subject(), Event.Outcome.CACHED, "locked before"));
    }
    List<DistributionFile> published = new PublishedWheels(parts).fetchAll(order.published());
    lock(order.lines());
    for (List<SdistRequest> chain = missing(); !chain.isEmpty(); chain = missing()) {
      parts.listener.on(new Event.Planned(packages.size() + chain.size()));
      lock(chain);
    }
    SortedMap<Release, LockedRequirement> files = new TreeMap<>(order.old());
    requirements.forEach((release, now) -> files.merge(release, now, LockedRequirement::with));
    return LockMaker.make(
            parts.interpreter,
            order.fromSource(),
            packages,
            files,
            order.config().seeds(),
            order.config().binaries())
        .with(toolchain)
        .withPublished(published);
  }

  /// The build requirements that have no package yet; those that were locked before are kept.
  private List<SdistRequest> missing() {
    Map<Release, SdistRequest> missing = new LinkedHashMap<>();
    Deque<LockedPackage> users = new ArrayDeque<>(packages.values());
    while (!users.isEmpty()) {
      for (Release release : users.remove().buildRequirements()) {
        LockedPackage kept = order.kept().get(release);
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
      return order.fromSource() && !order.config().binaries().contains(tool.name());
    }
    boolean folder = requirement(tool).isFromProject();
    refuseIf(
        folder && order.fromSource(),
        "--build-deps=source cannot pin the source of " + tool.name(),
        "leave that option out");
    return !folder;
  }

  private LockedRequirement requirement(Release release) {
    return Objects.requireNonNull(requirements.getOrDefault(release, order.old().get(release)));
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
        order.config(),
        requirement.files().stream().findFirst().filter(_ -> requirement.isSource()));
  }

  private void lock(List<SdistRequest> wanted) throws InterruptedException {
    List<ValueOrProblem<Fetched>> fetched =
        Parallel.fetch(wanted, want -> attempt(want, "fetch", () -> fetch(want)));
    List<Fetched> sources = fetched.stream().flatMap(result -> result.value().stream()).toList();
    Optional<Instant> newest =
        Stream.concat(
                packages.values().stream().flatMap(p -> p.sdist().uploadTime().stream()),
                sources.stream().flatMap(one -> one.source().sdist().uploadTime().stream()))
            .max(Comparator.naturalOrder());
    List<ValueOrProblem<LockedPackage>> locked =
        Parallel.build(
            parts.settings.jobs(),
            sources,
            one -> attempt(one.wanted(), "ask", () -> lock(one, newest)));
    ValueOrProblem.requireAll(Stream.concat(fetched.stream(), locked.stream()));
    locked.stream()
        .flatMap(result -> result.value().stream())
        .forEach(entry -> packages.merge(entry.release(), entry, (a, b) -> a.requested() ? a : b));
  }

  /// Runs a step; a problem is told with the place that names what is wanted.
  private <T> ValueOrProblem<T> attempt(
      SdistRequest wanted, String phase, ValueOrProblem.Step<T> step) throws InterruptedException {
    parts.listener.on(new Event.Phase(wanted.subject(), phase));
    ValueOrProblem<T> result = ValueOrProblem.of(wanted.subject(), parts.listener, step);
    return new ValueOrProblem<>(result.value(), result.problem().map(wanted::located));
  }

  private Fetched fetch(SdistRequest wanted) throws InterruptedException {
    if (wanted instanceof SdistRequest.ForBuild build && build.hashes().isEmpty()) {
      throw new AsamanException(
          new Problem.NotFound(
              "source distribution of " + build.release().subject(),
              "on the index",
              "use its wheel with --allow-binary " + build.release().name()));
    }
    SourcePackage source =
        parts.fitting(parts.source(new Job(wanted, Optional.empty(), order.installer())));
    parts.listener.on(new Event.Waiting(wanted.subject()));
    return new Fetched(wanted, source);
  }

  /// Asks the package's backend and locks what it needs.
  private LockedPackage lock(Fetched fetched, Optional<Instant> newest)
      throws InterruptedException {
    SourcePackage source = parts.withPins(fetched.source(), Optional.empty());
    Attempts.Attempt attempt =
        ask(parts, source, parts.resolved(source, newest, order.installer()));
    BuildRequirements resolved = attempt.requirements();
    parts
        .dateWarnings(resolved)
        .forEach(
            warning -> parts.listener.on(new Event.Warning(source.subject() + ": " + warning)));
    for (BuildPin pin : resolved.pins()) {
      if (!requirements.containsKey(pin.release())) {
        requirements.put(pin.release(), requirement(parts, source, pin, order.folder()));
      }
    }
    LockedPackage entry =
        new LockedPackage(
            source.release(),
            Optional.of(
                sdist(
                    parts,
                    source,
                    fetched.wanted() instanceof SdistRequest.Line line
                        ? Optional.of(line.line())
                        : Optional.empty(),
                    order.folder())),
            !(fetched.wanted() instanceof SdistRequest.ForBuild),
            resolved.asOf(),
            resolved.undated(),
            source.buildSystem().backend(),
            source.buildSystem().backendPath(),
            source.requires(),
            attempt.dynamic(),
            resolved.pins().stream().map(BuildPin::release).toList(),
            source.config().facts(),
            PackageCrates.locked(attempt.crates(), parts.store),
            source.pins(),
            source.installer());
    parts.listener.on(new Event.Finished(fetched.wanted().subject(), Event.Outcome.LOCKED, ""));
    return entry;
  }

  static Attempts.Attempt ask(RunParts parts, SourcePackage source, RequirementSource from)
      throws InterruptedException {
    Attempts.Attempt attempt = parts.attempts.ask(source, from);
    return switch (Backend.answer(attempt.result(), parts.store)) {
      case Backend.Requires _ -> attempt;
      case Backend.Failed(String what) -> throw parts.logs.failed(source, attempt.result(), what);
      case Backend.Built _ ->
          throw parts.logs.failed(
              source,
              attempt.result(),
              "its build backend built where it was only asked what it requires");
    };
  }

  /// The sdist as a lock describes it: its address is public, or a path on this machine; its hash
  /// is by every algorithm that the requirements use.
  private static DistributionFile sdist(
      RunParts parts, SourcePackage source, Optional<RequirementLine> named, Path folder) {
    SourcePackage.SdistFile file = source.sdist();
    URI place =
        file.url().orElseGet(() -> folder.toAbsolutePath().resolve(file.fileName()).toUri());
    SortedSet<String> algorithms = new TreeSet<>(Set.of("sha256"));
    if (named.isPresent()) {
      RequirementLine line = named.get();
      line.hashes().forEach(hash -> algorithms.add(hash.algorithm()));
      if (line.target() instanceof Target.ArchivePath path) {
        place = path.path().toAbsolutePath().normalize().toUri();
      }
    }
    return new DistributionFile(
        file.fileName(),
        place,
        Hashes.of(parts.store.path(file.digest()), algorithms),
        parts.sources.uploadTime(source),
        OptionalLong.of(file.digest().size()));
  }

  /// A build tool as a lock describes it: by its sdist alone if it was built here, or else by the
  /// files that the build constraints allow.
  static LockedRequirement requirement(
      RunParts parts, SourcePackage user, BuildPin pin, Path folder) {
    List<Hash> allowed =
        user.installer().constraints(parts.interpreter.markers()).stream()
            .filter(one -> one.requirement().name().equals(pin.name()))
            .flatMap(one -> one.hashes().stream())
            .toList();
    return new LockedRequirement(
        pin.release(),
        parts
            .sourceTools
            .find(pin)
            .map(tool ->
                tool.sdist().map(source -> sdist(parts, source, Optional.empty(), folder)).stream()
                    .toList())
            .orElseGet(() ->
                files(parts.buildIndex, pin, parts.offered.of(user.subject(), pin)).stream()
                    .filter(file -> file.has(allowed))
                    .toList()),
        Optional.empty());
  }

  /// Every file of the version that an index states a hash of, and the one that was installed.
  private static List<DistributionFile> files(
      PackageIndex index, BuildPin pin, ToolWheel installed) {
    return index.project(pin.name()).stream()
        .flatMap(project -> project.files().stream())
        .filter(file -> file.version(pin.name()).filter(pin.version()::equals).isPresent())
        .flatMap(file -> {
          boolean here = file.filename().equals(installed.fileName());
          Set<Hash> hashes = new TreeSet<>(file.hashes());
          if (here) {
            hashes.add(new Hash("sha256", installed.digest().hash()));
          }
          return hashes.isEmpty()
              ? Stream.empty()
              : Stream.of(
                  new DistributionFile(
                      file.filename(),
                      PackageIndex.place(file.url()),
                      List.copyOf(hashes),
                      file.uploadTime(),
                      here ? OptionalLong.of(installed.digest().size()) : file.size()));
        })
        .distinct()
        .toList();
  }
}
