/// Runs `asaman stress`, which rebuilds a wheel under varied conditions. `rebuild/reproducibility`
/// compares the rebuilds.
///
/// Start at [ReproducibilityCheckRunner].
///
/// [BuildScriptNondeterminismScanner] finds the build script lines that may cause a difference.
package org.asaman.stress;
