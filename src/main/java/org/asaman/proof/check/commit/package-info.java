/// Compares the files of a release with those of its git commit.
///
/// Start at [ReleaseToCommitComparer]. `proof/check/source/cython_backend.py` runs Cython again.
///
/// [SdistToCommitComparer] also requires that the sdist and the commit have the same
/// `PredictedWheelContents`. The wheel can therefore be compared with the sdist alone, and that
/// result can be cached independently of the commit.
///
/// Without `--quick`, [WheelBuiltFromCommitCheck] also builds a wheel from the commit, and compares
/// it with the wheel built from the sdist.
package org.asaman.proof.check.commit;
