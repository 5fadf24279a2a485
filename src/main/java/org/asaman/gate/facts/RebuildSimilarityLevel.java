package org.asaman.gate.facts;

/// How closely a rebuilt wheel matches the published wheel, from best to worst. Ranks rebuild
/// attempts. Only the first two levels affect the [WheelMatchLevel].
public enum RebuildSimilarityLevel {
  /// The rebuilt and published wheels have the same file name and the same bytes.
  IDENTICAL,
  /// The rebuilt and published wheels are identical except for their ZIP timestamps.
  IDENTICAL_WITH_CLOCK,
  /// The archives differ, but every file has the same content in both wheels.
  SAME_CONTENT,
  /// Only `.dist-info` metadata differs between the wheels. Dependencies and entry points are the
  /// same.
  METADATA_ONLY,
  /// The rebuilt and published wheels differ only in the content of a few source or data files.
  SOURCE_ONLY_DIFFERS_IN,
  /// The wheels differ in installed files, dependencies or entry points.
  DIFFERENT,
  /// The published wheel contains files that do not come from the sdist.
  NOT_FROM_SDIST
}
