package org.asaman.proof.check.rebuild;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.recipe.HermeticRebuildSettings;

/// Finds out whether a wheel is from `asaman build --release --hermetic`, and how it was built.
final class HermeticBuildDetector {
  private HermeticBuildDetector() {}

  /// The part of a lock that is for a wheel. If the Python of its tag has no pins for it, that is
  /// another which has some.
  static BuildLock selectTargetLock(MultiTargetBuildLock lock, WheelName wheel) {
    return Stream.of(false, true)
        .flatMap(allowAnyPlatformTag ->
            Stream.concat(Stream.of(lock.bestMatch(wheel)), lock.locks().stream())
                .filter(targetLock ->
                    !findCandidateSettings(targetLock, wheel, allowAnyPlatformTag, Optional.empty())
                        .isEmpty()))
        .findFirst()
        .orElse(lock.first());
  }

  /// The builds that may have made it, the likeliest first. They differ only in the repair. There
  /// are none if the lock of its source is not hermetic, or not for this wheel.
  ///
  /// @param canonicalEpochSeconds of all files of the wheel, if it is canonical
  static List<HermeticRebuildSettings> findCandidateSettings(
      BuildLock lock,
      WheelName wheel,
      boolean hasMachineCode,
      Optional<Long> canonicalEpochSeconds) {
    PackagePins projectPins = lock.projectEntry().pins();
    PinnedToolchain toolchain =
        lock.hermeticToolchain()
            .map(sharedToolchain -> sharedToolchain.with(projectPins))
            .orElse(null);
    if (toolchain == null || !LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
      return List.of();
    }
    // uv ignores a sign and zeros before a number.
    String pythonVersion = toolchain.spec().python();
    String abiRegex =
        (PythonVersionName.of(pythonVersion).freeThreaded() ? "abi3t" : "abi3")
            + "|none|cp3\\+?0*"
            + pythonVersion.substring("3.".length());
    String platformRegex =
        toolchain.spec().platform().wheelTagRegex() + (hasMachineCode ? "|any" : "");
    if (wheel.tags().stream()
        .noneMatch(tag -> tag.abi().matches(abiRegex) && tag.platform().matches(platformRegex))) {
      return List.of();
    }
    // ZIP has even seconds only, and the time of asaman is odd.
    long epoch =
        canonicalEpochSeconds
            .filter(zipEpochSeconds -> zipEpochSeconds + 1 != BuildSettings.DEFAULT_EPOCH)
            .orElse(BuildSettings.DEFAULT_EPOCH);
    return Stream.concat(
            Stream.of(WheelRepairSettings.AUTO),
            RebuildRecipeGuesser.findAuditwheelPlatform(wheel).stream())
        .flatMap(platform ->
            Stream.of(false, true)
                .map(strip ->
                    new HermeticRebuildSettings(
                        toolchain.spec().toString(),
                        toolchain.packageLines(),
                        projectPins.switches(),
                        platform,
                        strip,
                        epoch)))
        .toList();
  }
}
