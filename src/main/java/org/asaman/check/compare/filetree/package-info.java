/// Reads the files of a wheel, an sdist, a commit or a directory through one interface.
///
/// Start at [FileTree].
package org.asaman.check.compare.filetree;
