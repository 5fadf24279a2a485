/// Builds wheels from source.
///
/// Start at [org.asaman.engine.service.WheelBuildService].
package org.asaman.engine;
