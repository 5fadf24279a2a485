package org.asaman.proof.input;

import java.util.List;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.WheelVerificationResult;

/// The results of inspecting the files that `asaman sync` wrote.
///
/// @param wheels the wheels that were found and still need to be verified
/// @param fileFailures a failure for each output file that is missing, outdated or unexpected
/// @param skippedItems the packages and files that will not be verified
public record SyncOutputValidationResult(
    List<WheelsFromAsamanSync> wheels,
    List<WheelVerificationResult> fileFailures,
    VerificationScope skippedItems) {}
