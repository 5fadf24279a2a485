package org.asaman.sync.verify;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.buildrecord.RecordedBuild;
import org.asaman.build.plan.buildrecord.WheelRebuildRequest;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.SingleTargetBuildPlan;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder;
import org.asaman.build.steps.scheduler.BuildCompletionCallback;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;
import org.asaman.rebuild.reproducibility.WheelReproducibilityVerifier;
import org.asaman.rebuild.service.ProvisionalProgress;
import org.asaman.sync.build.BuildPurpose;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.plan.WheelMarks;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Receives the builds of `verify wheels`, and compares each with the project's wheel. If the
/// wheels are stored outside git, it compares the hash in the verified file instead.
final class WheelRebuilds implements BuildPurpose {
  private final SyncProject project;
  private final BuildPlanner planner;
  private final Predicate<Release> failsAnyway;
  private final Map<Key, WheelFile> inFolder = new HashMap<>();
  private final Map<Key, Rebuild> rebuilds = new ConcurrentHashMap<>();
  private final Map<ProjectName, Problem> problems = new ConcurrentHashMap<>();

  /// Identifies a wheel across the plans of one run.
  record Key(PythonBuildTarget target, Release release) {
    static Key of(PlannedWheel planned) {
      return new Key(planned.target().key(), planned.lockedRelease());
    }
  }

  /// A wheel, and how it compares with its rebuild.
  ///
  /// @param verdict empty if the project has no wheel file, and the verified file lists another
  ///   hash
  record Rebuild(WheelWithBuildRecord wheel, Optional<WheelReproducibilityResult> verdict) {}

  /// @param committed the plan that a sync would make for the project as it is
  /// @param failsAnyway selects the releases that fail even if their rebuild has the expected hash
  WheelRebuilds(SyncPlan committed, BuildPlanner planner, Predicate<Release> failsAnyway) {
    this.failsAnyway = failsAnyway;
    this.project = committed.project();
    this.planner = planner;
    for (PlannedWheel planned : committed.wheels()) {
      planned.wheel().ifPresent(wheel -> inFolder.put(Key.of(planned), wheel));
    }
  }

  /// Returns the file that the output folder has for this requirement, whatever its hash.
  Optional<WheelFile> fileInFolder(PlannedWheel planned) {
    return Optional.ofNullable(inFolder.get(Key.of(planned)));
  }

  Optional<Rebuild> of(PlannedWheel planned) {
    return Optional.ofNullable(rebuilds.get(Key.of(planned)));
  }

  /// Returns why the build of this package failed.
  Optional<Problem> problem(ProjectName name) {
    return Optional.ofNullable(problems.get(name));
  }

  @Override
  public boolean isStrict() {
    return true;
  }

  @Override
  public boolean needs(PlannedWheel planned) {
    return planned.action() == PlannedWheel.Action.BUILD;
  }

  /// Unless the build lock pins a Python to download, this takes the installed one that is closest
  /// to the lock's.
  @Override
  public BuildRequest request(SyncPlan plan, SyncTarget target) {
    BuildRequest build = plan.request().build();
    if (plan.request().kind().hermetic()) {
      return build.withTargets(List.of(target.key()));
    }
    PythonVersionName locked = target.lock().interpreter().name();
    return build.withPython(
        WheelRebuildRequest.closestPython(
                planner.findVerificationPythons(build), locked, locked.version())
            .executable());
  }

  @Override
  public SingleTargetBuildPlan.Destination destination(
      SyncPlan plan, SyncTarget target, PythonInterpreter python) {
    return new SingleTargetBuildPlan.ToVerifier(engine ->
        new BuildCompletionCallback<>() {
          @Override
          public PackageBuildOutcome onBuilt(BuiltWheel wheel) throws InterruptedException {
            Release release = wheel.source().release();
            WheelMarks marks = new WheelMarks(plan.request(), engine.store());
            plan.wheels(target).stream()
                .filter(planned -> planned.lockedRelease().equals(release))
                .forEach(planned -> marks.markBuilt(planned, Hash.sha256(wheel.digest().hash())));
            return compare(new Key(target.key(), release), wheel, engine);
          }

          @Override
          public PackageBuildOutcome onFailure(PackageBuildOutcome.Failed failure) {
            addFailure(failure, plan.wheels(target));
            return failure;
          }
        });
  }

