/// Turns the arguments of `asaman verify` into the list of wheels to verify.
///
/// Start at [VerifyTargets].
package org.asaman.proof.input;
