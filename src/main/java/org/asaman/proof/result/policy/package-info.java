/// Applies the user's settings to verification results, and decides which wheels pass.
///
/// Start at [VerificationPolicy].
package org.asaman.proof.result.policy;
