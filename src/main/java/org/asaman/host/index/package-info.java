/// Lists and downloads wheels and sdists from package indexes, `--find-links` locations and
/// wheelhouses. It parses the Simple Repository API, retries and resumes downloads, and verifies
/// their hashes.
///
/// Start at [PackageIndexClient].
///
/// Only that client decides which index serves a package. If uv cannot apply the same index
/// settings or credentials, it resolves build tools through [IndexProxyServer], a short-lived index
/// on the loopback address.
///
/// [LockedDistributionVerifier] checks that the index really lists a locked file. With `--bundle`,
/// [OfflinePinCheck] takes its place.
package org.asaman.host.index;
