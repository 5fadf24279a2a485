package org.asaman.check.result.recipe;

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
/// @param rebuildRecord how verification reproduced the wheel; used for attestations, because the
///   wheel's own `.build.json` is untrusted
/// @param sdist the sdist that a downloaded wheel was compared with
public record BuildInputOrigin(
    LockStatus lockStatus,
    String file,
    List<String> options,
    Optional<BuildRecord> rebuildRecord,
    Optional<RebuildRecipe.PublishedFile> sdist) {
  /// Creates the provenance of a wheel that was downloaded from a package index.
  public static BuildInputOrigin forPublishedWheel(
      LockStatus lockStatus, Optional<RebuildRecipe.PublishedFile> sdist) {
    return new BuildInputOrigin(lockStatus, "", List.of(), Optional.empty(), sdist);
  }

  public boolean isForLocallyBuiltWheel() {
    return !file.isEmpty();
  }

  /// How completely the project's lock files specify a wheel and its build inputs.
  public enum LockStatus {
    /// asaman's `.build.toml` lock file pins both the source code and the build dependencies of the
    /// wheel.
    LOCK,
    /// The user's lock file pins only the wheel's source code. The build dependencies are read from
    /// the wheel's `.build.json` file and checked against the source's build requirements.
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
