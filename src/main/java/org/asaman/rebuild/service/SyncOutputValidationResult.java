package org.asaman.rebuild.service;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.requirements.Release;
import org.asaman.host.project.WheelWithBuildRecord;

/// The results of inspecting the files that `asaman sync` wrote.
///
/// @param wheels the wheels that were found and still need to be verified
/// @param fileFailures a failure for each output file that is missing, outdated or unexpected
/// @param skippedItems the packages and files that will not be verified
/// @param updates the result for each release that is new since `--since`
public record SyncOutputValidationResult(
    List<WheelsFromAsamanSync> wheels,
    List<WheelVerificationResult> fileFailures,
    VerificationScope skippedItems,
    Map<Release, UpdateCheckResult> updates) {

  /// Returns the wheels in this run that asaman built, including those from `asaman sync`.
  public List<WheelWithBuildRecord> locallyBuiltWheels(VerifyTargets targets) {
    return Stream.concat(
            targets.wheelsWithRecords().stream(),
            wheels.stream()
                .flatMap(synced -> synced.builtWheels().stream())
                .map(builtWheel -> builtWheel.rebuildRequest().wheel()))
        .toList();
  }
}
