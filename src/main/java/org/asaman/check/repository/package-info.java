/// Finds the git repository and the commit that a release was made from.
///
/// Start at [GitRepositoryCheck]. If an update does not match the commit that it finds,
/// [BranchCommitMatcher] searches the branches for a better one.
///
/// Once the commit is known, [GitProjectDirectoryFinder] finds the project in it, and
/// `ReleaseToCommitComparer` explains each file.
package org.asaman.check.repository;
