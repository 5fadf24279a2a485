/// Builds a release's commit, to explain the files that a build generates.
///
/// Start at [SandboxedSourceBuilder]. `proof/check/source/cython_backend.py` runs Cython again.
///
/// Without `--quick`, [WheelBuiltFromCommitCheck] also builds a wheel from the commit, and compares
/// it with the wheel built from the sdist.
package org.asaman.rebuild.commit;
