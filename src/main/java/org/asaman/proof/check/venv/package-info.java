/// Compares the files in a virtual environment with the wheels that they were installed from.
///
/// Start at [VenvFileVerifier].
package org.asaman.proof.check.venv;
