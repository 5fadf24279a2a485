/// Applies the user's settings to verification results, and decides which wheels pass.
///
/// Start at [VerificationPolicy].
///
/// The policy gives each comparison a [VerificationPolicyDecision]. A [VerificationPolicyViolation]
/// is one reason to fail, in the form that `asaman-accepted.toml` can accept.
/// [WheelPolicyViolations] matches the violations with that file, and
/// [AcceptedFindingsUpdatePlanner] chooses what `--accept` writes. [MultiProjectVerificationPolicy]
/// decides once for each project that installs a wheel.
///
/// ## Every way to exit code 0
///
/// `asaman verify` exits with 0 if no decision fails (`VerificationRunResult.passes`). Keep this
/// list complete when you change the policy. The quorum is the number of trusted builders that must
/// agree, in a project that has such builders.
///
/// In `determineInitialStatus`, the comparison of a wheel passes in these cases:
///
/// - A rebuild is as good as the `require` setting asks, and the quorum is met. The result may come
///   from the cache or from trusted builders.
/// - A quick check (a comparison without a build) traces every file to the sdist, with `--quick` or
///   for a wheel of another platform. That ranks as `repacked`, or as `compiled` if the wheel has
///   machine code. The rank must meet `require`, and needs no quorum.
/// - The wheel has no sdist, and it matches its commit, except for accepted findings and allowed
///   paths. It ranks like a traced wheel, and needs the quorum.
/// - There is no wheel to compare, because the release has none for this Python, or because
///   `no-binary` excludes its wheels and it has an sdist. In a virtual environment this fails.
/// - A project uses `asaman sync`, its settings select the published wheel, which has no sdist, and
///   the wheel has the hash in the user's lock file (`DownloadedWheelVerificationPlanner`).
///
/// In `asaman review`, the update check decides in place of the quick check
/// (`UpdateCheckResult.coversQuickCheck`), and a requirement such as a URL or a version range is
/// skipped (`mayStayUnchecked`). In every command, an update with the result `unchecked` passes.
/// For the result `stopped`, [UpdatePolicy] decides whether the user has waived the findings.
///
/// The user can waive a failure in two ways:
///
/// - An entry of the `allow` setting names the release, with or without a quorum (`findAllowEntry`,
///   `mayBeAllowed`). It never covers an altered file, a quarantined project, a build from other
///   inputs than the user's, a generated file that does not match the lock file and settings, or an
///   `unknown` result that trusted builders dispute. An entry without a hash covers only published
///   wheels.
/// - Every violation is accepted, by its hashes or by a pattern (`evaluateWheelComparison`,
///   `mayBeAccepted`). A missing sdist and a dependency from git are accepted without a hash. The
///   user cannot accept a failure that `allow` never covers, one of the `UNACCEPTABLE_CAUSES`, or a
///   result that only lacks its quorum.
///
/// Some options add conditions:
///
/// - With `--repository`, the comparison with the commit must be verified, or `allow` entries and
///   accepted findings must cover the rest (`evaluateRepositoryCheck`). A dependency from git, a
///   URL or a path has no such comparison.
/// - `VerificationStrictness` says what else counts against a wheel: minor findings, a weaker proof
///   of machine code, or an attestation that was made under older rules.
/// - With `--strict` and `--since`, the new capabilities of an update must be accepted too.
/// - With `--strict`, an update's generated files must be accepted, and its code host must answer
///   (`UpdateCheckResult.findBlockingChanges`).
/// - With `--strict`, or for a pin that is new after `--since`, a synced project's build lock (its
///   lock file of build dependencies) must not pin a yanked build dependency
///   (`rejectsYankedBuildDependency`).
/// - With `--strict` or `check-updates`, a synced project's locked files must still be on the index
///   (`rejectsUnlistedRelease`). The user can accept a removed wheel by its hash, even if it cannot
///   be rebuilt any more. An `allow` entry cannot waive this failure.
/// - With `--strict` and `--bundle`, the run fails if an online run would prove more
///   (`evaluateOffline`).
///
/// These things happen before the policy sees a result:
///
/// - A skipped wheel gets no decision. `VerificationScope.SkipReason` lists the reasons, such as a
///   marker, or `--since`, which also skips the project's own unchanged wheels.
/// - In `dist/`, a wheel that is not published yet is compared with the sdist beside it
///   (`UnpublishedSdistFinder`).
/// - If the settings of a synced project select a published wheel instead of a build, the quick
///   check tolerates its machine code and other compiler output
///   (`NativeCodeVerificationExemption`).
/// - If such a wheel's hash is locked and its sdist does not build, the quick check replaces the
///   failed rebuild, unless `require`, `--strict`, `--machine-code` or trusted builders ask for
///   more (`DownloadedWheelRebuildPolicy`).
/// - An existing rebuild result may replace a quick check
///   (`WheelVerificationPipeline.applyExistingRebuildResult`). A result from the local cache does
///   so only if it makes the wheel pass.
/// - With `--repository`, a wheel whose sdist fails to build may be rebuilt from its commit
///   (`WheelVerificationPipeline.retryBuildFromCommit`).
/// - With `--wheels DIR`, `match` means only that the installed files equal the user's own wheel
///   (`VenvToWheelhouseComparer`).
package org.asaman.proof.result.policy;
