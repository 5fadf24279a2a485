package org.asaman.proof.check.update;

import java.util.Set;

/// A fact about one file of an update. [VerdictTable] decides on a file by its facts alone.
enum Fact {
  // How the file relates to its source. A file has at most one of these.

  EQUALS_COMMIT,
  /// A named rule explains how the file differs from its source. `HarmlessDifferenceRuleRegistry`
  /// lists the rules of the quick check, and [FileTracer] adds two.
  MEETS_RULE,
  /// A build of the commit produces the file, or asaman has compiled it from separately checked
  /// files.
  BUILT_FROM_COMMIT,
  /// The file is in the sdist, and a build without it gives the same machine code.
  HAS_NO_EFFECT,
  /// No commit was found, and the file matches the sdist, or the release has no sdist.
  EQUALS_SDIST,
  /// Nothing in the source explains the file, or its absence.
  DIFFERS,

  // Facts that may apply to any file.

  SETS_OFF_TRIPWIRE,
  /// The file results from applying the user's patch to a committed file.
  PATCHED,
  /// The file runs when Python starts, and the old release had none with this content.
  NEW_STARTUP_FILE,
  /// The file is a new or changed module that the tripwire could not parse or fully analyze.
  UNREADABLE_MODULE,
  /// Only the uploader vouches for the repository.
  UNCONFIRMED_REPOSITORY,

  // Facts that apply only to a file that differs from its source.

  /// Python may import the file in place of another module of the wheel.
  HIDES_MODULE,
  /// The file is a published binary that the commit lacks.
  MACHINE_CODE,
  /// The file may come from a submodule that asaman could not fetch.
  IN_UNREAD_SUBMODULE,
  /// No code of the package loads the file, as with a manual page.
  NEVER_LOADED,
  /// The file is in the sdist, the commit lacks it, and a compiler seems to read it.
  ADDED_COMPILER_INPUT,
  /// The file is in the sdist, and is neither part of a package nor a build script or compiler
  /// input.
  UNUSED_SDIST_FILE,
  /// Every platform has a wheel, so no installer needs the sdist.
  SDIST_IS_SPARE,
  /// The file is in the sdist of a wheel whose machine code is unchecked.
  BESIDE_MACHINE_CODE,

  // How a file that differs relates to the old release.

  /// The old release had the same file, apart from its own version and commit ID, or lacked it too.
  /// For metadata, the file declares nothing new.
  EQUALS_OLD,
  /// The commit has added, changed or deleted the file's source since the old release.
  SOURCE_CHANGED,
  /// The old release had a published binary that its commit lacks, or there is no old release.
  HAD_MACHINE_CODE,
  /// The old release's version of the file also had an unexplained difference from its commit.
  WAS_GENERATED,
  /// The file is data of the same kind as before, or a module with no new import, builtin or
  /// attribute.
  CAN_DO_NOTHING_NEW,
  /// The file is new data or a new asset, in a directory where the old release had generated files
  /// of the same kind.
  LIKE_GENERATED_FILES,

  // Facts about a whole archive that asaman has not read.

  /// The lock has a hash for which the index has no file.
  HAS_NO_FILE,
  /// The lock allows this wheel, but the check has skipped it.
  UNREAD_WHEEL;

  void addIf(boolean isTrue, Set<Fact> facts) {
    if (isTrue) {
      facts.add(this);
    }
  }
}
