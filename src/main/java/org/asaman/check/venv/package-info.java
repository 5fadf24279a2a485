/// Compares the files in a virtual environment with the wheels that they were installed from.
///
/// Start at [VenvFileVerifier]. `proof/check/installed/other_bytecode.py` checks the `.pyc` files.
///
/// Every file must come from one of three origins:
///
/// - a wheel ([InstalledWheelComparer], [EntryPointScript], [LauncherSyntaxCheck])
/// - the user's own project ([LocalProjectInstallationVerifier])
/// - Python itself ([VenvBaseInterpreter])
///
/// Any other file is a finding, or is named as skipped in `VerificationScope`.
package org.asaman.check.venv;
