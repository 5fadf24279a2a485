/// Identifies content by its SHA-256 and size. The cache and remote build servers refer to files
/// this way.
///
/// Start at [Digest].
package org.asaman.formats.digest;
