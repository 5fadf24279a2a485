package org.asaman.engine.build.frontend;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.buildenv.venv.Environments;
import org.asaman.engine.buildenv.venv.Environments.PreparedEnvironment;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.Executor;
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.action.StepCount;
import org.asaman.engine.execution.sandbox.Toolchains;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.fetch.Sources;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.Once;
import org.asaman.engine.execution.remote.ActionCache;
import org.asaman.engine.execution.remote.Cluster;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;

/// Runs actions on the target system, here or on a server, and caches their results.
public final class ActionRunner {
  private final Once<PackagePins, LocalExecutor> executors = new Once<>();
  private final TargetSystem system;
  private final Optional<Cluster> workers;
  private final Sources sources;
  private final Environments environments;
  private final Listener listener;
  private final ActionCache cache;
  private final Supplier<Toolchains> toolchains;

  public ActionRunner(
      TargetSystem system,
      Optional<Cluster> server,
      Sources sources,
      Environments environments,
      Listener listener) {
    this.system = system;
    this.workers = server.filter(Cluster::executes);
    this.sources = sources;
    this.environments = environments;
    this.listener = listener;
    this.cache = new ActionCache(sources.store(), server.map(Cluster::results));
    this.toolchains = new Lazy<>(() -> system.unpinnedTools(workers));
  }

  public ActionCache cache() {
    return cache;
  }

  /// The compilers and libraries of the machines that run the actions.
  public Toolchains toolchains() {
    return toolchains.get();
  }

  public boolean executesElsewhere() {
    return workers.isPresent();
  }

  /// Runs an action on a source, and shows `phase` meanwhile.
  public ActionResult execute(
      SourcePackage source, String phase, Action action, Optional<PreparedEnvironment> environment)
      throws InterruptedException {
    listener.on(new Event.Phase(source.subject(), phase));
    return evaluate(source, action, environment, phases(source.subject(), phase));
  }

  /// Runs the backend to build a wheel, and says how long that took the last time.
  ActionResult build(SourcePackage source, Action action, Optional<PreparedEnvironment> environment)
      throws InterruptedException {
    BuildTimes times = new BuildTimes(sources.store());
    listener.on(new Event.Phase(source.subject(), Executor.RUNS));
    times
        .of(source.name())
        .ifPresent(time -> listener.on(new Event.Expected(source.subject(), time)));
    ActionResult result =
        evaluate(source, action, environment, phases(source.subject(), Executor.RUNS));
    if (result.exitCode() == 0) {
      times.remember(source.name(), Duration.ofSeconds(result.seconds()));
    }
    return result;
  }

  /// Runs an action that needs neither a source nor its compilers.
  public ActionResult execute(String subject, String phase, Action action)
      throws InterruptedException {
    listener.on(new Event.Phase(subject, phase));
    return executor(PackagePins.NONE).execute(action, phases(subject, phase));
  }

  private Executor.Observer phases(String subject, String phase) {
    return new Executor.Observer() {
      @Override
      public void phase(String word) {
        String shown = phase.equals(Executor.RUNS) ? word : phase + ": " + word;
        listener.on(new Event.Phase(subject, word.equals(Executor.RUNS) ? phase : shown));
      }

      @Override
      public void step(StepCount count) {
        listener.on(new Event.Step(subject, count.done(), count.total()));
      }
    };
  }

  /// Runs an action on a source, where `phases` gets the progress.
  public ActionResult evaluate(
      SourcePackage source,
      Action action,
      Optional<PreparedEnvironment> environment,
      Executor.Observer phases)
      throws InterruptedException {
    Executor executor = executor(source);
    offer(executor, source, environment);
    return executor.execute(action, phases);
  }

  /// Lets an executor prepare the large inputs in the form that it needs.
  public void offer(
      Executor executor, SourcePackage source, Optional<PreparedEnvironment> environment) {
    executor.offer(sources.input(source));
    system.compilers().map(Supplier::get).ifPresent(executor::offer);
    environment.ifPresent(laid -> executor.offer(environments.input(source.subject(), laid)));
  }

  /// Workers have no network. So an action that needs it runs here, if a root makes that the same
  /// system.
  public Executor executor(SourcePackage source) {
    return executor(source.pins());
  }

  private Executor executor(PackagePins pins) {
    if (!executesElsewhere()) {
      return here(pins);
    }
    Executor there = workers.orElseThrow().executor(system.expected(pins));
    return (action, phases) -> {
      if (!action.conditions().network()) {
        return there.execute(action, phases);
      }
      if (system.root().isEmpty()) {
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
            return system.start(sources.store(), pins);
          } catch (AsamanException e) {
            throw new SetupException(e);
          }
        });
  }
}
