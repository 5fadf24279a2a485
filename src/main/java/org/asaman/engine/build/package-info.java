/// Carries out a build plan: schedules the packages, calls their backends, and repairs, tests and
/// writes the wheels.
///
/// Start at [org.asaman.engine.build.wheel.WheelBuilder].
package org.asaman.engine.build;
