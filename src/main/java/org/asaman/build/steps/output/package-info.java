/// Writes checked wheels to the output folder, with their build records (`*.build.json`).
///
/// Start at [ValidatingWheelWriter].
///
/// [LastBuildResultCache] skips an `asaman build` in which nothing has changed.
package org.asaman.build.steps.output;
