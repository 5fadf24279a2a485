/// Runs `asaman verify wheels`: rebuilds a synced project, and compares the result with its files.
///
/// Start at [ProjectVerifier].
///
/// [WheelVerifier] plans as if the wheel directory were empty. With `--since`, it skips the wheels
/// that are unchanged since the [TrustedRevision]. Published wheels, and those that trusted
/// builders may have signed, go to `WheelVerificationService` instead of being built here. The gate
/// decides which results pass.
///
/// [WheelRebuilds] compares the wheels, and [GeneratedFileComparer] compares all other files.
/// `WithdrawnReleaseCheck` looks for locked releases that the index has withdrawn, and
/// `BuiltWheelCheck` judges the wheels that are new since the revision, as a sync does.
///
/// For the wheels of `asaman build`, a file from `asaman-generate` is only compared with the wheels
/// that it lists. Each of those is verified by its build record.
package org.asaman.sync.verify;
