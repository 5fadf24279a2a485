/// Predicts which files a build backend puts into a wheel, without running the project's code.
///
/// Start at [StaticallyAnalyzedProject].
package org.asaman.proof.buildsystem;
