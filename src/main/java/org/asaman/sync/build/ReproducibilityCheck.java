package org.asaman.sync.build;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;

/// Fails a new wheel if the verified file lists another hash for the same build inputs. Either the
/// build is not reproducible, or somebody changed that file.
final class ReproducibilityCheck {
  private ReproducibilityCheck() {}

  static List<PackageBuildOutcome.Failed> failures(SyncPlan plan) {
    List<PackageBuildOutcome.Failed> failures = new ArrayList<>();
    for (PlannedWheel planned : plan.wheels(PlannedWheel.Action.KEEP)) {
      WheelFile wheel = planned.chosenWheel();
      VerifiedFileIndex listed = plan.project().listed();
      if (wheel.record().isPresent()
          && !listed.has(wheel)
          && listed.has(wheel.release())
          // A published wheel had no build. Its hash outlasts the old lock if a sync is killed.
          && !planned.line().wheelHashes().containsAll(listed.hashesOf(wheel.release()))
          && !planned.usesOwnTool()
          && !plan.changesBuildTag(planned)
          && hasSameInputs(plan.project(), planned, wheel)) {
        Release release = planned.lockedRelease();
        Problem problem =
            new Problem.BadWheel(
                wheel.fileName(),
                "",
                "has the hash %s here, and %s lists another for the same inputs; see who changed that file, or look for the cause with asaman stress %s; to take this wheel, delete the lines of %s there"
                    .formatted(
                        wheel.hash(),
                        plan.request().verifiedFile(),
                        plan.request().input(),
                        release.name()));
        failures.add(
            new PackageBuildOutcome.Failed(
                release.displayName(), Optional.of(release.name()), problem, Duration.ZERO));
      }
    }
    return failures;
  }

  /// Whether the new wheel has the same sdist, build tools and settings as the one it replaces.
  private static boolean hasSameInputs(SyncProject project, PlannedWheel planned, WheelFile wheel) {
    List<String> oldInputs =
        Stream.concat(
                project.listed().inputsOf(wheel.release()).stream(),
                project.wheelsOf(wheel.release()).stream()
                    .filter(project.listed()::has)
                    .flatMap(old -> old.inputs().stream()))
            .toList();
    return oldInputs.isEmpty()
        ? project
            .committedLock()
            .flatMap(lock -> lock.find(planned.target().key()))
            .filter(old -> old.hasSamePins(planned.lockedRelease(), planned.target().lock()))
            .isPresent()
        : oldInputs.contains(wheel.inputs().orElseThrow());
  }
}
