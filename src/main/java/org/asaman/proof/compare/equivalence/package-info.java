/// Decides whether two wheels install the same files. It knows no build backend, so that it stays
/// small enough to audit.
///
/// Start at [WheelEquivalenceCheck].
package org.asaman.proof.compare.equivalence;
