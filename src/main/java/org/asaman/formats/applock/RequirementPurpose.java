package org.asaman.formats.applock;

/// The purpose for which a lock entry is read. It determines the hashes and sources of the
/// resulting requirement.
enum RequirementPurpose {
  /// The requirement is for building from source, so it carries the sdist hashes.
  BUILD,
  /// The requirement covers everything an installer may use, including wheels and sources that
  /// asaman cannot build.
  INSTALL
}
