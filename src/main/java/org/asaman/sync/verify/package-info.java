/// Runs `asaman verify wheels`: rebuilds a synced project, and compares the result with its files.
///
/// Start at [ProjectVerifier].
///
/// [WheelVerifier] plans as if the wheel directory were empty. With `--since`, it skips the wheels
/// that are unchanged since the [TrustedRevision]. Published wheels, and those that trusted
/// builders may have signed, go to `WheelVerificationService` instead of being built here.
/// `VerificationPolicy` decides which results pass.
///
/// [WheelRebuilds] compares the wheels, and [GeneratedFileComparer] compares all other files.
/// [WithdrawnReleaseCheck] looks for locked releases that the index has withdrawn.
///
/// A project without a `[tool.asaman.sync]` table is checked less strictly. Unexpected files in its
/// wheel directory cause only a warning, and a file from `asaman-generate` is checked against the
/// build records of its wheels.
package org.asaman.sync.verify;
