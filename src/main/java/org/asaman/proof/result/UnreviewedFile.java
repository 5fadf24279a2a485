package org.asaman.proof.result;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/// A changed dependency file that `asaman review` has not reviewed, or not in full.
///
/// @param detail the reason, for a reader
/// @param fails whether the file makes the review fail
public record UnreviewedFile(String file, Reason reason, String detail, boolean fails) {
  public UnreviewedFile(String file, Reason reason, String detail) {
    this(file, reason, detail, /* fails= */ false);
  }

  /// Why a file was left out.
  public enum Reason {
    UNREADABLE,

    /// The lock does not fit its manifest, so an installer may take other releases.
    OUTDATED,

    /// The file declares new dependencies, which no lock is known to have.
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
