package org.asaman.build.steps.output;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.plan.WheelDownloadPlan;
import org.asaman.build.request.OutputFolderLayout;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.check.NewWheel;
import org.asaman.build.steps.check.NewWheelChecker;
import org.asaman.build.steps.loadtest.WheelLoadResult;
import org.asaman.build.steps.scheduler.BuildCompletionCallback;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.scheduler.WheelCheckResults;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.PublishedWheelDownloader;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;

/// Runs the checks on each built wheel, and writes the wheels that pass to the output folder.
///
/// @param isAllOrNothing true if one failed package discards all wheels, as in `asaman sync`
public record ValidatingWheelWriter(
    WheelBuilder builder,
    PublishedWheelDownloader wheelDownloader,
    NewWheelChecker checker,
    OutputFolder output,
    CrossPythonWheelCache reusableWheels,
    boolean isAllOrNothing,
    ProgressListener listener)
    implements BuildCompletionCallback<ValidatingWheelWriter.PendingOutcome> {
  /// A build result whose wheel may still need an import test. [#finish] runs that test, so call it
  /// after the other packages are built.
  public interface PendingOutcome {
    PackageBuildOutcome finish() throws InterruptedException;
  }

  /// Returns a callback that passes each built wheel to this writer, and then to `nextCallback`.
  ///
  /// @param pendingOutcomes collects one result per built wheel. The wheel may still need its
  ///   import test
  public <T> BuildCompletionCallback<T> andThen(
      BuildCompletionCallback<T> nextCallback, Collection<PendingOutcome> pendingOutcomes) {
    return new BuildCompletionCallback<>() {
      @Override
      public T onBuilt(BuiltWheel wheel) throws InterruptedException {
        pendingOutcomes.add(ValidatingWheelWriter.this.onBuilt(wheel));
        return nextCallback.onBuilt(wheel);
      }

      @Override
      public T onFailure(PackageBuildOutcome.Failed failure) {
        return nextCallback.onFailure(failure);
      }
    };
  }

  /// Downloads the wheels of `only-binary` packages, and runs the remaining import tests. Returns
  /// each package's wheel or error. Call this after all builds have ended.
  public List<PackageBuildOutcome> finish(
      List<PendingOutcome> buildOutcomes, List<WheelDownloadPlan> publishedPlans, int jobs)
      throws InterruptedException {
    List<PendingOutcome> outcomes = new ArrayList<>(buildOutcomes);
    // Discarded wheels are checked again by the retry, which then reports what they are missing.
    boolean areWheelsDiscarded = isAllOrNothing;
    try {
      outcomes.addAll(ParallelTasks.mapIo(publishedPlans, this::download));
      List<PackageBuildOutcome> results = ParallelTasks.map(jobs, outcomes, PendingOutcome::finish);
      areWheelsDiscarded &= results.stream().anyMatch(PackageBuildOutcome.Failed.class::isInstance);
      return results;
    } finally {
      checker.finish(
          areWheelsDiscarded
              ? message -> listener.onEvent(new ProgressEvent.VerboseMessage(message))
              : listener);
    }
  }

  /// Downloads a published wheel now, and leaves its checks to the result.
  private PendingOutcome download(WheelDownloadPlan plan) {
    long startNanos = System.nanoTime();
    try {
      DistributionFile file = wheelDownloader.fetch(plan);
      Release release = WheelName.parse(file.filename()).release();
      Digest content = file.digest().orElseThrow();
      checker.dependencies().add(release, content);
      output.replacementEvent(file.filename(), content).ifPresent(listener::onEvent);
      Path path = output.writeWithoutRecord(file.filename(), content);
      Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
      PackageBuildOutcome.Published wheel =
          new PackageBuildOutcome.Published(release, path, content, time);
      return () -> {
        Optional<Problem> problem = checker.checkDownloaded(wheel);
        return problem.isPresent()
            ? PackageBuildOutcome.Failed.rejected(release, problem.get())
            : wheel;
      };
    } catch (AsamanException e) {
      return () -> downloadFailure(plan, e.problem());
    }
  }

  public static PackageBuildOutcome downloadFailure(WheelDownloadPlan plan, Problem problem) {
    return new PackageBuildOutcome.Failed(
        plan.subject(), plan.line().project(), problem, Duration.ZERO);
  }

  @Override
  public PendingOutcome onFailure(PackageBuildOutcome.Failed failure) {
    return () -> failure;
  }

  @Override
  public Optional<PendingOutcome> findExisting(SourcePackage source) {
    return reusableWheels
        .find(source, () -> Set.copyOf(builder.system().python().tags()))
        .map(wheel -> {
          listener.onEvent(
              new ProgressEvent.Finished(
                  source.subject(), ProgressEvent.Outcome.CACHED, wheel.file().toString()));
          checker.dependencies().add(source.release(), wheel.digest());
          return wheel::asReused;
        });
  }

  /// Returns true for `asaman sync`, which checks the patches of all wheels in a later step, and
  /// discards the wheels if that check fails.
  @Override
  public boolean acceptsUncheckedPatches() {
    return isAllOrNothing;
  }

  @Override
  public void prepare(SourcePackage source) {
    checker.prefetch(source);
  }

  @Override
  public PendingOutcome onBuilt(BuiltWheel builtWheel) throws InterruptedException {
    listener.onEvent(new ProgressEvent.WheelCached(builtWheel.wheelName(), builtWheel.digest()));
    NewWheel wheel = checker.checkBuilt(builtWheel);
    checker.dependencies().add(builtWheel.release(), builtWheel.digest());
    try {
      if (checker.isReady(wheel)) {
        PackageBuildOutcome outcome = checkAndWrite(wheel, builtWheel.startNanos());
        return () -> outcome;
      }
    } catch (AsamanException e) {
      return onFailure(
          reportFailure(builtWheel, e.problem(), builtWheel.startNanos(), Optional.empty()));
    }
    long elapsedNanos = System.nanoTime() - builtWheel.startNanos();
    listener.onEvent(new ProgressEvent.Waiting(builtWheel.subject()));
    return () -> checkAndWrite(wheel, System.nanoTime() - elapsedNanos);
  }

  private PackageBuildOutcome checkAndWrite(NewWheel wheel, long startNanos)
      throws InterruptedException {
    try {
      Optional<Problem> problem = checker.checkInstallable(wheel);
      return problem.isPresent()
          ? reportFailure(wheel.built(), problem.get(), startNanos, wheel.results().load())
          : writeWheel(wheel.built(), wheel.results(), startNanos);
    } catch (AsamanException e) {
      return reportFailure(wheel.built(), e.problem(), startNanos, Optional.empty());
    }
  }

  private PackageBuildOutcome.Failed reportFailure(
      BuiltWheel builtWheel,
      Problem problem,
      long startNanos,
      Optional<WheelLoadResult> loadResult) {
    listener.onEvent(
        new ProgressEvent.Finished(builtWheel.subject(), ProgressEvent.Outcome.FAILED, ""));
    return new PackageBuildOutcome.Failed(
        builtWheel.subject(),
        Optional.of(builtWheel.release().name()),
        problem,
        Duration.ofNanos(System.nanoTime() - startNanos),
        loadResult);
  }

  private PackageBuildOutcome writeWheel(
      BuiltWheel builtWheel, WheelCheckResults checks, long startNanos) {
    SourcePackage source = builtWheel.source();
    Digest record = builder.resources().store().put(builder.createRecord(builtWheel).toBytes());
    output
        .replacementEvent(builtWheel.fileName(), builtWheel.digest())
        .ifPresent(listener::onEvent);
    Path file = output.write(builtWheel.fileName(), builtWheel.digest(), record);
    if (output.layout() != OutputFolderLayout.WHEELS) {
      writeSdist(source.sdist());
    }
    listener.onEvent(builtWheel.finishedEvent(file.toString()));
    PackageBuildOutcome.Wheel wheel =
        new PackageBuildOutcome.Wheel(
            builtWheel.name(),
            builtWheel.version(),
            file,
            builtWheel.digest(),
            record,
            builtWheel.cached(),
            Duration.ofNanos(System.nanoTime() - startNanos),
            checks);
    reusableWheels.add(source, wheel);
    return wheel;
  }

  private void writeSdist(SourcePackage.SdistFile sdist) {
    if (output.layout().isRelease() && output.wouldReplace(sdist.fileName(), sdist.digest())) {
      listener.note(
          Message.of("replaced " + sdist.fileName() + ", which had different content")
              .withDetail("wheels from earlier runs may not match the new source distribution")
              .withHints(
                  Hint.of(
                      "build all wheels of a release in one run,"
                          + " with one `--python` for each Python")));
    }
    Path _ = output.write(sdist.fileName(), sdist.digest());
  }
}
