/// Imports a wheel in a sandbox to find crashes, missing libraries and undefined symbols before the
/// wheel is delivered. "Load" refers to loading modules, not to performance testing.
///
/// Start at [WheelLoadTester].
package org.asaman.engine.build.loadtest;
