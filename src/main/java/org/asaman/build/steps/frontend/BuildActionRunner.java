package org.asaman.build.steps.frontend;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.build.buildenv.venv.BuildEnvironmentFactory;
import org.asaman.build.buildenv.venv.BuildEnvironmentFactory.PreparedEnvironment;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.build.execution.action.BuildStepProgress;
import org.asaman.build.execution.remote.ActionResultCache;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.sandbox.LocalActionExecutor;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.request.FailedBuildPolicy;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.FailedBuildDirectory;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ProcessorBudget;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.process.OperatingSystem;

/// Runs build commands in a local sandbox or on a remote cluster. Callers are responsible for
/// looking up and storing results in [#cache].
public final class BuildActionRunner {
  private final ComputeOnceMap<PackagePins, LocalActionExecutor> localExecutors =
      new ComputeOnceMap<>();
  private final TargetSystem system;
  private final Optional<BuildServer> executionCluster;
  private final SourceFetcher sourceFetcher;
  private final BuildEnvironmentFactory environmentFactory;
  private final FailedBuildPolicy failedBuilds;
  private final ProcessorBudget processors;
  private final ProgressListener listener;
  private final ActionResultCache cache;
  private final Supplier<SystemToolchain> systemToolchain;

  public BuildActionRunner(
      TargetSystem system,
      Optional<BuildServer> cluster,
      SourceFetcher sourceFetcher,
      BuildEnvironmentFactory environmentFactory,
      FailedBuildPolicy failedBuilds,
      ProcessorBudget processors,
      ProgressListener listener) {
    this.system = system;
    this.executionCluster = cluster.filter(BuildServer::executesActions);
    this.sourceFetcher = sourceFetcher;
    this.environmentFactory = environmentFactory;
    this.failedBuilds = failedBuilds;
    this.processors = processors;
    this.listener = listener;
    this.cache =
        new ActionResultCache(sourceFetcher.store(), cluster.map(BuildServer::actionCache));
    this.systemToolchain = new Lazy<>(() -> system.unpinnedTools(executionCluster));
  }

  public ActionResultCache cache() {
    return cache;
  }

  /// Returns the compilers and libraries installed on the build machine, which may be local or
  /// remote.
  public SystemToolchain systemToolchain() {
    return systemToolchain.get();
  }

  public boolean executesRemotely() {
    return executionCluster.isPresent();
  }

  /// Runs a sandboxed command for a package. The progress display shows the label `phase`, such as
  /// `bundle libraries`.
  public BuildActionResult execute(
      SourcePackage source,
      String phase,
      BuildAction action,
      Optional<PreparedEnvironment> environment)
      throws InterruptedException {
    listener.onEvent(new ProgressEvent.Phase(source.subject(), phase));
    return executeWithObserver(
        source, action, environment, progressObserver(source.subject(), phase, Optional.empty()));
  }

  /// Calls a package's build backend, which meanwhile holds a share of the processors. Saves how
  /// long a build took, which the progress display uses as an estimate for the next one.
  BuildActionResult callBackend(
      SourcePackage source,
      BuildAction action,
      Optional<PreparedEnvironment> environment,
      BuildActionFactory.Goal goal)
      throws InterruptedException {
    String subject = source.subject();
    boolean isBuild = goal == BuildActionFactory.Goal.BUILD;
    ExpectedBuildTime buildTimes = new ExpectedBuildTime(sourceFetcher.store());
    listener.onEvent(new ProgressEvent.Phase(subject, BuildActionExecutor.BUILD_PHASE));
    if (isBuild) {
      buildTimes
          .findLastBuild(source.name())
          .ifPresent(time -> listener.onEvent(new ProgressEvent.DurationEstimate(subject, time)));
    }
    // A build learns how many processors it may use only if it compiles in parallel, on Linux.
    boolean readsShare =
        system.usesParallelCompilers() && OperatingSystem.current() == OperatingSystem.LINUX;
    try (ProcessorBudget.Share share = processors.join()) {
      BuildActionExecutor.Observer observer =
          progressObserver(
              subject, BuildActionExecutor.BUILD_PHASE, Optional.of(share).filter(_ -> readsShare));
      BuildActionResult result = executeBackend(source, action, environment, observer);
      if (isBuild && result.exitCode() == 0) {
        buildTimes.storeLastBuild(source.name(), Duration.ofSeconds(result.seconds()));
      }
      return result;
    }
  }

