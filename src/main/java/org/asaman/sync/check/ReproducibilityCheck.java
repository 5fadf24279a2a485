package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.steps.check.WheelCheck;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.sync.build.PlannedWheelChecker;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.verifiedfile.WheelSeal;

/// Rejects a newly built wheel if the verified file (`verified-*.txt`) lists a different hash for
/// the same build inputs. Either the build is not reproducible, or somebody edited the verified
/// file.
record ReproducibilityCheck(PlannedWheelChecker checker) implements WheelCheck<PlannedWheel> {
  @Override
  public Optional<Problem> check(PlannedWheel planned) {
    SyncPlan plan = checker.plan();
    WheelFile wheel = planned.chosenWheel();
    VerifiedFileIndex listed = plan.project().listed();
    if (planned.action() == PlannedWheel.Action.KEEP
        && wheel.record().isPresent()
        && !listed.has(wheel)
        && listed.has(wheel.release())
        // Skip the check if the verified file lists only hashes of published wheels, which a build
        // need not reproduce. A killed sync can leave such hashes behind.
        && !planned.line().wheelHashes().containsAll(listed.hashesOf(wheel.release()))
        && !planned.usesOwnTool()
        && !plan.changesBuildTag(planned)
        && hasSameInputs(plan.project(), planned, wheel)) {
      return Optional.of(hashMismatch(wheel, plan.request()));
    }
    return Optional.empty();
  }

  private static Problem hashMismatch(WheelFile wheel, SyncRequest request) {
    Path file = request.verifiedFile();
    Message message =
        Message.of("the rebuilt wheel has an unexpected hash")
            .withCause(file + " lists another hash for the same inputs")
            .withDetail("built here: " + wheel.hash())
            .withHints(
                Hint.of("check who last changed " + file),
                Hint.command(
                    "to test whether the build is reproducible, run",
                    "asaman",
                    "stress",
                    request.input()),
                Hint.of(
                    "to accept this wheel, delete the lines of "
                        + wheel.name().name()
                        + " in "
                        + file));
    return new Problem.Outdated(wheel.fileName(), message, List.of());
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
            .findCommittedLock(planned.target())
            .filter(old -> old.hasSamePins(planned.lockedRelease(), planned.target().lock()))
            .isPresent()
        : oldInputs.contains(wheel.inputs().orElseThrow())
            && hasSameToolFiles(project, planned, wheel);
  }

  /// Returns true if the wheel in the verified file was built with exactly the build tool files
  /// (wheels and sdists) that are pinned now. [WheelFile#inputs] covers only the tools' versions.
  /// So this method compares the digest of tool files in the `# wheel:` comment, or reads the old
  /// build record if the comment lacks that digest.
  private static boolean hasSameToolFiles(
      SyncProject project, PlannedWheel planned, WheelFile wheel) {
    WheelSeal current =
        planned.target().seal(planned.lockedRelease(), wheel.hash(), project.request());
    List<WheelSeal> seals =
        project.listed().wheelCommentsOf(wheel.release()).stream()
            .filter(comment -> wheel.inputs().equals(Optional.of(comment.inputs())))
            .flatMap(comment -> comment.seal().stream())
            .filter(seal -> seal.toolFiles().isPresent())
            .toList();
    return seals.isEmpty()
        ? project.wheelsOf(wheel.release()).stream()
            .filter(old -> project.listed().has(old) && old.inputs().equals(wheel.inputs()))
            .flatMap(old -> old.record().stream())
            .allMatch(record -> planned.expectedInputs(wheel.name()).allowsTools(record.inputs()))
        : seals.stream().anyMatch(seal -> seal.toolFiles().equals(current.toolFiles()));
  }
}
