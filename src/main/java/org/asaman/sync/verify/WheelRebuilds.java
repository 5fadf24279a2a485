package org.asaman.sync.verify;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.execution.sandbox.SandboxChoice;
import org.asaman.engine.plan.Planner;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.build.rebuild.Rebuilds;
import org.asaman.engine.plan.buildrecord.RecordedBuild;
import org.asaman.engine.plan.buildrecord.RecordedWheel;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.build.scheduler.Outcome;
import org.asaman.engine.build.scheduler.WheelHandler;
import org.asaman.engine.service.TargetPlan;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.problem.Attempt;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.LfsPointer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.stress.Rebuilder;
import org.asaman.proof.stress.Verdict;
import org.asaman.sync.build.BuildPurpose;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Receives the builds of `verify wheels`, and compares each with the project's wheel. If the
/// wheels are stored outside git, it compares the hash in the verified file instead.
final class WheelRebuilds implements BuildPurpose {
  private final SyncProject project;
  private final Planner planner;
  private final Map<Key, WheelFile> inFolder = new HashMap<>();
  private final Map<Key, Rebuild> rebuilds = new ConcurrentHashMap<>();
  private final Map<ProjectName, Problem> problems = new ConcurrentHashMap<>();

  /// Identifies a wheel across the plans of one run.
  record Key(PythonTarget target, Release release) {
    static Key of(PlannedWheel planned) {
      return new Key(planned.target().key(), planned.lockedRelease());
    }
  }

  /// A wheel, and how it compares with its rebuild.
  ///
  /// @param verdict empty if the project has no wheel file, and the verified file lists another
  ///   hash
  record Rebuild(RecordedWheel wheel, Optional<Verdict> verdict) {}

  /// @param committed the plan that a sync would make for the project as it is
  WheelRebuilds(SyncPlan committed, Planner planner) {
    this.project = committed.project();
    this.planner = planner;
    committed
        .wheels()
        .forEach(
            planned -> planned.wheel().ifPresent(wheel -> inFolder.put(Key.of(planned), wheel)));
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
  public boolean needs(PlannedWheel planned) {
    return planned.action() == PlannedWheel.Action.BUILD;
  }

  /// Unless asaman's lock pins a Python to download, this takes the installed one that is closest
  /// to the lock's.
  @Override
  public BuildRequest request(SyncPlan plan, SyncTarget target) {
    BuildRequest build = plan.request().build();
    if (plan.request().kind().hermetic()) {
      return build.withTargets(List.of(target.key()));
    }
    PythonName locked = target.lock().interpreter().name();
    return build.withPython(
        RecordedBuild.nearest(planner.pythonsToVerify(build), locked, locked.version())
            .executable());
  }

  @Override
  public TargetPlan.Destination destination(SyncPlan plan, SyncTarget target, Interpreter python) {
    return new TargetPlan.ToVerifier(engine ->
        new WheelHandler<>() {
          @Override
          public Outcome wheel(BuiltWheel wheel) throws InterruptedException {
            return compare(new Key(target.key(), wheel.source().release()), wheel, engine);
          }

          @Override
          public Outcome failed(Outcome.Failed failure) {
            addFailure(failure, plan.wheels(target));
            return failure;
          }
        });
  }

  private void addFailure(Outcome.Failed failure, List<PlannedWheel> wheels) {
    failure.project().ifPresent(name -> problems.put(name, failure.problem()));
    for (PlannedWheel planned : wheels) {
      if (planned.lockedRelease().subject().equals(failure.subject())) {
        fileInFolder(planned)
            .flatMap(WheelRebuilds::withOwnRecord)
            .ifPresent(wheel ->
                rebuilds.put(
                    Key.of(planned), new Rebuild(wheel, Optional.of(Verdict.of(failure)))));
      }
    }
  }

  /// Compares a rebuilt wheel with the project's wheel. Returns the one whose hash belongs in the
  /// verified file.
  private Outcome compare(Key key, BuiltWheel built, Rebuilds engine) throws InterruptedException {
    Store store = engine.store();
    RecordedWheel rebuilt =
        new RecordedWheel(
            store.withName(built.digest(), built.fileName()), built.digest(), engine.record(built));
    Optional<WheelFile> file =
        Optional.ofNullable(inFolder.get(key)).filter(wheel -> !LfsPointer.is(wheel.file()));
    RecordedWheel tested = file.map(wheel -> withRecord(wheel, rebuilt)).orElse(rebuilt);
    Optional<Verdict> verdict = Optional.empty();
    if (file.isPresent() || isListed(rebuilt)) {
      boolean sandbox = project.request().build().sandbox() != SandboxChoice.NONE;
      Map<Release, RecordedWheel> expected = Map.of(built.release(), tested);
      Rebuilder rebuilder =
          new Rebuilder(engine, Set.of(), false, sandbox, expected, List.of(), planner.listener());
      verdict = Optional.of(rebuilder.wheel(built).getFirst());
    }
    rebuilds.put(key, new Rebuild(tested, verdict));
    RecordedWheel wheel = isListed(tested) ? tested : rebuilt;
    return Outcome.Wheel.unchecked(
        built.name(),
        built.version(),
        wheel.wheel(),
        wheel.digest(),
        store.put(wheel.record().toBytes()));
  }

  /// Pairs a wheel with the record of its rebuild. Its own record is read only if the two wheels
  /// differ, to name a cause such as another compiler.
  private static RecordedWheel withRecord(WheelFile wheel, RecordedWheel rebuilt) {
    RecordedWheel described = new RecordedWheel(wheel.file(), wheel.digest(), rebuilt.record());
    return wheel.digest().equals(rebuilt.digest())
        ? described
        : withOwnRecord(wheel).orElse(described);
  }

  private static Optional<RecordedWheel> withOwnRecord(WheelFile wheel) {
    return Attempt.get(() -> RecordedWheel.claimed(wheel.file()));
  }

  /// Whether the verified file has this wheel's hash.
  boolean isListed(RecordedWheel wheel) {
    return project
        .listed()
        .hashesOf(wheel.name().release())
        .contains(Hash.sha256(wheel.digest().hash()));
  }
}
