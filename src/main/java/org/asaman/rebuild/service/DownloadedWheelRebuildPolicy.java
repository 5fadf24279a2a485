package org.asaman.rebuild.service;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.host.event.ProgressListener;
import org.asaman.rebuild.service.WheelVerificationPipeline.CheckMode;

/// Decides how to verify each wheel that `asaman sync` downloaded: by rebuilding it, or just by
/// comparing its files with the sdist.
///
/// Users often choose `only-binary` because the sdist does not build. A failed rebuild therefore
/// falls back to comparing the files, if the package is listed in `only-binary` and the lock file
/// pins the wheel's hash. There is no fallback if only a build can show which modules belong in the
/// wheel.
final class DownloadedWheelRebuildPolicy {
  private final Set<String> packageNames = new HashSet<>();
  private final Map<String, CheckMode> checkModeByFileName = new HashMap<>();
  private final Map<String, NativeCodeVerificationExemption> exemptionsByFileName = new HashMap<>();

  /// An offline run rebuilds no published wheel, as only an index can show its publisher's tools.
  private final boolean isOffline;

  DownloadedWheelRebuildPolicy(
      List<WheelsFromAsamanSync.OnlyBinaryWheel> wheels, VerifyOptions options) {
    isOffline = options.isOffline();
    for (WheelsFromAsamanSync.OnlyBinaryWheel wheel : wheels) {
      String fileName = wheel.name().fileName();
      boolean mustRebuild = options.mustRebuildAllNativePackages();
      Optional<NativeCodeVerificationExemption> exemption =
          mustRebuild && !isOffline
              ? Optional.empty()
              : NativeCodeVerificationExemption.forWheel(wheel);
      exemption.ifPresent(wheelExemption -> exemptionsByFileName.put(fileName, wheelExemption));
      checkModeByFileName.put(
          fileName,
          exemption.isPresent() && !mustRebuild
              ? CheckMode.SCREEN_ONLY
              : wheel.canRebuild() ? selectRebuildMode(wheel, options) : CheckMode.SCREEN);
      packageNames.add(wheel.name().name().value());
    }
  }

  private static CheckMode selectRebuildMode(
      WheelsFromAsamanSync.OnlyBinaryWheel wheel, VerifyOptions options) {
    return wheel.isNamedInSettings()
            && wheel.isPinnedByHash()
            && !options.mustRebuildAllNativePackages()
            && options.trustedBuilders().isEmpty()
        ? CheckMode.REBUILD_OR_SCREEN
        : CheckMode.REBUILD;
  }

  /// Returns true if a run with network access rebuilds the wheel.
  boolean isRebuiltOnline(String fileName) {
    return switch (checkModeByFileName.getOrDefault(fileName, CheckMode.SCREEN_ONLY)) {
      case REBUILD, REBUILD_AGAIN, REBUILD_OR_SCREEN -> true;
      case SCREEN, SCREEN_ONLY, OTHER_SYSTEM -> false;
    };
  }

  boolean needsAnyRebuild() {
    return !isOffline && checkModeByFileName.keySet().stream().anyMatch(this::isRebuiltOnline);
  }

  /// Reports the wheels of these plans that only an online run rebuilds.
  void reportSkippedRebuilds(List<ReleaseVerificationPlan> plans, ProgressListener listener) {
    for (WheelToVerify wheel : plans.stream().flatMap(plan -> plan.wheels().stream()).toList()) {
      if (isOffline
          && wheel instanceof WheelToVerify.OnDisk file
          && isRebuiltOnline(file.name().fileName())) {
        listener.skippedOffline(OnlineCheck.PUBLISHED_REBUILDS, wheel.release().displayName());
      }
    }
  }

  CheckMode selectCheckMode(WheelToVerify wheel) {
    if (isOffline) {
      return CheckMode.SCREEN_ONLY;
    }
    return wheel instanceof WheelToVerify.Published published
        ? checkModeByFileName.getOrDefault(published.filename(), CheckMode.REBUILD)
        : CheckMode.REBUILD;
  }

  /// Downgrades findings about native binaries to minor findings, if the user chose to trust the
  /// package's binaries with `only-binary`.
  WheelVerificationResult applyMachineCodeExemption(WheelVerificationResult quickCheckResult) {
    return Optional.ofNullable(exemptionsByFileName.get(quickCheckResult.artifact().filename()))
        .map(exemption -> exemption.downgradeBuildOutputFindings(quickCheckResult))
        .orElse(quickCheckResult);
  }

  /// Returns the result, marked as "downloaded" if its package is listed in `only-binary`. The
  /// report counts downloaded and locally built wheels separately.
  WheelVerificationResult markIfDownloaded(
      WheelVerificationResult result,
      List<ReleaseVerificationPlan> plans,
      PublishedDistributionFetcher fetcher) {
    if (!packageNames.contains(result.artifact().normalizedName())
        || result.localRebuild().provenance().isPresent()) {
      return result;
    }
    String fileName = result.artifact().filename();
    // Store the sdist too, because attestations name it.
    Optional<RebuildRecipe.PublishedFile> sdist =
        plans.stream()
            .flatMap(plan -> plan.wheels().stream())
            .filter(wheel ->
                wheel instanceof WheelToVerify.Published published
                    && published.filename().equals(fileName))
            .findFirst()
            .flatMap(
                wheel -> ExceptionTranslator.tryGet(() -> fetcher.findWheelAndSdist(wheel).sdist()))
            .flatMap(RebuildRecipe.PublishedFile::describe);
    return result.withProvenance(
        BuildInputOrigin.forPublishedWheel(BuildInputOrigin.LockStatus.PUBLISHED, sdist));
  }
}
