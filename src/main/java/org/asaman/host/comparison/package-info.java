/// Finds out whether a source file matters to a wheel, by building the package without it.
///
/// Start at [ComparisonBuild]. It builds a changed source tree, and compares the [WheelDigests] of
/// the two wheels. The checks of patches and of updates both use it.
package org.asaman.host.comparison;
