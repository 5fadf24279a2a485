package org.asaman.formats.archive;

/// The kind of file tree in an archive, which determines the allowed paths, symlinks and member
/// types.
enum ArchiveKind {
  /// A source tree that can be extracted on any file system. No path or symlink may escape from the
  /// tree.
  SOURCE,
  /// A source tree or wheel for Linux, where the names of files and folders may differ only in
  /// case. A symlink's name must still be unique ignoring case, so that no path escapes from the
  /// tree on a case-insensitive file system.
  CASE_SENSITIVE_SOURCE,
  /// A Linux root file system. Names may differ only in case, symlinks may be absolute, and devices
  /// are skipped. Symlinks must only be resolved with this tree as `/`.
  ROOTFS
}
