package org.asaman.formats.archive;

/// Determines which paths, symlinks and member types an archive may contain.
enum ArchiveValidationMode {
  /// The archive holds source code, and must be extractable on any file system. No path or symlink
  /// may point outside the archive.
  SOURCE,
  /// The archive holds source code or a wheel for Linux, so it may contain both `docs` and `DOCS`.
  ///
  /// Such a pair is rejected if one of them is a symlink. On a case-insensitive file system,
  /// `docs/a` would be extracted through the symlink `DOCS`. If `docs/a` is a relative symlink, it
  /// could then point outside the target folder.
  CASE_SENSITIVE_SOURCE,
  /// A Linux root file system, such as a container image layer. Names are case-sensitive, and
  /// device files are skipped. Symlinks may be absolute, so callers must resolve them inside the
  /// extracted tree, as `chroot` does.
  ROOTFS
}
