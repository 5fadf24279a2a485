/// The results and findings of a verification, as immutable values.
///
/// Start at [WheelVerificationResult].
package org.asaman.proof.result;
