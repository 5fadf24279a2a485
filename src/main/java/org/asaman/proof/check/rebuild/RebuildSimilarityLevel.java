package org.asaman.proof.check.rebuild;

/// How near a rebuilt wheel comes to the published one, the nearest first. It ranks recipes, and
/// decides no result.
public enum RebuildSimilarityLevel {
  /// The very bytes.
  IDENTICAL,
  /// The very bytes, once each member has the hosted one's time.
  IDENTICAL_WITH_CLOCK,
  /// Other bytes, but every member holds the same.
  SAME_CONTENT,
  /// All that is installed is the same, but for what `.dist-info` tells of it; what it requires and
  /// which commands it brings are the same too.
  METADATA_ONLY,
  /// A few files hold something else than what the sdist gives, and nothing is beside them.
  SOURCE_ONLY_DIFFERS_IN,
  /// Something that is installed differs.
  DIFFERENT,
  /// The hosted wheel has members that the sdist cannot give.
  NOT_FROM_SDIST
}
