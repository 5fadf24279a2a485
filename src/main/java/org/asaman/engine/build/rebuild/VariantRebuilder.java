package org.asaman.engine.build.rebuild;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.build.wheel.BuiltDistribution;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.build.wheel.WheelBuilder;
import org.asaman.engine.buildenv.venv.BuildEnvironmentFactory.PreparedEnvironment;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.execution.action.ExecutionProperties;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.sandbox.LocalExecutor;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.ActionRunner;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.build.frontend.BuildActionFactory;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.project.ProjectSdist;
import org.asaman.engine.build.project.BackendSdistBuilder;
import org.asaman.engine.execution.remote.RemoteCluster;
import org.asaman.engine.build.repair.RepairedWheel;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;

/// Builds again what was built, as variants of its build.
///
/// @param cachePolicy whether earlier rebuilds are ignored
/// @param clockFault says why no rebuild can have another clock
public record VariantRebuilder(
    CacheStore store,
    TargetSystem system,
    BuildActionFactory actions,
    ActionRunner runner,
    WheelBuilder builder,
    BackendSdistBuilder sdists,
    List<ProjectSdist> projects,
    Supplier<Optional<String>> clockFault,
    CachePolicy cachePolicy) {
  private static final BuildVariant ONCE_MORE = BuildVariant.NONE.under(ExecutionProperties.TURN, "1");

  public sealed interface Rebuilt {
    /// A wheel: as it would be handed out, and as the backend wrote it.
    record Wheel(String fileName, Digest digest, Digest raw) implements Rebuilt {}

    /// None, and why, in one line.
    record Nothing(String why) implements Rebuilt {}
  }

  /// A rebuild with another clock did not end: it says nothing about the wheel.
  public static final class ClockHangs extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /// The source distribution of a wheel, if this run made it of a project's folder.
  public Optional<BuiltWheel> sdistOf(BuiltWheel wheel) {
    return projects.stream()
        .map(ProjectSdist::built)
        .filter(sdist -> sdist.digest().equals(wheel.source().sdist().digest()))
        .findFirst();
  }

  /// Why no rebuild can have another clock; empty if they can.
  public Optional<String> noClock() {
    return clockFault.get();
  }

  public boolean hasTerminals(BuiltWheel wheel) {
    return !(runner.executor(wheel.source()) instanceof LocalExecutor here) || here.hasTerminals();
  }

  /// The record that the wheel has where it is built here.
  public BuildRecord record(BuiltWheel wheel) {
    return builder.record(wheel);
  }

  /// The record that the wheel has where it is built on other machines.
  public BuildRecord record(BuiltWheel wheel, RemoteCluster cluster) {
    return builder
        .records()
        .of(wheel, () -> cluster.toolchains(system.workerRequirements(wheel.source().pins())));
  }

  /// Builds a wheel again. A result is remembered under the digest of its action.
  public Rebuilt again(BuiltWheel wheel, BuildVariant variant) throws InterruptedException {
    Action action = actions.with(runner.toolchains(), action(wheel, variant));
    Optional<ActionResult> remembered =
        cachePolicy == CachePolicy.REFRESH ? Optional.empty() : runner.cache().get(action);
    ActionResult result =
        remembered.isPresent() ? remembered.get() : evaluate(wheel, variant, action);
    return rebuilt(wheel, result, variant);
  }

  /// The first rebuild in which nothing is varied.
  public Rebuilt onceMore(BuiltWheel wheel) throws InterruptedException {
    return again(wheel, ONCE_MORE);
  }

  /// Lets later calls of [#onceMore] take the wheel's own build, which was a rebuild itself.
  public void countAsOnceMore(BuiltWheel wheel) throws InterruptedException {
    runner
        .cache()
        .put(actions.with(runner.toolchains(), action(wheel, ONCE_MORE)), wheel.attempt().result());
  }

  private Action action(BuiltWheel wheel, BuildVariant variant) {
    BuildFrontend.Attempt attempt = wheel.attempt();
    return actions.action(
        wheel.source(),
        attempt.environment().map(PreparedEnvironment::directoryDigest),
        attempt.crates(),
        attempt.known(),
        BuildActionFactory.Goal.BUILD,
        wheel.source().isFolder() ? variant.forSdist() : variant);
  }

  private ActionResult evaluate(BuiltWheel wheel, BuildVariant variant, Action action)
      throws InterruptedException {
    boolean otherClock = variant.conditions().clock().isPresent();
    ActionResult result =
        runner.evaluate(
            wheel.source(),
            otherClock ? action.withTimeout(limit(wheel, variant, action)) : action,
            wheel.attempt().environment(),
            _ -> {});
    if (result.exitCode() == 0) {
      runner.cache().put(action, result);
    } else if (otherClock && result.exitCode() == ActionExecutor.TIMED_OUT) {
      throw new ClockHangs();
    }
    return result;
  }

  /// Some programs hang when their clock is another one: they need not be waited for as long as a
  /// build may take.
  private static Duration limit(BuiltWheel wheel, BuildVariant variant, Action action) {
    long seconds = wheel.attempt().result().seconds();
    int slower =
        variant.conditions().processors() == 1 ? Runtime.getRuntime().availableProcessors() : 1;
    Duration enough =
        Duration.ofSeconds(slower * (seconds == 0 ? 600 : Math.max(120, 10 * seconds)));
    return Collections.min(List.of(enough, action.limit().total()));
  }

  /// Builds a wheel again on other machines, whatever they have built before; nothing is remembered
  /// of it.
  ///
  /// @param phases is told what happens there, as [ActionExecutor#execute] does
  public Rebuilt on(RemoteCluster cluster, BuiltWheel wheel, ActionExecutor.Observer phases)
      throws InterruptedException {
    if (runner.executesElsewhere() && wheel.repaired().isPresent()) {
      // The first server would repair what the others built, and decide what comes out.
      return new Rebuilt.Nothing("a repaired wheel can be compared with one server at a time only");
    }
    if (wheel.source().config().allowsNetwork()) {
      throw new AsamanException(
          new Problem.NoSandbox(
              wheel.subject()
                  + " may use the network (allow-network), and builds on a server have none",
              "run asaman stress without --remote"));
    }

    SystemToolchain there = cluster.toolchains(system.workerRequirements(wheel.source().pins()));
    ActionExecutor executor = cluster.executor(system.workerRequirements(wheel.source().pins()));
    runner.offer(executor, wheel.source(), wheel.attempt().environment());
    ActionResult result =
        executor.execute(actions.with(there, action(wheel, BuildVariant.NONE)), phases);
    return rebuilt(wheel, result, BuildVariant.NONE);
  }

  private Rebuilt rebuilt(BuiltWheel before, ActionResult result, BuildVariant variant)
      throws InterruptedException {
    if (before.source().isFolder() && result.exitCode() == 0) {
      try {
        BuiltDistribution sdist = sdists.read(before.source(), result, before.attempt().requirements());
        return new Rebuilt.Wheel(sdist.fileName(), sdist.digest(), sdist.raw());
      } catch (AsamanException e) {
        return new Rebuilt.Nothing(ProblemFormatter.oneLine(e.problem()));
      }
    }
    return switch (BackendResponse.answer(result, store)) {
      case BackendResponse.Built built -> checked(before, built, variant);
      case BackendResponse.Requires(var requirements) ->
          new Rebuilt.Nothing(
              "its backend asks for other build tools: " + BackendResponse.shown(requirements));
      case BackendResponse.Failed(String what) -> {
        List<String> lines = builder.logs().explain(before.source(), result).lines();
        yield new Rebuilt.Nothing(lines.isEmpty() ? what : what + ": " + lines.getLast());
      }
    };
  }

  /// A wheel that was repaired is repaired again, as the same variant.
  private Rebuilt checked(BuiltWheel before, BackendResponse.Built built, BuildVariant variant)
      throws InterruptedException {
    SourcePackage source = before.source();
    try {
      WheelRepairSettings repair = before.repaired().map(RepairedWheel::asked).orElse(WheelRepairSettings.NONE);
      BackendResponse.Built handedOut =
          builder
              .finish(
                  source, built, builder.forms().of(source, built), repair, variant, cachePolicy)
              .wheel();
      return new Rebuilt.Wheel(handedOut.fileName(), handedOut.wheel(), built.wheel());
    } catch (AsamanException e) {
      return new Rebuilt.Nothing(ProblemFormatter.oneLine(e.problem()));
    }
  }
}
