/// Checks that a wheel's modules load, by importing them in a sandbox. This finds crashes, missing
/// libraries and undefined symbols before the user installs the wheel.
///
/// Start at [WheelLoadChecker]. [ImportTestRunner] runs two scripts of `engine/load`: `load.py`
/// installs the wheel, and `imports.py` imports its modules in a process that may crash.
///
/// If an import fails, [BuildToolMismatchCheck] checks whether the wheel was built with another
/// version of a locked package.
package org.asaman.build.steps.loadtest;
