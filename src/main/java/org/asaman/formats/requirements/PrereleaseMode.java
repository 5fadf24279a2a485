package org.asaman.formats.requirements;

/// Controls whether version selection may choose a pre-release.
public enum PrereleaseMode {
  /// Always allows pre-releases, like pip's `--pre`.
  ALLOW,
  /// Allows pre-releases only if a specifier mentions one, or if no final release matches.
  IF_NEEDED
}
