/// Writes signed attestations and SBOMs, and checks the attestations of trusted builders.
///
/// Start at [AttestationDirectory].
package org.asaman.proof.evidence;
