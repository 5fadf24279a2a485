package org.asaman.proof.model;

import java.time.Instant;
import java.util.Optional;

/// What the index says of a wheel.
public record Publication(
    Status status, Optional<Publisher> publisher, Optional<Instant> uploaded) {
  public static final Publication NOT_ASKED =
      new Publication(Status.NOT_ASKED, Optional.empty(), Optional.empty());

  /// Whether the wheel is the file that the index has under its name.
  public enum Status {
    PUBLISHED,
    /// It is another file, or was changed after installation.
    ALTERED,
    /// It is the user's own release, before the upload.
    NOT_YET,
    NOT_ASKED
  }

  public Publication with(Status other) {
    return new Publication(other, publisher, uploaded);
  }

  /// The remark on a wheel that is not the index's.
  ///
  /// @param published the SHA-256 of the index's wheel of that name
  public static String mismatch(Optional<String> published) {
    return published
        .map(sha256 -> "is not the published wheel of this name, which has sha256 " + sha256)
        .orElse("no wheel of this name is published");
  }
}
