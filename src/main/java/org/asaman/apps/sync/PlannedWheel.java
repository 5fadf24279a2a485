package org.asaman.apps.sync;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.Pins;
import org.asaman.engine.process.ValueOrProblem;
import org.asaman.engine.records.ExpectedInputs;
import org.asaman.engine.request.Settings;
import org.asaman.engine.store.Store;
import org.asaman.engine.system.Repair;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.Dependency;

/// What a line needs for one target.
///
/// @param wheel the one to keep or, for another step, the nearest that the folder has
record PlannedWheel(
    SyncTarget target, RequirementLine line, Step step, Optional<SyncedWheel> wheel) {

  enum Step {
    KEEP,
    /// The wheel of an earlier target fits this one too.
    SHARE,
    /// The published wheel is downloaded.
    PUBLISHED,
    BUILD
  }

  boolean isMissing() {
    return step == Step.PUBLISHED || step == Step.BUILD;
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
    return new ExpectedInputs(
        name,
        target.input().path(),
        Optional.of(line),
        Optional.of(pins()),
        target.input().installer());
  }

  /// Its build, as a verification makes it.
  PackagePlan build() {
    InstallerConfig installer = target.input().installer();
    return new PackagePlan(
        new SdistRequest.Line(line, installer.config(), entry().map(LockedPackage::sdist)),
        pins(),
        installer);
  }

  /// Brings its published wheel into the cache.
  ValueOrProblem<SyncedWheel> download(Indexes indexes, Store store) throws InterruptedException {
    DistributionFile file = published().orElseThrow();
    return ValueOrProblem.of(
        subject(),
        _ -> {},
        () ->
            SyncedWheel.stored(
                store,
                file.filename(),
                indexes.sdists().downloadKnown(release().orElseThrow().name(), file, store),
                SyncedWheel.How.DOWNLOADED));
  }

  private Pins.Locked pins() {
    return new Pins.Locked(
        new PinFile(LockFile.of(target.input().path()), PinFile.Kind.REQUIREMENTS_LOCK, true),
        target.lock(),
        entry().orElseThrow());
  }

  /// The seal of a [WheelNote]. Verified files store it, so it must never change.
  String seal(Hash wheel, SyncRequest request) {
    Settings settings = request.build().settings();
    Repair repair = request.repair();
    List<?> parts =
        List.of(
            wheel,
            target.lock().pinsText(release().orElseThrow()),
            settings.epoch(),
            repair.platform().orElse(""),
            repair.strip());
    return Digest.ofUtf8(parts.toString()).hash().substring(0, 16);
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
