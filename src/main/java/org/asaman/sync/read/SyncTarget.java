package org.asaman.sync.read;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.sync.verifiedfile.WheelSeal;

/// One Python on one platform, with the requirements that apply to it.
///
/// @param status whether the build lock is up to date for them; empty without a readable lock
public record SyncTarget(
    LockedInterpreter python,
    InterpreterFilteredRequirements input,
    Map<String, String> markers,
    Optional<BuildLockStalenessReport> status) {
  public PythonBuildTarget key() {
    return python.target();
  }

  /// Returns the user's build settings for a package.
  public PackageBuildConfig configOf(Release release) {
    return input.config().forPackage(release.name(), release.version());
  }

  /// Whether `only-binary` selects the published wheel for this requirement.
  public boolean takesPublished(RequirementLine line, SyncRequest request) {
    return request.build().packages().downloadsWheel(input, line, key());
  }

  /// The build tools that the build lock pins for this Python and platform.
  public BuildLock lock() {
    return status.orElseThrow().lock();
  }

  /// Returns the digests that tie a wheel's hash to the inputs that the build lock now pins for it.
  public WheelSeal seal(Release release, Hash wheel, SyncRequest request) {
    return new WheelSeal(
        digestPins(
            lock().canonicalPinsText(release),
            wheel,
            request.build().settings().epoch(),
            request.repair()),
        Optional.of(lock().toolFilesDigest(release)));
  }

  /// Returns a digest of a wheel's hash together with the pins and options that it was built with.
  /// Verified files store this digest, so the formula must never change.
  public static String digestPins(String pins, Hash wheel, long epoch, WheelRepairSettings repair) {
    List<?> parts = List.of(wheel, pins, epoch, repair.platform().orElse(""), repair.strip());
    return Digest.ofUtf8(parts.toString()).hash().substring(0, 16);
  }

  /// The Python version that markers see, such as `3.14`, also for a free-threaded Python.
  public String languageVersion() {
    return python().name().languageVersion();
  }
}
