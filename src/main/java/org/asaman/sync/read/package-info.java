/// Reads a project's locks, settings and wheels once, into an immutable snapshot.
///
/// Start at [ProjectReader].
package org.asaman.sync.read;
