package org.asaman.check.result;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Set;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;

/// A dependency file, such as `uv.lock`, from which an installer may take more than a run has
/// checked.
///
/// @param detail the explanation to show to the user
public record UnreviewedFile(String file, Reason reason, String detail) {
  public Observation toObservation() {
    return Observation.of(
        Set.of(
            switch (reason) {
              case UNREADABLE -> Fact.FILE_WAS_NOT_READ;
              case OUTDATED -> Fact.LOCK_IS_OUTDATED;
              case INCOMPLETE -> Fact.NEEDS_UNPINNED_DEPENDENCY;
              case NOT_LOCKED -> Fact.IS_NOT_LOCKED;
              case OUTSIDE -> Fact.IS_OTHER_PROJECT;
            }));
  }

  /// The reason why the run does not cover a file.
  public enum Reason {
    UNREADABLE,

    /// The lock file is out of date with its manifest, such as `pyproject.toml`, so an installer
    /// may resolve different versions.
    OUTDATED,

    /// The requirements have no hashes, and lack a package that one of their wheels requires.
    INCOMPLETE,
    /// The changed dependencies may not be pinned in any lock file, so their versions are unknown.
    NOT_LOCKED,

    /// The file belongs to another project or repository.
    OUTSIDE;

    @JsonValue
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }
}
