/// Parses wheel file names, tags and metadata, and validates wheels as untrusted input. Also
/// rewrites a wheel in a canonical form, so that equal contents give equal bytes.
///
/// Start at [ValidatedWheel] and [CanonicalWheel].
package org.asaman.formats.wheel;
