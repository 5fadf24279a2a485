package org.asaman.build.steps.wheel;

import java.util.List;
import java.util.Optional;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.frontend.RecordedBuildWarning;
import org.asaman.build.steps.repair.RepairedWheel;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelNormalization;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.pins.BuildToolWheel;

/// A validated wheel in the cache, with the inputs of its build. This record can also hold an sdist
/// built from a project folder.
///
/// @param rawDigest the digest of the wheel as the build backend wrote it
/// @param toolWheel the wheel to install when another build needs this package as a build tool.
///   With `--hermetic`, this is the wheel after auditwheel ran. Otherwise it is the wheel before
///   that step
/// @param prebuiltBinaries the native files that the build copied unchanged from the sdist
/// @param changes what asaman changed to make the wheel reproducible
/// @param action the sandboxed command that built the wheel. If the wheel is pure Python, the
///   command's cache key omits the system's compiler versions
/// @param cached true if neither the build backend nor auditwheel had to run
/// @param startNanos the value of `System.nanoTime()` when the build started
public record BuiltWheel(
    SourcePackage source,
    String fileName,
    Digest digest,
    Digest rawDigest,
    BuildBackendResponse.Built toolWheel,
    boolean pure,
    List<String> prebuiltBinaries,
    List<WheelNormalization> changes,
    List<RecordedBuildWarning> warnings,
    BuildAction action,
    boolean cached,
    BuildFrontend.Attempt attempt,
    Optional<RepairedWheel> repaired,
    long startNanos) {

  /// Returns the package's name and version for display.
  public String subject() {
    return source.subject();
  }

  /// Returns the warnings as build records and reports store them.
  public List<String> recordedWarnings() {
    return warnings.stream().map(RecordedBuildWarning::recordedText).toList();
  }

  public WheelName wheelName() {
    return WheelName.parse(fileName);
  }

  public Release release() {
    return source.release();
  }

  public String name() {
    return source.name().toString();
  }

  public String version() {
    return source.version().toString();
  }

  /// Returns true if the backend's result came from the local or remote cache, so this run did not
  /// execute the build.
  public boolean isBackendResultCached() {
    return attempt.cached();
  }

  /// Returns the event that reports this wheel as built, or as found in the cache.
  public ProgressEvent finishedEvent(String detail) {
    return new ProgressEvent.Finished(
        subject(), cached ? ProgressEvent.Outcome.CACHED : ProgressEvent.Outcome.BUILT, detail);
  }

  /// Returns the native files that were copied into the wheel after its build.
  public List<BuildRecord.Graft> grafts() {
    return repaired.map(RepairedWheel::graftedLibraries).orElse(List.of());
  }

  public BuildToolWheel asBuildTool() {
    return new BuildToolWheel(
        source.name(),
        source.version(),
        toolWheel.fileName(),
        toolWheel.digest(),
        BuildToolWheel.Origin.SOURCE);
  }

  public boolean usesRust() {
    return attempt.crates().isPresent();
  }
}
