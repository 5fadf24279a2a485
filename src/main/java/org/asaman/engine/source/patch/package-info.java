/// Applies the user's patches to the files of an sdist. A patch may be an unedited upstream commit.
///
/// Start at [PatchApplier].
///
/// A patch goes through these classes:
///
/// 1. [PatchParser] reads it into a [FileChange] for each file, with [Hunk] values or a
///    [GitBinaryDiff].
/// 2. [SourcePathFinder] finds each file in the sdist, whose layout may differ from the
///    repository's.
/// 3. [HunkApplier] applies the hunks, and [HunkConflictFormatter] shows one that does not match.
///    Only changes to [AuxiliaryFiles], such as a changelog, may be skipped.
/// 4. A [PatchReport] says what was moved or skipped. After the build, `PatchedWheelCheck` prints
///    it and checks the wheel against it.
///
/// [PatchWriter] writes the patch of `Cargo.lock` for `--upgrade CRATE`.
package org.asaman.engine.source.patch;
