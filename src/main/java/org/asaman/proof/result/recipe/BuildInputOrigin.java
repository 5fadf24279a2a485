package org.asaman.proof.result.recipe;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.buildrecord.BuildRecord;

/// Describes where a wheel in the user's wheelhouse comes from: a local build or a download.
///
/// @param lockStatus whether the project's lock files pin the wheel and its build dependencies
/// @param file the lock or requirements file that specifies the build; empty for a download
/// @param options the build options, such as `--strip`, that were used but are not pinned in the
///   project's files
/// @param rebuildRecord the details of the rebuild that reproduced the wheel. Attestations use
///   these, never the untrusted `.build.json` file next to the wheel
/// @param sdist the sdist that a downloaded wheel was compared with
public record BuildInputOrigin(
    LockStatus lockStatus,
    String file,
    List<String> options,
    Optional<BuildRecord> rebuildRecord,
    Optional<RebuildRecipe.PublishedFile> sdist) {
  /// Creates an instance for a published wheel, which the user downloaded instead of building.
  public static BuildInputOrigin forPublishedWheel(
      LockStatus lockStatus, Optional<RebuildRecipe.PublishedFile> sdist) {
    return new BuildInputOrigin(lockStatus, "", List.of(), Optional.empty(), sdist);
  }

  public boolean isForLocallyBuiltWheel() {
    return !file.isEmpty();
  }

  /// How completely the project's lock files specify a wheel and its build inputs.
  public enum LockStatus {
    /// The wheel's source and build dependencies are both pinned, in the `.build.toml` lock file
    /// that asaman writes.
    LOCK,
    /// The user's lock file pins the wheel's source but not its build dependencies. The rebuild
    /// takes those from the wheel's `.build.json` file, provided that they satisfy the source's
    /// build requirements.
    SOURCE_ONLY,
    /// The wheel is a published wheel that the user's lock file lists.
    PUBLISHED,
    /// The wheel was downloaded because of `--only-binary`. It has no sdist to compare with, so
    /// only its hash is checked.
    HASH_ONLY,
    /// The project has a lock file, but the wheel is not listed there.
    NOT_IN_LOCK,
    NO_LOCK;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
