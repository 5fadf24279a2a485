/// Compares a wheel that asaman built with its rebuilds, and finds out why they differ.
///
/// Start at [WheelReproducibilityVerifier].
///
/// `asaman verify wheels` compares the project's wheel with one fresh build, which must have the
/// same name and hash. `asaman stress` builds again under each [BuildConditionVariation], such as
/// another clock. If a rebuild differs, [NondeterminismCauseFinder] searches for the cause.
package org.asaman.rebuild.reproducibility;
