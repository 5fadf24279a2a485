/// Identifies content by its SHA-256 and size. The cache and REAPI actions refer to files this way.
///
/// Start at [Digest].
package org.asaman.formats.digest;
