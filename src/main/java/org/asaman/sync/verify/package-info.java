/// Runs `asaman verify wheels`: rebuilds a synced project, and compares the result with its files.
///
/// Start at [ProjectVerifier].
///
/// [WheelVerifier] plans as if the wheel directory were empty. It skips a wheel only if
/// [TrustedRevision] has it for `--since`. Published wheels, and those that trusted builders may
/// have signed, go to `WheelVerificationService` instead of being built here. `VerificationPolicy`
/// judges all the results.
///
/// [WheelRebuilds] compares the wheels, and [GeneratedFileComparer] compares all other files.
/// [WithdrawnReleaseCheck] looks for locked releases that the index has withdrawn.
///
/// A project without a `[tool.asaman.sync]` table gets a weaker check. Stray files cause only a
/// warning there, and a file from `asaman-generate` is checked by the build records of its wheels.
package org.asaman.sync.verify;
