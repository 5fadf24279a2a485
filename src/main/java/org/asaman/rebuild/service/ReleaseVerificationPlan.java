package org.asaman.rebuild.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.build.plan.buildrecord.WheelRebuildRequest;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.UnchangedDependencies;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Release;
import org.asaman.host.project.WheelWithBuildRecord;

/// The wheels to verify for one release of a dependency.
///
/// @param wheels the published wheels to check
/// @param rebuildRequest how to rebuild the release's locally built wheel, if it has one
/// @param knownResults results that are already final, such as the failure for a file missing from
///   the index
record ReleaseVerificationPlan(
    DependencyToVerify dependency,
    List<WheelToVerify> wheels,
    Optional<WheelRebuildRequest> rebuildRequest,
    List<WheelVerificationResult> knownResults,
    List<VerificationScope.SkippedItem> skippedItems,
    Map<String, String> yankReasonsByFileName) {
  static ReleaseVerificationPlan forWheel(WheelToVerify wheel) {
    DependencyToVerify unpinnedDependency = DependencyToVerify.of(wheel.release());
    return new ReleaseVerificationPlan(
        unpinnedDependency, List.of(wheel), Optional.empty(), List.of(), List.of(), Map.of());
  }

  static ReleaseVerificationPlan forRebuildRequest(WheelRebuildRequest request) {
    WheelWithBuildRecord wheel = request.wheel();
    DependencyToVerify sdistDependency =
        DependencyToVerify.of(wheel.release(), wheel.record().inputs().sdist().sha256());
    return new ReleaseVerificationPlan(
        sdistDependency, List.of(), Optional.of(request), List.of(), List.of(), Map.of());
  }

  static ReleaseVerificationPlan forDependency(
      DependencyToVerify dependency,
      Function<DependencyToVerify, InstallableWheelFinder.WheelSelection> wheelSelector) {
    Release release = dependency.release();
    try {
      InstallableWheelFinder.WheelSelection selection = wheelSelector.apply(dependency);
      List<WheelVerificationResult> knownResults =
          selection.wheels().isEmpty() && selection.missing().isEmpty()
              ? forSdistOnly(dependency).knownResults()
              : selection.describeMissingFiles(release);
      List<WheelToVerify> wheels = List.copyOf(selection.wheels());
      return new ReleaseVerificationPlan(
          dependency,
          wheels,
          Optional.empty(),
          knownResults,
          selection.leftOut(),
          selection.yanked());
    } catch (AsamanException e) {
      return forKnownResult(
          dependency,
          VerificationErrorClassification.classify(e.problem())
              .toVerificationResult(release, e.problem()));
    }
  }

  static ReleaseVerificationPlan forSdistOnly(DependencyToVerify dependency) {
    return forKnownResult(dependency, WheelVerificationResult.ofNoWheel(dependency.release()));
  }

  static ReleaseVerificationPlan forKnownResult(
      DependencyToVerify dependency, WheelVerificationResult result) {
    List<WheelVerificationResult> knownResults = List.of(result);
    return new ReleaseVerificationPlan(
        dependency, List.of(), Optional.empty(), knownResults, List.of(), Map.of());
  }

  Release release() {
    return dependency.release();
  }

  /// Returns a copy of this plan without the wheels that were already locked at the Git revision
  /// given by `--since`.
  ReleaseVerificationPlan withoutUnchangedWheels(Optional<UnchangedDependencies> lockFileChanges) {
    List<WheelToVerify> changedWheels = new ArrayList<>();
    List<VerificationScope.SkippedItem> allSkippedItems = new ArrayList<>(skippedItems);
    for (WheelToVerify wheel : wheels) {
      if (lockFileChanges.isPresent()
          && wheel instanceof WheelToVerify.Published published
          && lockFileChanges.get().isUnchanged(dependency, published)) {
        allSkippedItems.add(
            new VerificationScope.SkippedItem(
                VerificationScope.SkipReason.UNCHANGED_WHEEL, published.filename()));
      } else {
        changedWheels.add(wheel);
      }
    }
    return new ReleaseVerificationPlan(
        dependency,
        changedWheels,
        rebuildRequest,
        knownResults,
        allSkippedItems,
        yankReasonsByFileName);
  }

  boolean isEmpty() {
    return wheels.isEmpty() && knownResults.isEmpty();
  }
}
