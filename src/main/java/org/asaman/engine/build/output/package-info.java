/// Checks built wheels, and writes them to the output folder with their build records
/// (`*.build.json`). Also caches the result of a whole command, so that repeating it with unchanged
/// inputs is fast.
///
/// Start at [ValidatingWheelWriter].
package org.asaman.engine.build.output;
