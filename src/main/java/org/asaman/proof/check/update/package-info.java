/// Compares a new release of a package with the one that it replaces.
///
/// [UpdateCheck] decides whether to stop an update. [UncommittedFileFinder] finds the wheel's files
/// that the commit lacks, [RepositoryChanges] finds new problems with the repository, and
/// [HiddenRequirementFinder] finds locked packages that only published metadata requires.
///
/// [RiskyPackageUpdateDetector] lists the other new capabilities of a published wheel, for review.
package org.asaman.proof.check.update;
