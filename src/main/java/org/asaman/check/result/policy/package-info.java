/// Hands the results of a verification to the gate, and groups its verdicts for reports.
///
/// Start at [VerificationPolicy]. [WheelFacts] states a result as facts, and [WaiverKeys] names
/// what a stop is about. A [VerificationPolicyDecision] holds the verdicts on one comparison.
/// [AcceptedFindingsUpdatePlanner] chooses what `--accept` writes, and
/// [MultiProjectVerificationPolicy] asks the gate once for each project that installs a wheel.
///
/// The tables of the gate list every way to pass. These things happen before the gate sees a
/// result:
///
/// - `VerificationStrictness` turns minor findings into mismatches, and rejects attestations that
///   were made under older rules.
/// - A skipped wheel gets no verdict. `VerificationScope.SkipReason` lists the reasons, such as a
///   marker, or `--since`, which also skips the project's own unchanged wheels.
/// - A local wheel is compared with an sdist that the user names, or with the one beside it if the
///   index does not have the release (`LocalSdistPair`).
/// - If the settings of a synced project select a published wheel instead of a build, the quick
///   check tolerates its machine code and other compiler output
///   (`NativeCodeVerificationExemption`).
/// - If such a wheel's hash is locked and its sdist does not build, the quick check replaces the
///   failed rebuild, unless `require`, `--strict`, `--machine-code` or trusted builders ask for
///   more (`DownloadedWheelRebuildPolicy`).
/// - An existing rebuild result may replace a quick check
///   (`WheelVerificationPipeline.applyExistingRebuildResult`). A result from the local cache does
///   so only if it changes whether the wheel passes.
/// - With `--repository`, a wheel whose sdist fails to build may be rebuilt from its commit
///   (`WheelVerificationPipeline.retryBuildFromCommit`).
/// - With `--wheels DIR`, `match` means only that the installed files equal the user's own wheel
///   (`VenvToWheelhouseComparer`).
package org.asaman.check.result.policy;
