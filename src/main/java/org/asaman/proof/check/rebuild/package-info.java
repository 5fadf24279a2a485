/// Rebuilds a published wheel from its sdist, and searches for the build settings that reproduce
/// it.
///
/// Start at [WheelRebuildVerifier].
package org.asaman.proof.check.rebuild;
