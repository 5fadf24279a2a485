package org.asaman.engine.build;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.asaman.engine.crates.Crate;
import org.asaman.engine.environment.BuildPin;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.environment.ToolWheels;
import org.asaman.engine.event.Event;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.fetch.Sources;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.PackageConfig.ExtraSource;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;

/// Fetches all that the builds of a lock need: every sdist, the extra sources, and the wheels of
/// the build requirements; of these only the seeds and those allowed when the rest is to be built.
final class BundleRun {
  private final RunParts parts;
  private final SortedMap<String, Digest> files = new ConcurrentSkipListMap<>();

  BundleRun(RunParts parts) {
    this.parts = parts;
  }

  /// The files by their names in the bundle.
  ///
  /// @param jobs all lines of the requirements, at least one, each with its place in one lock
  SortedMap<String, Digest> run(
      BuildLock lock, List<Job> jobs, List<PublishedWheels.Request> published)
      throws InterruptedException {
    Job.Locked first = jobs.getFirst().locked().orElseThrow();

    List<Job> packages = new ArrayList<>(jobs);
    Set<BuildPin> pins = new LinkedHashSet<>();
    for (LockedPackage locked : lock.packages().values()) {
      pins.addAll(lock.pins(locked));
      if (jobs.stream().noneMatch(job -> entry(job).release().equals(locked.release()))) {
        packages.add(Chain.forBuild(jobs.getFirst(), locked.release()));
      }
    }
    pins.removeIf(pin -> lock.requirement(pin.release()).isSource());
    if (parts.settings.fromSource()) {
      pins.removeIf(pin -> lock.requirement(pin.release()).binary().isEmpty());
    }
    List<ValueOrProblem.Step<ValueOrProblem<String>>> fetches = new ArrayList<>();
    packages.forEach(job -> sources(job, first.config(), fetches));
    for (PublishedWheels.Request wheel : published) {
      if (wheel.locked().isEmpty()) {
        throw new AsamanException(
            new Problem.StaleLock(
                first.pinFile(),
                "the published wheel of " + wheel.subject() + " is not locked",
                ""));
      }
    }
    new PublishedWheels(parts)
        .fetchAll(published)
        .forEach(wheel -> add("wheels", wheel.filename(), wheel.content().orElseThrow()));
    ToolWheels wheels = parts.wheels(jobs.getFirst());
    for (BuildPin pin : pins) {
      fetches.add(() -> fetch(pin.release().subject(), () -> wheel(wheels, pin)));
    }
    parts.listener.on(new Event.Planned(fetches.size()));
    ValueOrProblem.requireAll(Parallel.fetch(fetches, ValueOrProblem.Step::run).stream());
    parts.toolchain.pinned().ifPresent(shared -> toolchain(shared, lock));
    packages.removeIf(job -> entry(job).crates().crates().isEmpty());
    ValueOrProblem.requireAll(
        Parallel.build(parts.settings.jobs(), packages, job -> crates(job, first.pinFile()))
            .stream());
    return files;
  }

  /// The packages of conda-forge, and the tools that repair the wheels of a hermetic lock.
  private void toolchain(PinnedToolchain shared, BuildLock lock) {
    Stream.concat(
            Stream.of(shared),
            lock.packages().values().stream().map(entry -> shared.with(entry.pins())))
        .distinct()
        .forEach(pinned ->
            parts
                .toolchain
                .channel()
                .files(pinned)
                .forEach((name, digest) -> add("toolchain", name, digest)));
    if (shared.spec().isHermetic()) {
      RepairTools.wheels(parts).forEach(wheel -> add("wheels", wheel.fileName(), wheel.digest()));
    }
  }

  private ValueOrProblem<String> fetch(String subject, ValueOrProblem.Step<String> step)
      throws InterruptedException {
    parts.listener.on(new Event.Phase(subject, "fetch"));
    return ValueOrProblem.of(
        subject,
        parts.listener,
        () -> {
          String name = step.run();
          parts.listener.on(new Event.Finished(subject, Event.Outcome.FETCHED, name));
          return name;
        });
  }

  /// The sdist of a package, and the extra sources that its settings name.
  private void sources(
      Job job, Config config, List<ValueOrProblem.Step<ValueOrProblem<String>>> fetches) {
    LockedPackage entry = entry(job);
    fetches.add(() ->
        fetch(
            job.wanted().subject(),
            () -> {
              SourcePackage.SdistFile sdist = parts.withPins(parts.source(job), job).sdist();
              return add("sdists", sdist.fileName(), sdist.digest());
            }));
    for (ExtraSource source :
        config.of(entry.release().name(), entry.release().version()).sources()) {
      fetches.add(() ->
          fetch(
              job.wanted().subject(),
              () -> add("sources", Sources.fileName(source.url()), parts.sources.get(source))));
    }
  }

  private String wheel(ToolWheels wheels, BuildPin pin) {
    ToolWheel wheel = wheels.of(pin.release().subject(), pin);
    return add("wheels", wheel.fileName(), wheel.digest());
  }

  private ValueOrProblem<Integer> crates(Job job, PinFile lock) throws InterruptedException {
    LockedPackage entry = entry(job);
    return ValueOrProblem.of(
        job.wanted().subject(),
        parts.listener,
        () -> {
          Map<Crate, Digest> crates =
              parts.crates.files(parts.source(job).with(entry.pins()), entry.crates(), lock);
          crates.forEach((crate, file) -> add("crates", crate.fileName(), file));
          return crates.size();
        });
  }

  /// Its hash keeps files of one name apart.
  private String add(String folder, String name, Digest digest) {
    String path = folder + "/" + digest.hash() + "/" + name;
    files.put(path, digest);
    return path;
  }

  private static LockedPackage entry(Job job) {
    return job.locked().orElseThrow().entry();
  }
}
