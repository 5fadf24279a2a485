package org.asaman.build.steps.rebuild;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.SandboxExecutionSettings;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.sandbox.LocalActionExecutor;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildActionFactory;
import org.asaman.build.steps.frontend.BuildActionRunner;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.project.LocalProjectSdist;
import org.asaman.build.steps.project.ReproducibleSdistBuilder;
import org.asaman.build.steps.repair.RepairedWheel;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.CachingWheelCanonicalizer;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.pins.WheelRepairSettings;

/// Rebuilds wheels under varied conditions, such as another path or clock, so that `asaman stress`
/// can test their reproducibility.
///
/// @param fakeClockProbe tests whether libfaketime can fake the clock. Returns an error message, or
///   empty on success
public record VariedConditionsWheelRebuilder(
    DiskCacheStore store,
    TargetSystem system,
    BuildActionFactory actionFactory,
    BuildActionRunner runner,
    WheelBuilder wheelBuilder,
    ReproducibleSdistBuilder sdistBuilder,
    List<LocalProjectSdist> projectSdists,
    Supplier<Optional<String>> fakeClockProbe,
    CachePolicy cachePolicy) {
  private static final BuildVariant UNCHANGED_REBUILD =
      BuildVariant.NONE.withExecutionProperty(SandboxExecutionSettings.NONCE, "1");

  public sealed interface RebuildResult {
    /// A successful rebuild.
    ///
    /// @param digest identifies the wheel after asaman's post-processing
    /// @param rawDigest identifies the wheel exactly as the build backend wrote it
    record Wheel(String fileName, Digest digest, Digest rawDigest) implements RebuildResult {}

    /// A failed rebuild, with a one-line reason.
    record Failure(String reason) implements RebuildResult {}
  }

  /// Thrown when a rebuild under libfaketime times out. Some programs hang with a fake clock, so
  /// the timeout does not mean that the wheel is unreproducible.
  public static final class FakeClockTimeoutException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /// If the wheel belongs to the user's own project, returns the sdist that asaman created to build
  /// it. Returns empty for other wheels, such as dependencies.
  ///
  /// The return type is [BuiltWheel] because that class represents both wheels and sdists.
  public Optional<BuiltWheel> findProjectSdist(BuiltWheel wheel) {
    return projectSdists.stream()
        .map(LocalProjectSdist::buildResult)
        .filter(sdist -> sdist.digest().equals(wheel.source().sdist().digest()))
        .findFirst();
  }

  /// Returns the reason why rebuilds cannot use a fake clock (libfaketime), or empty if they can.
  public Optional<String> fakeClockUnavailableReason() {
    return fakeClockProbe.get();
  }

  public boolean supportsTerminal(BuiltWheel wheel) {
    return !(runner.executorFor(wheel.source()) instanceof LocalActionExecutor localExecutor)
        || localExecutor.canAllocateTerminal();
  }

  /// Returns the record of the inputs (source, tools, environment) of the wheel's original build.
  public BuildRecord createRecord(BuiltWheel wheel) {
    return wheelBuilder.createRecord(wheel);
  }

  /// Creates the build record for rebuilding a wheel on a remote cluster. It equals the original
  /// build's record, except that it lists the cluster's compilers.
  public BuildRecord createRecord(BuiltWheel wheel, BuildServer cluster) {
    return wheelBuilder
        .recordFactory()
        .create(wheel, () -> cluster.toolchain(system.workerRequirements(wheel.source().pins())));
  }

  /// Rebuilds a wheel under changed conditions, such as another path or umask. Successful rebuilds
  /// are cached.
  public RebuildResult rebuild(BuiltWheel wheel, BuildVariant variant) throws InterruptedException {
    BuildAction action = createAction(wheel, variant, runner.systemToolchain());
    Optional<BuildActionResult> cachedResult =
        cachePolicy == CachePolicy.REFRESH ? Optional.empty() : runner.cache().get(action);
    BuildActionResult result =
        cachedResult.isPresent() ? cachedResult.get() : execute(wheel, variant, action);
    return toRebuildResult(wheel, result, variant);
  }

  /// Rebuilds a wheel under unchanged conditions. The rebuild has its own cache key, so it does not
  /// just return the original build's result.
  public RebuildResult rebuildUnchanged(BuiltWheel wheel) throws InterruptedException {
    return rebuild(wheel, UNCHANGED_REBUILD);
  }

  /// Caches `wheel` as the result of [#rebuildUnchanged], so that a later reproducibility check can
  /// skip that rebuild.
  ///
  /// Pass only a freshly built wheel. A cached wheel could be the original one, and comparing a
  /// wheel with itself proves nothing.
  public void cacheAsUnchangedRebuild(BuiltWheel wheel) throws InterruptedException {
    BuildAction action = createAction(wheel, UNCHANGED_REBUILD, runner.systemToolchain());
    runner.cache().put(action, wheel.attempt().result());
  }

  private BuildAction createAction(
      BuiltWheel wheel, BuildVariant variant, SystemToolchain toolchain) {
    SourcePackage source = wheel.source();
    return actionFactory.withToolchain(
        toolchain,
        actionFactory.createRebuild(
            source, wheel.attempt(), source.isFolder() ? variant.forSdist() : variant));
  }

  private BuildActionResult execute(BuiltWheel wheel, BuildVariant variant, BuildAction action)
      throws InterruptedException {
    boolean usesFakeClock = variant.executionProperties().clock().isPresent();
    BuildActionResult result =
        runner.executeWithObserver(
            wheel.source(),
            usesFakeClock ? action.withTimeout(fakeClockTimeout(wheel, variant, action)) : action,
            wheel.attempt().environment(),
            _ -> {});
    if (result.exitCode() == 0) {
      runner.cache().put(action, result);
    } else if (usesFakeClock && result.exitCode() == BuildActionExecutor.TIMED_OUT) {
      throw new FakeClockTimeoutException();
    }
    return result;
  }

  /// Returns a timeout based on the original build's duration. Some programs hang under a fake
  /// clock, and waiting for the full build timeout would waste time.
  private static Duration fakeClockTimeout(
      BuiltWheel wheel, BuildVariant variant, BuildAction action) {
    long originalSeconds = wheel.attempt().result().seconds();
    int slowdownFactor =
        variant.executionProperties().processors() == 1
            ? Runtime.getRuntime().availableProcessors()
            : 1;
    Duration timeout =
        Duration.ofSeconds(
            slowdownFactor * (originalSeconds == 0 ? 600 : Math.max(120, 10 * originalSeconds)));
    return Collections.min(List.of(timeout, action.timeouts().total()));
  }

  /// Rebuilds a wheel on a remote cluster, without reusing or caching the build's result.
  public RebuildResult rebuildOn(
      BuildServer cluster, BuiltWheel wheel, BuildActionExecutor.Observer observer)
      throws InterruptedException {
    if (runner.executesRemotely() && wheel.repaired().isPresent()) {
      // Refuse to rebuild. The new wheel would be sent for `auditwheel repair` to the server that
      // built the original wheel. A malicious server could use that step to make the two wheels
      // match.
      return new RebuildResult.Failure(
          "a wheel with bundled shared libraries can be compared with only one server at a time");
    }
    if (wheel.source().config().allowsNetwork()) {
      throw new AsamanException(
          new Problem.SandboxUnavailable(
              Message.of("cannot rebuild " + wheel.subject() + " on a build server")
                  .withCause(
                      "it has the `allow-network` setting, but remote builds have no network")
                  .withHints(Hint.of("run `asaman stress` without `--remote`")),
              /* optional= */ false));
    }

    SystemToolchain remoteToolchain =
        cluster.toolchain(system.workerRequirements(wheel.source().pins()));
    BuildActionExecutor executor =
        cluster.executor(system.workerRequirements(wheel.source().pins()));
    runner.registerInputs(executor, wheel.source(), wheel.attempt().environment());
    BuildActionResult result =
        executor.execute(createAction(wheel, BuildVariant.NONE, remoteToolchain), observer);
    return toRebuildResult(wheel, result, BuildVariant.NONE);
  }

  private RebuildResult toRebuildResult(
      BuiltWheel original, BuildActionResult result, BuildVariant variant)
      throws InterruptedException {
    if (original.source().isFolder() && result.exitCode() == 0) {
      try {
        ReproducibleSdistBuilder.Sdist sdist =
            sdistBuilder.readSdist(original.source(), result, original.attempt().requirements());
        return new RebuildResult.Wheel(sdist.fileName(), sdist.digest(), sdist.rawDigest());
      } catch (AsamanException e) {
        return new RebuildResult.Failure(ProblemFormatter.oneLine(e.problem()));
      }
    }
    return switch (BuildBackendResponse.fromResult(result, store)) {
      case BuildBackendResponse.Built rawWheel -> postProcess(original, rawWheel, variant);
      case BuildBackendResponse.Requires(var requirements) ->
          new RebuildResult.Failure(
              "its build backend requested different build dependencies: "
                  + BuildBackendResponse.abbreviate(requirements));
      case BuildBackendResponse.Failed(Message message) -> {
        List<String> lines = wheelBuilder.logs().explain(original.source(), result).lines();
        yield new RebuildResult.Failure(
            (lines.isEmpty() ? message : message.withCause(lines.getLast())).oneLine());
      }
    };
  }

  /// Validates a rebuilt wheel, and normalizes details such as its timestamps and file order. Also
  /// runs auditwheel if the original build did.
  ///
  /// @param variant the conditions to run auditwheel under, such as a fake clock
  private RebuildResult postProcess(
      BuiltWheel original, BuildBackendResponse.Built rawWheel, BuildVariant variant)
      throws InterruptedException {
    SourcePackage source = original.source();
    try {
      WheelRepairSettings repairSettings =
          original.repaired().map(RepairedWheel::settings).orElse(WheelRepairSettings.NONE);
      CachingWheelCanonicalizer.CanonicalForm form =
          wheelBuilder.canonicalizer().canonicalize(source, rawWheel);
      BuildBackendResponse.Built finalWheel =
          wheelBuilder
              .postProcess(source, rawWheel, form, repairSettings, variant, cachePolicy)
              .wheel();
      return new RebuildResult.Wheel(finalWheel.fileName(), finalWheel.digest(), rawWheel.digest());
    } catch (AsamanException e) {
      return new RebuildResult.Failure(ProblemFormatter.oneLine(e.problem()));
    }
  }
}
