/// Verifies that a wheel was built from its sdist, and that the sdist matches its Git commit.
///
/// Start in the `service` package, which runs a verification. The `input` package selects the
/// wheels, and `check` tests them using `compare` and `buildsystem`. The `result` package holds the
/// outcome, and `evidence` signs that outcome.
package org.asaman.proof;
