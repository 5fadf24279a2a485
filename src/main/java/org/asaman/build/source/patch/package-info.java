/// Applies the user's patches to the files of an sdist. A patch may be an unedited upstream commit.
///
/// Start at [PatchApplier].
///
/// A patch goes through these classes:
///
/// 1. [PatchReader] parses it into a [FileChange] for each file, with [Hunk] values or a
///    [GitBinaryDiff]. [PatchDecoder] decodes the text, [CommitDiffFinder] skips commit messages,
///    [PatchParser] parses the diffs, and [UnreadLineCheck] rejects the patch if the parser missed
///    a change.
/// 2. [SourcePathFinder] finds each file in the sdist, whose layout may differ from the
///    repository's.
/// 3. [HunkApplier] applies the hunks, and [FunctionCheck] checks that each hunk lands in the
///    function it was written for. [HunkConflictFormatter] describes a hunk that does not match.
///    Only changes to `AuxiliaryFiles`, such as a changelog, may be skipped.
/// 4. A [PatchReport] lists what was moved or skipped, and [OutdatedCythonFiles] lists the files
///    that the build must regenerate. After the build, `PatchCheck` looks for each change in the
///    wheel.
///
/// Existing build locks must stay valid, so a patch that asaman once accepted must always give the
/// same files. Lock entries without the line `patch-rules 2` therefore use [Strictness#LENIENT].
///
/// [PatchWriter] writes the patch of `Cargo.lock` for `--upgrade CRATE`.
package org.asaman.build.source.patch;
