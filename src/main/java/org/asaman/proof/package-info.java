/// Verifies that a wheel was built from its sdist, and that the sdist matches its Git commit.
///
/// Start at [org.asaman.proof.service.WheelVerificationService].
package org.asaman.proof;
