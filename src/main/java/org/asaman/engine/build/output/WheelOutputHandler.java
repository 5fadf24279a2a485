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
import org.asaman.engine.build.wheel.PublishedWheelDownloader;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.build.loadtest.LoadTestResult;
import org.asaman.engine.build.loadtest.WheelLoadTester;
import org.asaman.engine.build.loadtest.CompletedWheels;
import org.asaman.engine.plan.PublishedWheelPlan;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.service.request.OutputLayout;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.engine.build.scheduler.WheelCheckResults;
import org.asaman.engine.build.scheduler.WheelHandler;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.RealPath;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.formats.wheel.WheelName;

/// Tries the wheels of a run, and brings them into the output folder, each with its record.
///
/// @param tags those that the run's Python supports
public record WheelOutputHandler(
    CacheStore store,
    OutputFolder output,
    OutputLayout layout,
    WheelBuilder builder,
    IncompleteWheelCheck reduced,
    PublishedWheelDownloader published,
    WheelWarnings warnings,
    YankedReleaseCheck yanked,
    WheelLoadTester loadTest,
    CompletedWheels wheels,
    ReusableWheels earlier,
    Supplier<Set<WheelTag>> tags,
    ProgressListener listener)
    implements WheelHandler<WheelOutputHandler.Pending> {
  /// The outcome of a package. Its load test may have to wait for the wheels of its dependencies.
  public interface Pending {
    PackageOutcome finish() throws InterruptedException;
  }

  /// Brings each wheel into the output folder, and then hands it to `next`.
  public <T> WheelHandler<T> before(WheelHandler<T> next, Collection<Pending> pending) {
    return new WheelHandler<>() {
      @Override
      public T wheel(BuiltWheel wheel) throws InterruptedException {
        pending.add(WheelOutputHandler.this.wheel(wheel));
        return next.wheel(wheel);
      }

      @Override
      public T failed(PackageOutcome.Failed why) {
        return next.failed(why);
      }
    };
  }

  /// Adds the published wheels, and then runs the load tests that had to wait.
  public List<PackageOutcome> finish(List<Pending> built, List<PublishedWheelPlan> wanted, int jobs)
      throws InterruptedException {
    List<Pending> all = new ArrayList<>(built);
    place(wanted).forEach(taken -> all.add(() -> tried(taken)));
    return ParallelTasks.map(jobs, all, Pending::finish);
  }

  /// Tries wheels that another Python built, and returns a failure for each that does not load.
  public List<PackageOutcome> tryShared(List<Path> files) throws InterruptedException {
    List<PackageOutcome> failures = new ArrayList<>();
    for (Path file : files) {
      Release release = WheelName.of(file).release();
      loadTest
          .runShared(release, HostFileCache.put(RealPath.of(file), store), wheels)
          .ifPresent(problem ->
              failures.add(
                  new PackageOutcome.Failed(
                      release.subject(), Optional.of(release.name()), problem, Duration.ZERO)));
    }
    return failures;
  }

  private PackageOutcome tried(PackageOutcome taken) throws InterruptedException {
    if (taken instanceof PackageOutcome.Published wheel) {
      try {
        loadTest.runPublished(WheelName.of(wheel.file()), wheel.digest(), wheels);
      } catch (AsamanException e) {
        listener.warn(wheel.subject() + ": not tried: " + ProblemFormatter.oneLine(e.problem()));
      }
    }
    return taken;
  }

  private List<PackageOutcome> place(List<PublishedWheelPlan> wanted) throws InterruptedException {
    return ParallelTasks.mapIo(
        wanted,
        one -> {
          long began = System.nanoTime();
          try {
            DistributionFile wheel = published.fetch(one);
            Digest content = wheel.digest().orElseThrow();
            wheels.add(WheelName.parse(wheel.filename()).release(), content);
            output.replacing(wheel.filename(), content).ifPresent(listener::onEvent);
            return new PackageOutcome.Published(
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
  public static PackageOutcome failure(PublishedWheelPlan wanted, Problem problem) {
    return new PackageOutcome.Failed(wanted.subject(), wanted.line().project(), problem, Duration.ZERO);
  }

  @Override
  public Pending failed(PackageOutcome.Failed why) {
    return () -> why;
  }

  @Override
  public Optional<Pending> known(SourcePackage source) {
    return earlier
        .find(source, tags)
        .map(wheel -> {
          listener.onEvent(
              new ProgressEvent.Finished(source.subject(), ProgressEvent.Outcome.CACHED, wheel.file().toString()));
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
    WheelCheckResults checks = reduced.check(made);
    wheels.add(made.release(), made.digest());
    boolean tried = WheelLoadTester.covers(made, reduced.published(made.source()));
    if (tried && !wheels.of(made).absent().isEmpty()) {
      long spent = System.nanoTime() - made.startNanos();
      listener.onEvent(new ProgressEvent.Waiting(made.subject()));
      return () -> tryAndHandOut(made, checks, System.nanoTime() - spent);
    }
    PackageOutcome outcome =
        tried ? tryAndHandOut(made, checks, made.startNanos()) : handOut(made, checks, made.startNanos());
    return () -> outcome;
  }

  private PackageOutcome tryAndHandOut(BuiltWheel made, WheelCheckResults checks, long began)
      throws InterruptedException {
    try {
      WheelLoadTester.Tried tried = loadTest.run(made, wheels.of(made), reduced.published(made.source()));
      return tried
          .refusal()
          .map(problem -> refused(made, problem, began, Optional.of(tried.result())))
          .orElseGet(() -> handOut(made, checks.with(tried.result()), began));
    } catch (AsamanException e) {
      return refused(made, e.problem(), began, Optional.empty());
    }
  }

  private PackageOutcome refused(BuiltWheel made, Problem problem, long began, Optional<LoadTestResult> load) {
    listener.onEvent(new ProgressEvent.Finished(made.subject(), ProgressEvent.Outcome.FAILED, ""));
    return new PackageOutcome.Failed(
        made.subject(),
        Optional.of(made.release().name()),
        problem,
        Duration.ofNanos(System.nanoTime() - began),
        load);
  }

  private PackageOutcome handOut(BuiltWheel made, WheelCheckResults checks, long began) {
    SourcePackage source = made.source();
    Digest record = store.put(builder.createRecord(made).toBytes());
    output.replacing(made.fileName(), made.digest()).ifPresent(listener::onEvent);
    Path file = output.place(made.fileName(), made.digest(), record);
    if (layout != OutputLayout.WHEELS) {
      placeSdist(source.sdist());
    }
    ProgressEvent.Outcome how = made.cached() ? ProgressEvent.Outcome.CACHED : ProgressEvent.Outcome.BUILT;
    listener.onEvent(new ProgressEvent.Finished(source.subject(), how, file.toString()));
    PackageOutcome.Wheel wheel =
        new PackageOutcome.Wheel(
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
