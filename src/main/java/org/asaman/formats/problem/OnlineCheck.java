package org.asaman.formats.problem;

import java.util.Locale;

/// A check that needs an index, a conda channel or a git host, so that a run with `--bundle` skips
/// it. The JSON report names each constant.
public enum OnlineCheck {
  INDEX_FILES(Gap.UNTRUSTED_INPUT, "that your index lists the locked files"),
  URL_FILES(Gap.UNTRUSTED_INPUT, "that a URL without a hash serves the locked file"),
  CONDA_PACKAGES(
      Gap.UNTRUSTED_INPUT, "that conda-forge has the locked packages, and builds need them"),
  CRATES(
      Gap.UNTRUSTED_INPUT,
      "that the crates of sources without a Cargo.lock are the published ones"),
  VERSIONS(
      Gap.UNTRUSTED_INPUT,
      "that a commit or archive has its locked version, which selects its patches"),
  BEST_WHEELS(Gap.WEAKER_PROOF, "that a published wheel is the best one that your hashes allow"),
  MISSING_SDISTS(
      Gap.WEAKER_PROOF, "that a published wheel has no source distribution to compare with"),
  PUBLISHED_REBUILDS(
      Gap.WEAKER_PROOF, "that a published wheel matches a rebuild (only its files were compared)"),
  REPOSITORIES(Gap.WEAKER_PROOF, "that the releases match their repositories"),
  EXCLUDE_NEWER(Gap.ADVISORY, "that the build dependencies meet your cooldown or `exclude-newer`"),
  YANKED(Gap.ADVISORY, "that no release was yanked, quarantined or deleted");

  /// What a result loses without a check.
  enum Gap {
    /// Only the build lock vouches for an input, so its author could change what a wheel contains.
    UNTRUSTED_INPUT,
    /// A wheel has a hash that people reviewed, but was compared with less than it is online.
    WEAKER_PROOF,
    /// The check says nothing on where the content of a wheel comes from.
    ADVISORY
  }

  final Gap gap;
  private final String description;

  OnlineCheck(Gap gap, String description) {
    this.gap = gap;
    this.description = description;
  }

  /// Completes the phrase "could not confirm".
  public String description() {
    return description;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
