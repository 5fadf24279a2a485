package org.asaman.proof.result;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;
import java.util.Set;

/// A changed dependency file, such as `uv.lock`, that `asaman review` skipped completely or in
/// part.
///
/// @param detail the explanation to show to the user
public record UnreviewedFile(String file, Reason reason, String detail) {
  public Observation toObservation() {
    return Observation.of(
        Set.of(reason == Reason.OUTDATED ? Fact.LOCK_IS_OUTDATED : Fact.IS_NOT_REVIEWED));
  }

  /// The reason why `asaman review` skipped a file.
  public enum Reason {
    UNREADABLE,

    /// The lock file is out of date with its manifest, such as `pyproject.toml`, so an installer
    /// may resolve different versions.
    OUTDATED,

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
