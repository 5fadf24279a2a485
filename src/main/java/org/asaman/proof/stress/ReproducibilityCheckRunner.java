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
/// @param naked whether what a build fixes is lifted too
/// @param cachePolicy whether the results of earlier rebuilds are reused
public record ReproducibilityCheckRunner(
    Set<BuildConditionVariation> vary, boolean naked, CachePolicy cachePolicy) {

  /// Gives a verdict for each wheel. With `place`, the wheels go into the output folder too.
  public List<WheelReproducibilityResult> run(
      WheelBuildService service, BuildRequest request, boolean place, ProgressListener listener)
      throws InterruptedException {
    boolean sandbox = request.sandbox() != SandboxKind.NONE;
    return service
        .rebuild(
            request,
            place,
            cachePolicy,
            (rebuilds, servers) ->
                new WheelReproducibilityVerifier(
                    rebuilds, vary, naked, sandbox, Map.of(), servers, listener),
            listener)
        .stream()
        .flatMap(List::stream)
        .toList();
  }
}
