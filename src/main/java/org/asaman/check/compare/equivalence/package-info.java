/// Decides whether two wheels install the same files. This package has no special cases for build
/// backends, so that it stays small enough to audit.
///
/// Start at [WheelEquivalenceCheck].
///
/// A proof by rebuild rests on this check. It compares the metadata that installers act on by its
/// text ([DistInfoFileComparer]). [WheelInstallPathCollision] finds two files with one destination.
package org.asaman.check.compare.equivalence;
