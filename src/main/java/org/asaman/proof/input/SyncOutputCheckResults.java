package org.asaman.proof.input;

import java.util.List;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.WheelVerificationResult;

/// The results of inspecting the output directories of `asaman sync`, as `asaman verify wheels`
/// does.
///
/// @param wheels the wheels that still have to be checked against the verification policy
/// @param fileFailures a failed result for each generated file that is missing, outdated or
///   unexpected
public record SyncOutputCheckResults(
    List<SyncedWheelsToVerify> wheels,
    List<WheelVerificationResult> fileFailures,
    VerificationScope coverage) {}
