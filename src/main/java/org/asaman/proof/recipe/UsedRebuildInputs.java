package org.asaman.proof.recipe;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.formats.buildrecord.BuildRecord;

/// Whose inputs counted for a wheel among the user's own.
///
/// @param file the user's file that gave them
/// @param options of `asaman build` that only its record names
/// @param rebuilt the record of a rebuild that gave this wheel. Evidence uses it, and never the
///   wheel's own
/// @param sdist what a published wheel was compared with
public record UsedRebuildInputs(
    LockCoverage kind,
    String file,
    List<String> options,
    Optional<BuildRecord> rebuilt,
    Optional<RebuildRecipe.PublishedFile> sdist) {
  /// For a wheel that the user did not build.
  public static UsedRebuildInputs forPublishedWheel(
      LockCoverage kind, Optional<RebuildRecipe.PublishedFile> sdist) {
    return new UsedRebuildInputs(kind, "", List.of(), Optional.empty(), sdist);
  }

  /// How much the user's files say of the wheel.
  public enum LockCoverage {
    /// asaman's lock has it.
    LOCK,
    /// The user's lock has its source, and the record chooses among the tools that the source
    /// allows.
    SOURCE_ONLY,
    /// The user's lock has it, and it is the published wheel.
    PUBLISHED,
    /// The settings choose the published wheel, and it has no sdist. It has the hash in the user's
    /// lock.
    HASH_ONLY,
    /// The project has a lock, without this wheel.
    NOT_IN_LOCK,
    NO_LOCK;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