  private void addFailure(PackageBuildOutcome.Failed failure, List<PlannedWheel> wheels) {
    failure.project().ifPresent(name -> problems.put(name, failure.problem()));
    for (PlannedWheel planned : wheels) {
      if (planned.lockedRelease().displayName().equals(failure.subject())) {
        fileInFolder(planned)
            .flatMap(WheelRebuilds::withOwnRecord)
            .ifPresent(wheel ->
                rebuilds.put(
                    Key.of(planned),
                    new Rebuild(
                        wheel, Optional.of(WheelReproducibilityResult.fromBuildFailure(failure)))));
      }
    }
  }

  /// Compares a rebuilt wheel with the project's wheel. Returns the one whose hash belongs in the
  /// verified file.
  private PackageBuildOutcome compare(
      Key key, BuiltWheel built, VariedConditionsWheelRebuilder engine)
      throws InterruptedException {
    DiskCacheStore store = engine.store();
    WheelWithBuildRecord rebuilt =
        new WheelWithBuildRecord(
            store.materializeTempFile(built.digest(), built.fileName()),
            built.digest(),
            engine.createRecord(built));
    Optional<WheelFile> file =
        Optional.ofNullable(inFolder.get(key))
            .filter(wheel -> !GitLfsPointerDetector.isPointer(wheel.file()));
    WheelWithBuildRecord tested = file.map(wheel -> withRecord(wheel, rebuilt)).orElse(rebuilt);
    Optional<WheelReproducibilityResult> verdict = Optional.empty();
    if (file.isPresent() || isListed(rebuilt)) {
      boolean sandbox = project.request().build().sandbox() != SandboxKind.NONE;
      Map<Release, WheelWithBuildRecord> expected = Map.of(built.release(), tested);
      WheelReproducibilityVerifier rebuilder =
          new WheelReproducibilityVerifier(
              engine, Set.of(), false, sandbox, expected, List.of(), listenerFor(key.release()));
      verdict = Optional.of(rebuilder.onBuilt(built).getFirst());
    }
    rebuilds.put(key, new Rebuild(tested, verdict));
    WheelWithBuildRecord wheel = isListed(tested) ? tested : rebuilt;
    return PackageBuildOutcome.Wheel.unchecked(
        built.name(),
        built.version(),
        wheel.wheel(),
        wheel.digest(),
        store.put(wheel.record().toBytes()));
  }

  /// Returns a listener that labels a release `rebuilt` instead of `same` if the release fails for
  /// another reason. `same` would seem to contradict that failure.
  private ProgressListener listenerFor(Release release) {
    return failsAnyway.test(release)
        ? ProvisionalProgress.withSuccessLabel("rebuilt", planner.listener())
        : planner.listener();
  }

  /// Pairs a wheel with the record of its rebuild. Its own record is read only if the two wheels
  /// differ, to name a cause such as another compiler.
  private static WheelWithBuildRecord withRecord(WheelFile wheel, WheelWithBuildRecord rebuilt) {
    WheelWithBuildRecord described =
        new WheelWithBuildRecord(wheel.file(), wheel.digest(), rebuilt.record());
    return wheel.digest().equals(rebuilt.digest())
        ? described
        : withOwnRecord(wheel).orElse(described);
  }

  private static Optional<WheelWithBuildRecord> withOwnRecord(WheelFile wheel) {
    return ExceptionTranslator.tryGet(
        () -> RecordedBuild.requireValid(WheelWithBuildRecord.readWithoutHashCheck(wheel.file())));
  }

  /// Whether the verified file has this wheel's hash.
  boolean isListed(WheelWithBuildRecord wheel) {
    return project
        .listed()
        .hashesOf(wheel.name().release())
        .contains(Hash.sha256(wheel.digest().hash()));
  }
}
