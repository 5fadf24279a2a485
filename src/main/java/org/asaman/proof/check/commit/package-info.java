/// Compares the files of a release with those of its git commit.
///
/// Start at [ReleaseToCommitComparer].
package org.asaman.proof.check.commit;
