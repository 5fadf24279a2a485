package org.asaman.formats.requirements;

/// When a pre-release may be picked as the newest version of a package.
public enum Prereleases {
  /// Always, as with pip's `--pre`.
  ALLOW,
  /// Only if a specifier names a pre-release, or if no final release matches.
  IF_NEEDED
}
