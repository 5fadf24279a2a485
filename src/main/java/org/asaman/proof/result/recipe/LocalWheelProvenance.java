package org.asaman.proof.result.recipe;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.buildrecord.BuildRecord;

/// Records which inputs were used to verify a wheel in the user's wheelhouse.
///
/// @param lockStatus how completely the project's lock files cover the wheel
/// @param file the user's file that supplied the inputs; empty for a published wheel
/// @param options the `asaman build` options that appear only in the wheel's build record
/// @param rebuildRecord the build record of a rebuild that reproduced the wheel. Attestations use
///   this record, never the one that came with the wheel
/// @param sdist the sdist that a published wheel was compared with
public record LocalWheelProvenance(
    LockStatus lockStatus,
    String file,
    List<String> options,
    Optional<BuildRecord> rebuildRecord,
    Optional<RebuildRecipe.PublishedFile> sdist) {
  /// Creates an instance for a published wheel, which the user downloaded instead of building.
  public static LocalWheelProvenance forPublishedWheel(
      LockStatus lockStatus, Optional<RebuildRecipe.PublishedFile> sdist) {
    return new LocalWheelProvenance(lockStatus, "", List.of(), Optional.empty(), sdist);
  }

  public boolean isForLocallyBuiltWheel() {
    return !file.isEmpty();
  }

  /// How completely the project's lock files specify a wheel and its build inputs.
  public enum LockStatus {
    /// The wheel is listed in asaman's own lock file.
    LOCK,
    /// The user's lock file pins the wheel's source but not its build dependencies. The rebuild
    /// uses the versions recorded with the wheel, which must satisfy the source's build
    /// requirements.
    SOURCE_ONLY,
    /// The wheel is a published wheel that the user's lock file lists.
    PUBLISHED,
    /// The wheel is an `only-binary` download without an sdist, so only its hash is checked.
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
