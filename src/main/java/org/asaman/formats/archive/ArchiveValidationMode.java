package org.asaman.formats.archive;

/// Determines which paths, symlinks and member types an archive may contain.
enum ArchiveValidationMode {
  /// A source tree that can be extracted on any file system. No path or symlink may escape from the
  /// tree.
  SOURCE,
  /// A source tree or wheel for Linux. It may contain both `readme` and `README`, unless one of
  /// them is a symlink. On a case-insensitive file system, such a symlink could redirect files out
  /// of the tree.
  CASE_SENSITIVE_SOURCE,
  /// A Linux root file system, such as a container image layer. Names are case-sensitive, and
  /// device files are skipped. Symlinks may be absolute, so callers must resolve them inside the
  /// extracted tree, as `chroot` does.
  ROOTFS
}
