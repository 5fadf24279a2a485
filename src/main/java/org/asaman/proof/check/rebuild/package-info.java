/// Rebuilds a published wheel from its sdist, and searches for the build settings that reproduce
/// it.
///
/// Start at [RebuildingWheelVerifier].
package org.asaman.proof.check.rebuild;
