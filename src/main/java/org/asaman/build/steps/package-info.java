/// Carries out a build plan: schedules the packages, calls their backends, and repairs, tests and
/// writes the wheels.
///
/// Start at [org.asaman.build.steps.wheel.WheelBuilder].
package org.asaman.build.steps;
