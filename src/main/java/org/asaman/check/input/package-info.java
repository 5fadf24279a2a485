/// Turns the arguments of `asaman verify` into the list of wheels to verify.
///
/// Start at [VerifyTargets].
///
/// Each line of a lock file becomes a `DependencyToVerify`. [InstallableWheelFinder] finds every
/// wheel that the line permits and that an installer could take, with its sdist.
/// [LockFileHashCheck] checks that the lock file and the index agree on names and hashes.
/// [LocalSdistPair] decides whether a wheel file is compared with a local sdist.
///
/// [SinceReference] turns `--since` into a [ProjectSnapshot], and [ProjectComparer] collects the
/// [ProjectDifference] between that and the working tree. [UnchangedDependencyFinder] decides what
/// `asaman verify` may skip, and [LockFileUpdateFinder] finds the updates for `asaman review`.
package org.asaman.check.input;
