/// Checks built wheels, and writes them to the output folder with their build records. Also caches
/// the result of a whole run, so that an unchanged run can be skipped.
///
/// Start at [WheelOutputHandler].
package org.asaman.engine.build.output;
