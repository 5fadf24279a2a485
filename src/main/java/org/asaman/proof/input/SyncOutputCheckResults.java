package org.asaman.proof.input;

import java.util.List;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelVerificationResult;

/// What `asaman verify wheels` found in the output folders of synced projects.
///
/// @param wheels those that the policy still has to judge
/// @param fileFailures a failing result for each generated file that is missing, outdated or not
///   planned
public record SyncOutputCheckResults(
    List<SyncedWheelsToVerify> wheels,
    List<WheelVerificationResult> fileFailures,
    VerificationCoverage coverage) {}
