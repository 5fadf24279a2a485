/// Finds the git repository and the commit that a release was made from.
///
/// Start at [GitRepositoryCheck].
///
/// Once the commit is known, [GitProjectDirectoryFinder] finds the project in it, and
/// `ReleaseToCommitComparer` explains each file.
package org.asaman.proof.check.repository;
