package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.plan.Pins;
import org.asaman.engine.records.ExpectedInputs;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.Dependency;

/// What a line needs for one Python.
///
/// @param wheel the one to keep or, for another step, the nearest that the folder has
record PlannedWheel(
    SyncTarget target, RequirementLine line, Step step, Optional<SyncedWheel> wheel) {

  enum Step {
    KEEP,
    /// The wheel of an earlier Python fits this one too.
    SHARE,
    FETCH,
    BUILD
  }

  boolean isMissing() {
    return step == Step.FETCH || step == Step.BUILD;
  }

  Optional<LockedPackage> entry() {
    return target.status().map(status -> status.entries().get(line));
  }

  Optional<DistributionFile> published() {
    return target.status().map(status -> status.published().get(line));
  }

  /// Empty until it is locked.
  Optional<Release> release() {
    return entry()
        .map(LockedPackage::release)
        .or(() -> published().map(file -> WheelName.parse(file.filename()).release()));
  }

  String subject() {
    return release()
        .or(() -> Dependency.of(line).map(Dependency::release))
        .map(Release::toString)
        .orElse(line.target().toString());
  }

  /// What a wheel of this line must be built from.
  ExpectedInputs expected(WheelName name) {
    Path input = target.input().path();
    PinFile pins = new PinFile(LockFile.of(input), PinFile.Kind.REQUIREMENTS_LOCK, true);
    return new ExpectedInputs(
        name,
        input,
        Optional.of(line),
        Optional.of(new Pins.Locked(pins, target.lock(), entry().orElseThrow())),
        target.input().installer());
  }

  /// Whether it is built with a tool from a folder or a commit of the project. No record shows that
  /// this has changed.
  boolean usesOwnTool() {
    return entry().stream()
        .flatMap(entry -> entry.buildRequirements().stream())
        .anyMatch(tool ->
            target.input().installer().elsewhere().containsKey(tool.name())
                && target.lock().requirement(tool).isSource());
  }

  PlannedWheel with(Step other, Optional<SyncedWheel> found) {
    return new PlannedWheel(target, line, other, found);
  }
}
