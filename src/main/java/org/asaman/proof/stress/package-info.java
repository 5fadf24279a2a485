/// Runs `asaman stress`: rebuilds a wheel under varied conditions, and finds what changes its
/// bytes.
///
/// Start at [ReproducibilityCheckRunner].
///
/// [WheelReproducibilityVerifier] builds again with each `BuildVariant`, such as another clock, and
/// `ArchiveComparer` shows what has changed.
package org.asaman.proof.stress;
