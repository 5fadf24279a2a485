/// The results of a verification, as immutable values. Those that the gate reads are in
/// `gate/facts`.
///
/// Start at [WheelVerificationResult].
///
/// Each wheel has the results of up to two comparisons:
///
/// - Its `WheelToSdistComparisonResult` is a `QuickVerificationResult`, a `RebuildCheckResult` or a
///   `VerificationNotRunResult`.
/// - Its `GitRepositoryCheckResult` is present if its release was compared with a commit.
///
/// A result uses these terms:
///
/// - A finding is one difference in one file (`VerificationFinding`). A minor finding is one that
///   passes by default (`VerificationStrictness`).
/// - A cause says why bytes differ, or why nothing could be compared (`VerificationResultCause`).
/// - A match level, such as `repacked`, says how closely a wheel matches its rebuild
///   (`WheelMatchLevel`).
///
/// A result only says what was found. The `gate` package decides whether it passes.
package org.asaman.check.result;
