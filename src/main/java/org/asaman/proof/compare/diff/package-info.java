/// Lists the differences between two archives, down to lines of text and ELF sections.
///
/// Start at [ArchiveComparer].
package org.asaman.proof.compare.diff;
