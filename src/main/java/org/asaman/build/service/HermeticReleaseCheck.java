package org.asaman.build.service;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.TargetSystemFactory;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.ToolchainOptions;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.project.ProjectSdistBuilder;
import org.asaman.build.steps.scheduler.BuildCompletionCallback;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.build.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.python.PythonInterpreter;

/// Decides whether a release must be built hermetically, although the user did not ask for that.
///
/// Only a built wheel shows whether a project has machine code. So a release without a build lock
/// starts with this machine's tools, and a pure project needs nothing else. A wheel with machine
/// code is held back, and the run starts again as if the user had passed `--hermetic`.
record HermeticReleaseCheck(
    SharedBuildResources resources,
    BuildPlan plan,
    Supplier<ProjectSdistBuilder> sdistBuilder,
    ProgressListener listener) {

  /// Ends a run that must start again hermetically. [HermeticReleaseCheck#runOrRestart] catches it.
  private static final class RestartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RestartException(String reason) {
      super(reason);
    }
  }

  /// A run of the build engine.
  interface BuildRun<T> {
    T run(BuildRequest request) throws InterruptedException;
  }

  /// Runs the request, and runs it again with `--hermetic` if it is a release that needs that.
  static <T> T runOrRestart(BuildRequest request, ProgressListener listener, BuildRun<T> buildRun)
      throws InterruptedException {
    try {
      return buildRun.run(request);
    } catch (RestartException e) {
      listener.note(
          "building with conda-forge's Python and compilers, because " + e.getMessage(),
          Hint.of("to use those of this machine, pass `--no-hermetic`"));
      return buildRun.run(request.withHermetic());
    }
  }

  /// Wraps `callback`, so that it does not receive a wheel that a hermetic build will replace. Pass
  /// the results to [#requireAll].
  <T> BuildCompletionCallback<Optional<T>> guard(BuildCompletionCallback<T> callback) {
    return new BuildCompletionCallback<>() {
      @Override
      public Optional<T> onBuilt(BuiltWheel wheel) throws InterruptedException {
        return holdsBack(wheel) ? Optional.empty() : Optional.of(callback.onBuilt(wheel));
      }

      @Override
      public Optional<Optional<T>> findExisting(SourcePackage source) {
        return callback.findExisting(source).flatMap(found -> Optional.of(Optional.of(found)));
      }

      @Override
      public void prepare(SourcePackage source) {
        callback.prepare(source);
      }

      @Override
      public boolean acceptsUncheckedPatches() {
        return callback.acceptsUncheckedPatches();
      }

      @Override
      public Optional<T> onFailure(PackageBuildOutcome.Failed failure) {
        restartIfToolsMayBeMissing(failure.problem());
        return Optional.of(callback.onFailure(failure));
      }
    };
  }

  /// Returns the results of [#guard], or restarts the run if a wheel was held back.
  static <T> List<T> requireAll(List<Optional<T>> results) {
    return results.stream()
        .map(result ->
            result.orElseThrow(() -> new RestartException("the release has machine code")))
        .toList();
  }

  /// Restarts the run if the build of a project with code to compile has failed. This machine may
  /// lack the compiler or a library, and there is no wheel to judge by.
  void restartIfToolsMayBeMissing(Problem problem) {
    if (problem instanceof Problem.BuildFailed
        && isRelease()
        && !plan.system().locksLibraries()
        && findObstacle().isEmpty()
        && new NativeDependencyScanner(
                sdistBuilder.get().readProject(projectFolder()).source(), resources.store())
            .needsCompiler()) {
      throw new RestartException("the project has code to compile, and its build failed here");
    }
  }

  private boolean holdsBack(BuiltWheel wheel) {
    if (!isRelease()) {
      return false;
    }
    if (plan.system().locksLibraries()) {
      if (plan.request().settings().toolchain().noHermetic()) {
        listener.note(
            "the build is hermetic, because " + lockFile() + " locks the compilers",
            Hint.of("to use those of this machine, delete that file"));
      }
      return false;
    }
    if (!hasMachineCode(wheel)) {
      return false;
    }
    Optional<Message> obstacle = findObstacle();
    obstacle.ifPresent(reason -> listener.note(describeLimits(wheel, reason)));
    return obstacle.isEmpty();
  }

  /// A wheel for any platform may carry a binary from its source as data. That does not count,
  /// because no compiler changes it.
  private boolean hasMachineCode(BuiltWheel wheel) {
    if (wheel.pure()) {
      return false;
    }
    WheelName name = wheel.wheelName();
    Path file = resources.store().verifiedPath(wheel.digest());
    try (ValidatedWheel content = ValidatedWheel.open(file, name, ArchiveLimits.DEFAULT)) {
      return content.nativeFiles().keySet().stream()
          .anyMatch(path -> !name.isForAnyPlatform() || !wheel.prebuiltBinaries().contains(path));
    }
  }

  private static Message describeLimits(BuiltWheel wheel, Message obstacle) {
    Message note =
        obstacle
            .withSummary("`asaman verify` may not reproduce this release's machine code elsewhere")
            .withCause("the build is not hermetic, as " + obstacle.summary());
    return wheel.fileName().contains("-linux_")
        ? note.withDetail("PyPI rejects wheels tagged `linux_*`; `--repair` sets a manylinux tag")
        : note;
  }

  /// Returns why the release is not to be built hermetically, or empty if nothing prevents that.
  private Optional<Message> findObstacle() {
    BuildRequest request = plan.request();
    ToolchainOptions toolchain = request.settings().toolchain();
    if (!LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
      return Optional.of(Message.of(LinuxTargetPlatform.UNSUPPORTED_HOST_MESSAGE));
    }
    if (toolchain.noHermetic()) {
      return Optional.of(Message.of("`--no-hermetic` or `hermetic = false` turns that off"));
    }
    if (Files.exists(lockFile())) {
      return Optional.of(
          Message.of(
              lockFile() + " was created without `--hermetic`",
              Hint.command(
                  "to change that, run", "asaman", "lock", projectFolder(), "--hermetic")));
    }
    Optional<String> option = findConflictingOption();
    return option.isPresent()
        ? Optional.of(Message.of("it uses `" + option.get() + "`"))
        : findUnsupportedPython().map(name -> Message.of("hermetic builds do not support " + name));
  }

  private Optional<String> findConflictingOption() {
    BuildRequest request = plan.request();
    Optional<String> platform = request.settings().repair().platformTag().map(Object::toString);
    return request
        .rootfs()
        .map(_ -> "--root")
        .or(() -> request.settings().toolchain().spec().map(_ -> "--toolchain"))
        .or(() -> Optional.of("--sandbox none").filter(_ -> request.sandbox() == SandboxKind.NONE))
        .or(() -> Optional.of("--no-index").filter(_ -> request.index().noIndex()))
        .or(() -> platform.filter(tag -> tag.startsWith("musllinux")).map("--plat "::concat));
  }

  /// Looks at all Pythons of the run, because the wheels of a release share one sdist.
  private Optional<String> findUnsupportedPython() {
    List<PythonInterpreter> requested =
        new TargetSystemFactory(resources, listener).resolveOnHost(plan.request().pythons());
    return Stream.concat(Stream.of(plan.python()), requested.stream())
        .filter(python ->
            !python.implementation().equals("cpython")
                || !python.isStable()
                || !PythonVersionName.of(python.name().minor()).supportsHermeticBuilds())
        .map(python -> python.implementation() + " " + python.name())
        .findFirst();
  }

  private boolean isRelease() {
    return plan.request().settings().layout().isRelease();
  }

  private Path projectFolder() {
    return plan.request().projects().getFirst();
  }

  private Path lockFile() {
    return BuildLockPaths.pathForProject(projectFolder());
  }
}
