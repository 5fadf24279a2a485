package org.asaman.stress;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.event.ProgressListener;
import org.asaman.rebuild.reproducibility.BuildConditionVariation;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;
import org.asaman.rebuild.reproducibility.WheelReproducibilityVerifier;

/// Checks whether packages are reproducible by building each one and then rebuilding it under
/// different conditions.
///
/// @param checksWithoutAsaman true to also check whether the package would be reproducible with an
///   ordinary build frontend, such as pip
/// @param cachePolicy whether to reuse the results of earlier rebuilds
public record ReproducibilityCheckRunner(
    Set<BuildConditionVariation> variations, boolean checksWithoutAsaman, CachePolicy cachePolicy) {

  /// Builds and rebuilds the requested packages, and returns a reproducibility result for each
  /// wheel.
  public List<WheelReproducibilityResult> run(
      WheelBuildService buildService,
      BuildRequest request,
      boolean copyToOutputDirectory,
      ProgressListener listener)
      throws InterruptedException {
    boolean isSandboxed = request.sandbox() != SandboxKind.NONE;
    return buildService
        .rebuild(
            request,
            copyToOutputDirectory,
            cachePolicy,
            (rebuilder, remoteBuilders) ->
                new WheelReproducibilityVerifier(
                    rebuilder,
                    variations,
                    checksWithoutAsaman,
                    isSandboxed,
                    Map.of(),
                    remoteBuilders,
                    listener),
            listener)
        .stream()
        .flatMap(List::stream)
        .toList();
  }
}
