package org.asaman.formats.archive;

/// Determines which paths, symlinks and member types an archive may contain.
enum ArchiveValidationMode {
  /// The archive holds source code, and must be extractable on any file system. No path or symlink
  /// may point outside the archive.
  SOURCE,
  /// A source tree or wheel for Linux, where names may differ only in case, like `docs` and `DOCS`.
  ///
  /// Neither of the two may be a symlink. Otherwise, extracting `docs/a` on a case-insensitive file
  /// system could follow the symlink `DOCS` out of the tree.
  CASE_SENSITIVE_SOURCE,
  /// A Linux root file system, such as a container image layer. Names are case-sensitive, and
  /// device files are skipped. Symlinks may be absolute, so callers must resolve them inside the
  /// extracted tree, as `chroot` does.
  ROOTFS
}
