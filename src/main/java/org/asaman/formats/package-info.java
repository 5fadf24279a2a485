/// Reads and writes file formats. This code starts no program and uses no network, and it treats
/// all input as untrusted.
///
/// Start at [org.asaman.formats.applock.DependencyFileReader].
package org.asaman.formats;
