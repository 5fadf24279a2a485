/// Parses wheel file names, tags and metadata, and validates wheels as untrusted input. Also
/// rewrites a wheel in a canonical form, so that equal contents give equal bytes.
///
/// Start at [ValidatedWheel] and [CanonicalWheel].
///
/// [BundledLibrary] is a shared library that the repair has copied into a wheel. [RuntimeLibraries]
/// lists those that every Linux system has.
package org.asaman.formats.wheel;
