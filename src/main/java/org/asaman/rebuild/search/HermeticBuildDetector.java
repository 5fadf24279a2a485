package org.asaman.rebuild.search;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.check.result.recipe.HermeticRebuildSettings;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Detects whether a wheel was built with `asaman build --release --hermetic`, which uses a pinned
/// toolchain, and recovers the settings of that build.
final class HermeticBuildDetector {
  private HermeticBuildDetector() {}

  /// Returns the section of a multi-platform lock file that best fits the wheel's Python version
  /// and platform.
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

  /// Returns the settings to try when rebuilding a wheel with the compilers pinned in `lock`, most
  /// likely first. Returns an empty list if those compilers are for another Python or platform.
  ///
  /// @param zipEpochSeconds the timestamp for the rebuilt wheel's files, or empty for asaman's
  ///   default
  static List<HermeticRebuildSettings> findCandidateSettings(
      BuildLock lock, WheelName wheel, boolean hasMachineCode, Optional<Long> zipEpochSeconds) {
    PackagePins projectPins = lock.projectEntry().pins();
    PinnedToolchain toolchain =
        lock.hermeticToolchain()
            .map(sharedToolchain -> sharedToolchain.with(projectPins))
            .orElse(null);
    if (toolchain == null || !LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
      return List.of();
    }
    // uv ignores a plus sign and leading zeros in an ABI tag, so `cp3+012` must match like `cp312`.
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
    // ZIP rounds timestamps down to even seconds, so restore asaman's default timestamp, which is
    // odd.
    long epoch =
        zipEpochSeconds
            .filter(seconds -> seconds + 1 != WheelTimes.DEFAULT_EPOCH)
            .orElse(WheelTimes.DEFAULT_EPOCH);
    return Stream.concat(
            Stream.of(WheelRepairSettings.AUTO),
            WheelBuildSettingsGuesser.findAuditwheelPlatform(wheel).stream())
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
