package org.asaman.formats.archive;

/// What an archive's members make, and so which names, links and kinds of members it may have.
enum ArchiveKind {
  /// A source tree: every file system can hold it, and nothing in it leads out of it.
  SOURCE,
  /// A source for Linux. Files and folders may differ in case alone. A link may not, so nothing
  /// leads out of it on any file system.
  CASE_SENSITIVE,
  /// A root file system of Linux: names differ in case alone, links are absolute, and devices are
  /// passed over. Its links are for those who take it as their root, and nobody else follows them.
  ROOT
}