  /// After a failure, the result says whether the build directory was kept.
  private BuildActionResult executeBackend(
      SourcePackage source,
      BuildAction action,
      Optional<PreparedEnvironment> environment,
      BuildActionExecutor.Observer observer)
      throws InterruptedException {
    boolean isLocal = runsLocally(action);
    if (failedBuilds == FailedBuildPolicy.KEEP && isLocal) {
      LocalActionExecutor executor = localExecutor(source.pins());
      registerInputs(executor, source, environment);
      String label = source.isFolder() ? "sdist" : source.name() + "-" + source.release().version();
      return executor.executeKeepingFailed(action, observer, label);
    }
    BuildActionResult result = executeWithObserver(source, action, environment, observer);
    if (result.exitCode() == 0) {
      return result;
    }
    // Suggest `--keep-failed` only if it would work. A sandbox that exceeds a limit is killed at
    // once, and its in-memory build directory is lost.
    boolean canKeep =
        isLocal
            && result.exitCode() != BuildActionExecutor.OUTPUT_LIMIT_EXCEEDED
            && result.exitCode() != BuildActionExecutor.RESOURCE_LIMIT_EXCEEDED;
    return switch (failedBuilds) {
      case DELETE -> result;
      case DELETE_WITH_HINT ->
          canKeep ? result.withDirectory(FailedBuildDirectory.NotKept.NOT_REQUESTED) : result;
      case KEEP -> result.withDirectory(FailedBuildDirectory.NotKept.REMOTE);
    };
  }

  private boolean runsLocally(BuildAction action) {
    return !executesRemotely()
        || (action.executionProperties().hasNetwork() && system.rootfs().isPresent());
  }

  /// Runs a sandboxed command that needs neither a package's source nor its compilers.
  ///
  /// @param subject the name to show in the progress display
  public BuildActionResult execute(String subject, String phase, BuildAction action)
      throws InterruptedException {
    listener.onEvent(new ProgressEvent.Phase(subject, phase));
    return executorFor(subject, PackagePins.NONE)
        .execute(action, progressObserver(subject, phase, Optional.empty()));
  }

  private BuildActionExecutor.Observer progressObserver(
      String subject, String phase, Optional<ProcessorBudget.Share> share) {
    return new BuildActionExecutor.Observer() {
      @Override
      public Optional<ProcessorBudget.Share> processorShare() {
        return share;
      }

      @Override
      public void onPhase(String executorPhase) {
        String label =
            phase.equals(BuildActionExecutor.BUILD_PHASE)
                ? executorPhase
                : phase + ": " + executorPhase;
        listener.onEvent(
            new ProgressEvent.Phase(
                subject, executorPhase.equals(BuildActionExecutor.BUILD_PHASE) ? phase : label));
      }

      @Override
      public void onProgress(BuildStepProgress count) {
        listener.onEvent(new ProgressEvent.BuildProgress(subject, count.done(), count.total()));
      }
    };
  }

  public BuildActionResult executeWithObserver(
      SourcePackage source,
      BuildAction action,
      Optional<PreparedEnvironment> environment,
      BuildActionExecutor.Observer observer)
      throws InterruptedException {
    BuildActionExecutor executor = executorFor(source);
    registerInputs(executor, source, environment);
    return executor.execute(action, observer);
  }

  /// Tells the executor where to find the package's source, compilers and virtual environment.
  /// These directories are large, so the executor reads them only when needed.
  public void registerInputs(
      BuildActionExecutor executor,
      SourcePackage source,
      Optional<PreparedEnvironment> environment) {
    executor.registerInput(sourceFetcher.inputDirectory(source));
    system.compilers().map(Supplier::get).ifPresent(executor::registerInput);
    environment.ifPresent(preparedEnvironment ->
        executor.registerInput(
            environmentFactory.asActionInput(source.subject(), preparedEnvironment)));
  }

  /// Returns the local or remote executor for a package's build commands.
  ///
  /// Remote workers have no network access, so a command that needs the network runs on this
  /// machine instead. This fallback is allowed only with `--root` or `--hermetic`, because those
  /// options give local and remote builds the same root file system.
  public BuildActionExecutor executorFor(SourcePackage source) {
    return executorFor(source.subject(), source.pins());
  }

  private BuildActionExecutor executorFor(String subject, PackagePins pins) {
    if (!executesRemotely()) {
      return localExecutor(pins);
    }
    BuildActionExecutor remoteExecutor =
        executionCluster.orElseThrow().executor(system.workerRequirements(pins));
    return (action, observer) -> {
      if (!action.executionProperties().hasNetwork()) {
        return remoteExecutor.execute(action, observer);
      }
      if (!runsLocally(action)) {
        throw new AsamanException(
            new Problem.SandboxUnavailable(
                subject + " has the `allow-network` setting, but remote builds have no network",
                Hint.of("to build all packages locally, remove `--remote`"),
                Hint.of("to build only this one locally, pass a root file system with `--root`")));
      }
      return localExecutor(pins).execute(action, observer);
    };
  }

  public LocalActionExecutor localExecutor(PackagePins pins) {
    return localExecutors.get(
        pins,
        () -> {
          try {
            return system.startExecutor(sourceFetcher.store(), pins);
          } catch (AsamanException e) {
            throw new MachineSetupException(e);
          }
        });
  }
}
