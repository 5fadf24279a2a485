/// Runs `asaman stress`: rebuilds a wheel under varied conditions, and finds what changes its
/// bytes.
///
/// Start at [ReproducibilityCheckRunner].
package org.asaman.proof.stress;
