/// Rebuilds wheels so that they can be compared with the originals.
///
/// Start at [PublishedWheelRebuilder], which reproduces published wheels for `asaman verify`.
/// [VariedConditionsWheelRebuilder] repeats a build under varied conditions for `asaman stress`.
package org.asaman.build.steps.rebuild;
