/// Checks that a wheel's modules load, by importing them in a sandbox. This finds crashes, missing
/// libraries and undefined symbols before the user installs the wheel.
///
/// Start at [WheelLoadChecker].
package org.asaman.engine.build.loadtest;
