package org.asaman.sync;

import java.util.List;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.rebuild.service.WheelsFromAsamanSync;

/// Compares the published wheels that a sync has downloaded with their sdists, as `asaman verify
/// wheels` does. The command line supplies it.
public interface PublishedWheelChecker {
  /// Returns a result for each published wheel.
  ///
  /// @param mayBuild whether a wheel that fails is rebuilt, which may explain the difference
  List<WheelVerificationResult> check(
      WheelsFromAsamanSync wheels,
      ProjectConfig config,
      VerificationPolicy policy,
      boolean mayBuild)
      throws InterruptedException;
}
