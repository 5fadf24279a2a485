/// Reads and writes signing keys and signed attestations about wheels. Also reads attestations from
/// Google's OSS Rebuild service. This package checks only formats and signatures; callers decide
/// which keys to trust.
///
/// Start at [InTotoStatement].
///
/// [AttestationRejectionReason] lists every reason why asaman refuses an attestation.
package org.asaman.formats.evidence;
