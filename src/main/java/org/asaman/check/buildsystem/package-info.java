/// Predicts which files a build backend puts into a wheel, without running the project's code.
///
/// Start at [StaticallyAnalyzedProject].
///
/// That class parses the settings of the trusted side once. Its [BuildBackendSimulator] fills in
/// the [PredictedWheelContents]: what a build installs, from which file, and what it compiles. The
/// prediction is marked as incomplete wherever the project's code selects files.
/// [SetupPyStaticEvaluator] follows `setup.py` without running it.
package org.asaman.check.buildsystem;
