package org.asaman.engine.build.output;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.PublishedWheels;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.build.loadtest.LoadResult;
import org.asaman.engine.build.loadtest.LoadTest;
import org.asaman.engine.build.loadtest.RunWheels;
import org.asaman.engine.plan.PublishedPlan;
import org.asaman.engine.host.concurrent.Parallel;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.build.scheduler.Outcome;
import org.asaman.engine.build.scheduler.WheelChecks;
import org.asaman.engine.build.scheduler.WheelHandler;
import org.asaman.engine.host.cache.HostFiles;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.Tag;
import org.asaman.formats.wheel.WheelName;

/// Tries the wheels of a run, and brings them into the output folder, each with its record.
///
/// @param tags those that the run's Python supports
public record WheelOutput(
    Store store,
    OutputFolder output,
    OutputLayout layout,
    WheelBuilder builder,
    ReducedWheels reduced,
    PublishedWheels published,
    WheelWarnings warnings,
    YankedReleases yanked,
    LoadTest loadTest,
    RunWheels wheels,
    EarlierWheels earlier,
    Supplier<Set<Tag>> tags,
    Listener listener)
    implements WheelHandler<WheelOutput.Pending> {
  /// The outcome of a package. Its load test may have to wait for the wheels of its dependencies.
  public interface Pending {
    Outcome finish() throws InterruptedException;
  }

  /// Brings each wheel into the output folder, and then hands it to `next`.
  public <T> WheelHandler<T> before(WheelHandler<T> next, Collection<Pending> pending) {
    return new WheelHandler<>() {
      @Override
      public T wheel(BuiltWheel wheel) throws InterruptedException {
        pending.add(WheelOutput.this.wheel(wheel));
        return next.wheel(wheel);
      }

      @Override
      public T failed(Outcome.Failed why) {
        return next.failed(why);
      }
    };
  }

  /// Adds the published wheels, and then runs the load tests that had to wait.
  public List<Outcome> finish(List<Pending> built, List<PublishedPlan> wanted, int jobs)
      throws InterruptedException {
    List<Pending> all = new ArrayList<>(built);
    place(wanted).forEach(taken -> all.add(() -> tried(taken)));
    return Parallel.build(jobs, all, Pending::finish);
  }

  /// Tries wheels that another Python built, and returns a failure for each that does not load.
  public List<Outcome> tryShared(List<Path> files) throws InterruptedException {
    List<Outcome> failures = new ArrayList<>();
    for (Path file : files) {
      Release release = WheelName.of(file).release();
      loadTest
          .runShared(release, HostFiles.put(RealPath.of(file), store), wheels)
          .ifPresent(problem ->
              failures.add(
                  new Outcome.Failed(
                      release.subject(), Optional.of(release.name()), problem, Duration.ZERO)));
    }
    return failures;
  }

  private Outcome tried(Outcome taken) throws InterruptedException {
    if (taken instanceof Outcome.Published wheel) {
      try {
        loadTest.runPublished(WheelName.of(wheel.file()), wheel.digest(), wheels);
      } catch (AsamanException e) {
        listener.warn(wheel.subject() + ": not tried: " + Wording.oneLine(e.problem()));
      }
    }
    return taken;
  }

  private List<Outcome> place(List<PublishedPlan> wanted) throws InterruptedException {
    return Parallel.fetch(
        wanted,
        one -> {
          long began = System.nanoTime();
          try {
            DistributionFile wheel = published.fetch(one);
            Digest content = wheel.content().orElseThrow();
            wheels.add(WheelName.parse(wheel.filename()).release(), content);
            output.replacing(wheel.filename(), content).ifPresent(listener::on);
            return new Outcome.Published(
                WheelName.parse(wheel.filename()).release(),
                output.placeWithoutRecord(wheel.filename(), content),
                content,
                Duration.ofNanos(System.nanoTime() - began));
          } catch (AsamanException e) {
            return failure(one, e.problem());
          }
        });
  }

  /// The outcome of a published wheel that cannot be fetched.
  public static Outcome failure(PublishedPlan wanted, Problem problem) {
    return new Outcome.Failed(wanted.subject(), wanted.line().project(), problem, Duration.ZERO);
  }

  @Override
  public Pending failed(Outcome.Failed why) {
    return () -> why;
  }

  @Override
  public Optional<Pending> known(SourcePackage source) {
    return earlier
        .find(source, tags)
        .map(wheel -> {
          listener.on(
              new Event.Finished(source.subject(), Event.Outcome.CACHED, wheel.file().toString()));
          wheels.add(source.release(), wheel.digest());
          return wheel::asReused;
        });
  }

  @Override
  public void expect(SourcePackage source) {
    var _ = reduced.published(source);
  }

  @Override
  public Pending wheel(BuiltWheel made) throws InterruptedException {
    warnings.show(made);
    yanked.check(made);
    WheelChecks checks = reduced.check(made);
    wheels.add(made.release(), made.digest());
    boolean tried = LoadTest.covers(made, reduced.published(made.source()));
    if (tried && !wheels.of(made).absent().isEmpty()) {
      long spent = System.nanoTime() - made.began();
      listener.on(new Event.Waiting(made.subject()));
      return () -> tryAndHandOut(made, checks, System.nanoTime() - spent);
    }
    Outcome outcome =
        tried ? tryAndHandOut(made, checks, made.began()) : handOut(made, checks, made.began());
    return () -> outcome;
  }

  private Outcome tryAndHandOut(BuiltWheel made, WheelChecks checks, long began)
      throws InterruptedException {
    try {
      LoadTest.Tried tried = loadTest.run(made, wheels.of(made), reduced.published(made.source()));
      return tried
          .refusal()
          .map(problem -> refused(made, problem, began, Optional.of(tried.result())))
          .orElseGet(() -> handOut(made, checks.with(tried.result()), began));
    } catch (AsamanException e) {
      return refused(made, e.problem(), began, Optional.empty());
    }
  }

  private Outcome refused(BuiltWheel made, Problem problem, long began, Optional<LoadResult> load) {
    listener.on(new Event.Finished(made.subject(), Event.Outcome.FAILED, ""));
    return new Outcome.Failed(
        made.subject(),
        Optional.of(made.release().name()),
        problem,
        Duration.ofNanos(System.nanoTime() - began),
        load);
  }

  private Outcome handOut(BuiltWheel made, WheelChecks checks, long began) {
    SourcePackage source = made.source();
    Digest record = store.put(builder.record(made).toBytes());
    output.replacing(made.fileName(), made.digest()).ifPresent(listener::on);
    Path file = output.place(made.fileName(), made.digest(), record);
    if (layout != OutputLayout.WHEELS) {
      placeSdist(source.sdist());
    }
    Event.Outcome how = made.cached() ? Event.Outcome.CACHED : Event.Outcome.BUILT;
    listener.on(new Event.Finished(source.subject(), how, file.toString()));
    Outcome.Wheel wheel =
        new Outcome.Wheel(
            made.name(),
            made.version(),
            file,
            made.digest(),
            record,
            made.cached(),
            Duration.ofNanos(System.nanoTime() - began),
            checks);
    earlier.add(source, wheel);
    return wheel;
  }

  private void placeSdist(SourcePackage.SdistFile sdist) {
    if (layout == OutputLayout.RELEASE && output.hasOther(sdist.fileName(), sdist.digest())) {
      listener.note(
          sdist.fileName()
              + " had different content and is replaced; build all wheels of a release in one run, with --python for each Python");
    }
    Path _ = output.place(sdist.fileName(), sdist.digest());
  }
}
