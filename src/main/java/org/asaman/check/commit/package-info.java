/// Compares the files of a release with those of its git commit.
///
/// Start at [ReleaseToCommitComparer].
///
/// [SdistToCommitComparer] also requires that the sdist and the commit have the same
/// `PredictedWheelContents`. The wheel can therefore be compared with the sdist alone, and that
/// result can be cached independently of the commit.
package org.asaman.check.commit;
