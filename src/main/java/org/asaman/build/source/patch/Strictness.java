package org.asaman.build.source.patch;

/// How a patch is read and applied.
enum Strictness {
  /// Applies every change where it belongs, or rejects the patch.
  STRICT,

  /// Behaves like earlier versions of asaman: ignores lines that it cannot parse, and takes the
  /// nearest match for each hunk and path. This must never change, because build locks from those
  /// versions depend on the patched files.
  LENIENT
}
