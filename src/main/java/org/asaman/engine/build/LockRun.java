package org.asaman.engine.build;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
/// every build requirement, of theirs, and so on. Nothing is built.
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
    lock(order.lines());
    if (order.fromSource()) {
      for (List<SdistRequest> chain = missing(); !chain.isEmpty(); chain = missing()) {
        parts.listener.on(new Event.Planned(packages.size() + chain.size()));
        lock(chain);
      }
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
        .with(toolchain);
  }

  /// The build requirements that have no package yet; those that were locked before are kept.
  private List<SdistRequest> missing() {
    Map<Release, SdistRequest> missing = new LinkedHashMap<>();
    Deque<LockedPackage> users = new ArrayDeque<>(packages.values());
    while (!users.isEmpty()) {
      for (Release release : users.remove().buildRequirements()) {
        LockedPackage kept = order.kept().get(release);
        if (packages.containsKey(release) || order.config().binaries().contains(release.name())) {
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

  private SdistRequest forBuild(Release release) {
    LockedRequirement requirement =
        Optional.ofNullable(requirements.get(release))
            .or(() -> Optional.ofNullable(order.old().get(release)))
            .orElseThrow();
    List<Hash> hashes =
        requirement.files().stream()
            .filter(file -> !file.isWheel())
            .flatMap((DistributionFile file) -> file.hashes().stream())
            .toList();
    return new SdistRequest.ForBuild(release, hashes, order.config(), Optional.empty());
  }

  private void lock(List<SdistRequest> wanted) throws InterruptedException {
    List<Result<Fetched>> fetched =
        Parallel.fetch(wanted, want -> attempt(want, "fetch", () -> fetch(want)));
    List<Fetched> sources = fetched.stream().flatMap(result -> result.value().stream()).toList();
    Optional<Instant> newest =
        Stream.concat(
                packages.values().stream().flatMap(p -> p.sdist().uploadTime().stream()),
                sources.stream().flatMap(one -> one.source().sdist().uploadTime().stream()))
            .max(Comparator.naturalOrder());
    List<Result<LockedPackage>> locked =
        Parallel.build(
            parts.settings.jobs(),
            sources,
            one -> attempt(one.wanted(), "ask", () -> lock(one, newest)));
    Result.requireAll(Stream.concat(fetched.stream(), locked.stream()));
    locked.stream()
        .flatMap(result -> result.value().stream())
        .forEach(entry -> packages.merge(entry.release(), entry, (a, b) -> a.requested() ? a : b));
  }

  /// Runs a step; a problem is told with the place that names what is wanted.
  private <T> Result<T> attempt(SdistRequest wanted, String phase, Result.Step<T> step)
      throws InterruptedException {
    parts.listener.on(new Event.Phase(wanted.subject(), phase));
    Result<T> result = Result.of(wanted.subject(), parts.listener, step);
    return new Result<>(result.value(), result.problem().map(wanted::located));
  }

  private Fetched fetch(SdistRequest wanted) {
    if (wanted instanceof SdistRequest.ForBuild build && build.hashes().isEmpty()) {
      throw new AsamanException(
          new Problem.NotFound(
              "source distribution of " + build.release().subject(),
              "on the index",
              "use its wheel with --allow-binary " + build.release().name()));
    }
    SourcePackage source = parts.fitting(parts.sources.get(wanted));
    parts.listener.on(new Event.Waiting(wanted.subject()));
    return new Fetched(wanted, source);
  }

  /// Asks the package's backend and locks what it needs.
  private LockedPackage lock(Fetched fetched, Optional<Instant> newest)
      throws InterruptedException {
    SourcePackage source = parts.withPins(fetched.source(), Optional.empty());
    Attempts.Attempt attempt = ask(parts, source, parts.resolved(source, newest));
    BuildRequirements resolved = attempt.requirements();
    parts
        .dateWarnings(resolved)
        .forEach(
            warning -> parts.listener.on(new Event.Warning(source.subject() + ": " + warning)));
    for (int i = 0; i < resolved.pins().size(); i++) {
      BuildPin pin = resolved.pins().get(i);
      ToolWheel wheel = attempt.wheels().get(i);
      if (!requirements.containsKey(pin.release())) {
        requirements.put(
            pin.release(),
            new LockedRequirement(
                pin.release(), files(parts.buildIndex, pin, wheel), Optional.empty()));
      }
    }
    LockedPackage entry =
        new LockedPackage(
            source.release(),
            Optional.of(sdist(fetched)),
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
            source.pins());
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
  private DistributionFile sdist(Fetched fetched) {
    SourcePackage.SdistFile file = fetched.source().sdist();
    URI place =
        file.url()
            .orElseGet(() -> order.folder().toAbsolutePath().resolve(file.fileName()).toUri());
    SortedSet<String> algorithms = new TreeSet<>(Set.of("sha256"));
    if (fetched.wanted() instanceof SdistRequest.Line(RequirementLine line, var _, var _)) {
      line.hashes().forEach(hash -> algorithms.add(hash.algorithm()));
      if (line.target() instanceof Target.ArchivePath path) {
        place = path.path().toAbsolutePath().normalize().toUri();
      }
    }
    return new DistributionFile(
        file.fileName(),
        place,
        Hashes.of(parts.store.path(file.digest()), algorithms),
        parts.sources.uploadTime(fetched.source()),
        OptionalLong.of(file.digest().size()));
  }

  /// Every file of the version that an index states a hash of, and the one that was installed.
  static List<DistributionFile> files(PackageIndex index, BuildPin pin, ToolWheel installed) {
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
