package org.asaman.check.compare.diff;

import java.util.Locale;

/// How similar two archives are, ordered from most to least similar.
public enum ArchiveSimilarityLevel {
  /// The archives are byte-for-byte identical.
  IDENTICAL,
  /// The archives contain the same files, and differ only in details such as timestamps, order or
  /// compression.
  EQUIVALENT,
  /// Only package metadata differs: `.dist-info` in a wheel, or `PKG-INFO` and `*.egg-info` in an
  /// sdist.
  METADATA_ONLY,
  /// A file other than package metadata differs.
  DIFFERENT;

  /// Returns the name used in reports, such as `metadata-only`.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
