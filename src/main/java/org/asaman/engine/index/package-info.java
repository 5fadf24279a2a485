/// Lists and downloads wheels and sdists from package indexes, `--find-links` locations and
/// wheelhouses. It parses the Simple Repository API, retries and resumes downloads, and verifies
/// their hashes.
///
/// Start at [PackageIndexClient].
package org.asaman.engine.index;
