package org.asaman.proof.check.update;

import java.util.Set;

/// An observation about one file of an update. [VerdictTable] derives the file's verdict from its
/// set of facts, and from nothing else.
enum Fact {
  // How the file relates to its source. A file has at most one of these.

  EQUALS_COMMIT,
  /// A rule explains the difference from the source as harmless, such as changed line endings.
  /// `HarmlessDifferenceRuleRegistry` lists most rules, and [FileTracer] adds two.
  MEETS_RULE,
  /// A build of the commit produces the file, or asaman has compiled it from separately checked
  /// files.
  BUILT_FROM_COMMIT,
  /// The file is in the sdist, and a build without it gives the same machine code.
  HAS_NO_EFFECT,
  /// No commit was found, and the file matches the sdist, or the release has no sdist.
  EQUALS_SDIST,
  /// The file was added, changed or omitted compared with the source, and nothing explains why.
  DIFFERS,

  // Facts that may apply to any file.

  /// The `Tripwire` found new dangerous behavior in the file, such as starting a process on import.
  SETS_OFF_TRIPWIRE,
  /// The file results from applying the user's patch to a committed file.
  PATCHED,
  /// The file runs when Python starts, as a `.pth` file does, and the old release had no startup
  /// file with this content.
  NEW_STARTUP_FILE,
  /// The file is a new or changed module that the `Tripwire`, which scans for dangerous behavior,
  /// could not parse or fully analyze.
  UNREADABLE_MODULE,
  /// Neither the user's settings nor a trusted earlier release names the repository. It may belong
  /// to a malicious uploader, so a match with its commit proves nothing.
  UNCONFIRMED_REPOSITORY,

  // Facts that apply only to a file that differs from its source.

  /// Python may import the file in place of another module of the wheel.
  HIDES_MODULE,
  /// The file is a binary in a published wheel, and is not in the commit.
  MACHINE_CODE,
  /// The file may come from a submodule that asaman could not fetch.
  IN_UNREAD_SUBMODULE,
  /// No code of the package loads the file, as with a manual page.
  NEVER_LOADED,
  /// The file is in the sdist but not in the commit, and looks like a compiler input.
  ADDED_COMPILER_INPUT,
  /// The file is in the sdist, and is neither part of a package nor a build script or compiler
  /// input.
  UNUSED_SDIST_FILE,
  /// Every platform has a wheel, so no installer will build the sdist.
  SDIST_IS_SPARE,
  /// The file is in the sdist, and the release's published wheel has machine code that asaman has
  /// not checked.
  BESIDE_MACHINE_CODE,

  // How a file that differs relates to the old release.

  /// The old release had the same file, apart from the version number and commit ID, or both
  /// releases omit the file. For metadata: it declares no new requirement or entry point.
  EQUALS_OLD,
  /// The file's source was added, changed or deleted in the repository since the old release.
  SOURCE_CHANGED,
  /// The old release's published wheel also had a binary that is not in its commit, or the package
  /// is new to the project.
  HAD_MACHINE_CODE,
  /// The old release's file at this path also differed from its commit without explanation, so the
  /// release process probably generates it.
  WAS_GENERATED,
  /// The file is data of the same kind as in the old release, or a module that uses no import,
  /// builtin or attribute that its old version did not use.
  CAN_DO_NOTHING_NEW,
  /// The file is new data or a new asset, in a directory where the old release had generated files
  /// of the same kind.
  LIKE_GENERATED_FILES,

  // Facts about a whole archive that asaman has not read.

  /// The lock file lists a hash that matches no file on the index.
  HAS_NO_FILE,
  /// The lock file allows this wheel to be installed, but asaman has not read it.
  UNREAD_WHEEL;

  void addIf(boolean isTrue, Set<Fact> facts) {
    if (isTrue) {
      facts.add(this);
    }
  }
}
