/// Lists the differences between two archives, down to lines of text and ELF sections.
///
/// Start at [ArchiveComparer]. [ChangedFileFinder] lists every changed line of an update.
package org.asaman.check.compare.diff;
