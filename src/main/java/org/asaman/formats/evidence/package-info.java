/// Reads and writes signing keys and signed in-toto statements about wheels, and reads the
/// attestations of OSS Rebuild. This package checks formats and signatures, and its callers decide
/// which keys to trust.
///
/// Start at [InTotoStatement].
package org.asaman.formats.evidence;
