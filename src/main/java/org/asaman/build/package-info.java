/// Builds wheels from source.
///
/// Start at [org.asaman.build.service.WheelBuildService].
package org.asaman.build;
