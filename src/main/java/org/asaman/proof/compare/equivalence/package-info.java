/// Decides whether two wheels install the same files. This package has no special cases for build
/// backends, so that it stays small enough to audit.
///
/// Start at [WheelEquivalenceCheck].
package org.asaman.proof.compare.equivalence;
