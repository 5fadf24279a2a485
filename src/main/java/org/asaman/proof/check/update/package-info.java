/// Detects risky behavior that a new release of a package has and the previous release lacked.
///
/// Start at [RiskyPackageUpdateDetector].
package org.asaman.proof.check.update;
