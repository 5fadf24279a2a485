package org.asaman.gate.facts;

import java.util.Set;

/// Something that asaman saw about a file, a release, a wheel or a run. A table of the gate derives
/// the verdict from the facts of an [Observation], and from nothing else.
public enum Fact {
  // How the file relates to its source. A file has at most one of these.

  EQUALS_COMMIT,
  /// A rule explains the difference from the source as harmless, such as changed line endings.
  /// `HarmlessDifferenceRuleRegistry` lists most rules, and `FileTracer` adds two.
  MEETS_RULE,
  /// A build of the commit produces the file, or asaman has compiled it from separately checked
  /// files.
  BUILT_FROM_COMMIT,
  /// The file is in the sdist, and a build without it gives the same machine code.
  HAS_NO_EFFECT,
  /// No commit was found, and the file matches the sdist, or the release has no sdist.
  EQUALS_SDIST,
  /// The file was added, changed or omitted compared with the source, and nothing explains why. For
  /// a whole wheel: its rebuild is not as close as the `require` setting asks.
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
  /// The file is in the sdist, and the wheel has a copy of it, which gets a verdict of its own.
  IS_COPIED_TO_WHEEL,
  /// The file is in the sdist, and is neither part of a package nor a build script or compiler
  /// input.
  UNUSED_SDIST_FILE,
  /// Every platform has a wheel, so no installer will build the sdist.
  SDIST_IS_SPARE,
  /// The release's published wheel has machine code that asaman has not checked.
  BESIDE_MACHINE_CODE,

  /// The file is of a kind that compiling a wheel leaves behind, such as Cython's output, a filled
  /// template or the license of a bundled library.
  IS_BUILD_OUTPUT,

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
  ///
  /// For a young release: it has no new process, connection, decoded code or program.
  CAN_DO_NOTHING_NEW,
  /// The file is new data or a new asset, in a directory where the old release had generated files
  /// of the same kind.
  LIKE_GENERATED_FILES,

  // The code host of a release.
  /// The code host did not answer, even after retries.
  HOST_DID_NOT_ANSWER,
  /// The code host is down, the project has never reached it, and a check comment makes the next
  /// run repeat the check.
  CHECK_IS_POSTPONED,
  /// The comparison ended in an error before it had a result.
  CHECK_FAILED,
  /// The comparison with the commit lacks a part, such as a submodule or the repository itself.
  FETCH_FAILED,

  // The repository and the commit of a release.
  HAS_COMMIT,
  /// The update names a repository that the old release does not confirm, or drops the old one.
  CHANGES_REPOSITORY,
  /// No commit was found to compare the release with.
  HAS_NO_COMMIT,
  /// The package has no earlier release.
  IS_FIRST_RELEASE,
  /// The release has no repository in which asaman could look for a commit.
  HAS_NOTHING_TO_SEARCH,
  /// The repository that the user's settings name does not exist.
  CONFIGURED_REPOSITORY_IS_GONE,

  /// The old release's repository does not exist, and nothing shows that it was gone before.
  REPOSITORY_HAS_VANISHED,
  /// The closest commit is not tagged as this release, and differs from it.
  HAS_INEXACT_COMMIT,
  /// The closest commit declares another version.
  COMMIT_HAS_OTHER_VERSION,
  /// The commit is on no branch, or a part of it is too large or unreadable.
  HAS_DOUBTFUL_COMMIT,
  /// The commit is older than that of the old release, or may be.
  HAS_OLDER_COMMIT,
  /// The old release had no commit either.
  OLD_HAD_NO_COMMIT,

  // The archives and the metadata of a release.
  /// asaman read no archive of the release. The result of each wheel says why.
  WAS_NOT_READ,
  /// The release's sdist could not be downloaded, as after its deletion.
  SOURCE_IS_GONE,
  /// The lock file lists a hash that matches no file on the index.
  HAS_NO_FILE,
  /// The lock file allows this wheel to be installed, but asaman has not read it.
  UNREAD_WHEEL,
  /// The old release had an sdist, and this one has neither an sdist nor a commit.
  LOST_SDIST,
  /// The old release had an attestation, and a file of this one has none.
  LOST_ATTESTATION,
  /// The release comes from another index than the old release.
  CHANGES_INDEX,

  /// The package now comes from git or a URL, and came from an index or another URL before.
  MOVES_TO_URL,

  /// The index has yanked a file that the project newly pins.
  IS_YANKED,

  /// A file that the project newly pins is younger than the project's cooldown.
  IS_YOUNG,
  /// The release brings a package into the lock that no installed wheel requires.
  HAS_HIDDEN_REQUIREMENT,
  /// The installer would choose the version of a dependency, because no requirements file pins it.
  NEEDS_UNPINNED_DEPENDENCY,

