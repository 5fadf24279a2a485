package org.asaman.proof.stress;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.service.request.BuildRequest;

/// Builds, and builds again.
///
/// @param checksWithoutAsaman whether what a build fixes is lifted too
/// @param cachePolicy whether the results of earlier rebuilds are reused
public record ReproducibilityCheckRunner(
    Set<BuildConditionVariation> variations, boolean checksWithoutAsaman, CachePolicy cachePolicy) {

  /// Gives a verdict for each wheel. With `copyToOutputDirectory`, the wheels go into the output
  /// folder too.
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
