package org.asaman.engine.source.patch;

/// How a patch is read and applied.
enum Strictness {
  /// Applies every change where it belongs, or rejects the patch.
  STRICT,

  /// Behaves like earlier versions of asaman, which ignored lines that they could not parse and
  /// took the nearest match for each hunk and path. Their build locks pin the patched files, so
  /// this behavior must never change.
  LENIENT
}