  // What the verdicts on a release's files have in common. The gate adds these facts.

  /// Every file passes or stops, so that none gets installed unread.
  NO_FILE_IS_UNCHECKED,
  /// No file stops for a difference from its source that the user has not accepted.
  NO_FILE_IS_UNEXPLAINED,
  HAS_PUBLISHED_MACHINE_CODE,

  // The comparison of a whole wheel with its sdist.
  /// The check of updates has judged every file of the wheel.
  IS_JUDGED_AS_UPDATE,
  /// asaman or a trusted builder has built the sdist, and compared the two wheels.
  IS_REBUILT,

  /// The comparison is at least as close as the `require` setting asks. For a wheel without an
  /// sdist, that is the comparison with its commit.
  HAS_REQUIRED_LEVEL,
  /// Too few trusted builders confirm a wheel that nothing else speaks against.
  LACKS_QUORUM,
  /// A trusted builder got another wheel, and this machine got none.
  IS_DISPUTED,
  /// The installer builds the sdist itself, or the release has no sdist and a reviewed file has the
  /// wheel's hash.
  HAS_NOTHING_TO_COMPARE,
  IS_QUARANTINED,
  /// The file is not the published one, or was changed after its installation.
  IS_ALTERED,
  /// The changed file is one of the user's own project, whose backend may use a layout that asaman
  /// does not know.
  IS_OF_OWN_PROJECT,

  /// The changed file is the configuration of an environment whose Python asaman knows.
  HAS_KNOWN_PYTHON,

  /// Each rebuild under other conditions gave the same wheel.
  IS_REPRODUCIBLE,

  /// A build or a generated file does not follow from the files that the user reviews.
  HAS_OTHER_INPUTS,
  /// An index or a tool did not answer, or the run is offline.
  GOT_NO_ANSWER,
  /// The result is about no release, as for a version range or a stray file.
  IS_NO_RELEASE,
  /// The requirement names a repository, a URL or a path.
  IS_DIRECT_REFERENCE,
  /// A change has added the requirement, and the check of updates covers it.
  IS_UPDATE,
  /// The index does not list the locked file, or a build dependency that the build lock pins.
  IS_WITHDRAWN,
  /// The project had the withdrawn pin before the change that this run checks.
  IS_OLD_PIN,
  /// There is no finding whose hash an entry of `asaman-accepted.toml` could name, as for a file
  /// that could not be read.
  HAS_NOTHING_TO_ACCEPT,
  /// The machine code is proven equivalent, but some functions use other instructions.
  HAS_OTHER_INSTRUCTIONS,
  /// The wheel can do something risky that the old release could not.
  HAS_NEW_CAPABILITY,

  // A wheel that is new to its project.
  /// The wheel lacks a module or data file of the published wheel, or a file in Git LFS.
  LACKS_PUBLISHED_FILES,
  /// The build changed or added code, and the published wheel agrees with the source.
  HAS_CODE_OF_BUILD,
  /// Only a branch lists the wheel, and a rebuild on this machine gives other bytes.
  DIFFERS_FROM_REBUILD,
  /// A change of the user's patch has not reached the wheel, or the patch had no effect.
  LACKS_PATCH,
  /// The wheel has a module at the same path as another wheel, with different bytes.
  OVERWRITES_MODULE,

  // The inputs of a run.
  /// A changed dependency file belongs to another project.
  IS_OTHER_PROJECT,
  /// A change lets an installer take releases that no lock names.
  IS_NOT_LOCKED,
  /// A changed dependency file could not be read.
  FILE_WAS_NOT_READ,
  /// The lock file is out of date with its manifest.
  LOCK_IS_OUTDATED,
  /// The run was asked to verify dependencies, and compared none of them with its source.
  VERIFIED_NOTHING,
  /// Only the build lock and an offline bundle of unknown hash vouch for an input of a build.
  HAS_UNTRUSTED_INPUTS,
  /// The sync runs with `--locked`, so it installs only what the committed verified file lists.
  IS_LOCKED_SYNC,

  /// The sync uses a bundle, and leaves the check of updates to the next online sync.
  IS_OFFLINE_SYNC,

  /// The settings turn the check of updates off.
  UPDATE_CHECK_IS_OFF,

  /// The project's first sync takes the older releases of its lock without a comparison.
  TRUSTS_FIRST_PINS,

  /// An online run would prove more than this offline run.
  SKIPPED_ONLINE_CHECKS;

  public void addIf(boolean isTrue, Set<Fact> facts) {
    if (isTrue) {
      facts.add(this);
    }
  }
}
