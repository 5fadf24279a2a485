/// Compares the files of a release with those of its git commit.
///
/// Start at [ReleaseToCommitComparer]. `proof/check/source/cython_backend.py` runs Cython again.
///
/// [SdistToCommitComparer] also requires that the sdist and the commit have the same
/// `PredictedWheelContents`. So the comparison of the wheel with the sdist needs no commit, and can
/// be cached.
///
/// Unless the run is quick, [WheelBuiltFromCommitCheck] also builds a wheel from the commit, and
/// compares it with the one from the sdist.
package org.asaman.proof.check.commit;
