package org.asaman.engine.build.frontend;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory.PreparedEnvironment;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.action.BuildStepCount;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.execution.remote.ActionCache;
import org.asaman.engine.execution.remote.RemoteCluster;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;

/// Runs actions on the target system, here or on a server, and caches their results.
public final class ActionRunner {
  private final OnceMap<PackagePins, LocalExecutor> executors = new OnceMap<>();
  private final TargetSystem system;
  private final Optional<RemoteCluster> workers;
  private final SourceFetcher sources;
  private final BuildEnvironmentFactory environments;
  private final ProgressListener listener;
  private final ActionCache cache;
  private final Supplier<SystemToolchain> toolchains;

  public ActionRunner(
      TargetSystem system,
      Optional<RemoteCluster> server,
      SourceFetcher sources,
      BuildEnvironmentFactory environments,
      ProgressListener listener) {
    this.system = system;
    this.workers = server.filter(RemoteCluster::executes);
    this.sources = sources;
    this.environments = environments;
    this.listener = listener;
    this.cache = new ActionCache(sources.store(), server.map(RemoteCluster::results));
    this.toolchains = new Lazy<>(() -> system.unpinnedTools(workers));
  }

  public ActionCache cache() {
    return cache;
  }

  /// The compilers and libraries of the machines that run the actions.
  public SystemToolchain toolchains() {
    return toolchains.get();
  }

  public boolean executesElsewhere() {
    return workers.isPresent();
  }

  /// Runs an action on a source, and shows `phase` meanwhile.
  public ActionResult execute(
      SourcePackage source, String phase, Action action, Optional<PreparedEnvironment> environment)
      throws InterruptedException {
    listener.onEvent(new ProgressEvent.Phase(source.subject(), phase));
    return evaluate(source, action, environment, phases(source.subject(), phase));
  }

  /// Runs the backend to build a wheel, and says how long that took the last time.
  ActionResult build(SourcePackage source, Action action, Optional<PreparedEnvironment> environment)
      throws InterruptedException {
    BuildDurationCache times = new BuildDurationCache(sources.store());
    listener.onEvent(new ProgressEvent.Phase(source.subject(), ActionExecutor.RUNS));
    times
        .of(source.name())
        .ifPresent(time -> listener.onEvent(new ProgressEvent.DurationEstimate(source.subject(), time)));
    ActionResult result =
        evaluate(source, action, environment, phases(source.subject(), ActionExecutor.RUNS));
    if (result.exitCode() == 0) {
      times.remember(source.name(), Duration.ofSeconds(result.seconds()));
    }
    return result;
  }

  /// Runs an action that needs neither a source nor its compilers.
  public ActionResult execute(String subject, String phase, Action action)
      throws InterruptedException {
    listener.onEvent(new ProgressEvent.Phase(subject, phase));
    return executor(PackagePins.NONE).execute(action, phases(subject, phase));
  }

  private ActionExecutor.Observer phases(String subject, String phase) {
    return new ActionExecutor.Observer() {
      @Override
      public void phase(String word) {
        String shown = phase.equals(ActionExecutor.RUNS) ? word : phase + ": " + word;
        listener.onEvent(new ProgressEvent.Phase(subject, word.equals(ActionExecutor.RUNS) ? phase : shown));
      }

      @Override
      public void step(BuildStepCount count) {
        listener.onEvent(new ProgressEvent.BuildProgress(subject, count.done(), count.total()));
      }
    };
  }

  /// Runs an action on a source, where `phases` gets the progress.
  public ActionResult evaluate(
      SourcePackage source,
      Action action,
      Optional<PreparedEnvironment> environment,
      ActionExecutor.Observer phases)
      throws InterruptedException {
    ActionExecutor executor = executor(source);
    offer(executor, source, environment);
    return executor.execute(action, phases);
  }

  /// Lets an executor prepare the large inputs in the form that it needs.
  public void offer(
      ActionExecutor executor, SourcePackage source, Optional<PreparedEnvironment> environment) {
    executor.offer(sources.input(source));
    system.compilers().map(Supplier::get).ifPresent(executor::offer);
    environment.ifPresent(laid -> executor.offer(environments.asActionInput(source.subject(), laid)));
  }

  /// Workers have no network. So an action that needs it runs here, if a root makes that the same
  /// system.
  public ActionExecutor executor(SourcePackage source) {
    return executor(source.pins());
  }

  private ActionExecutor executor(PackagePins pins) {
    if (!executesElsewhere()) {
      return here(pins);
    }
    ActionExecutor there = workers.orElseThrow().executor(system.workerRequirements(pins));
    return (action, phases) -> {
      if (!action.conditions().network()) {
        return there.execute(action, phases);
      }
      if (system.rootfs().isEmpty()) {
        throw new AsamanException(
            new Problem.NoSandbox(
                "its settings allow the network (allow-network), and builds on a server have none",
                "add --root to build it here, or leave out --remote"));
      }
      return here(pins).execute(action, phases);
    };
  }

  public LocalExecutor here(PackagePins pins) {
    return executors.get(
        pins,
        () -> {
          try {
            return system.startExecutor(sources.store(), pins);
          } catch (AsamanException e) {
            throw new SetupException(e);
          }
        });
  }
}
