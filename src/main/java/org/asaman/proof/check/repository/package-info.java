/// Finds the git repository and the commit that a release was made from.
///
/// Start at [GitRepositoryCheck].
package org.asaman.proof.check.repository;
