package org.asaman.proof.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.Version;

/// What the index says of a wheel, and of the releases before it.
///
/// @param yanked the index's reason, which may be empty
/// @param earlierSdist of a release without a source distribution: the last one that had one
/// @param news what it can do that the release before `--since` could not
public record WheelPublicationInfo(
    Status status,
    Optional<WheelPublisherIdentity> publisher,
    Optional<Instant> uploaded,
    Optional<String> yanked,
    Optional<Version> earlierSdist,
    List<VerificationFinding> news) {
  public WheelPublicationInfo(
      Status status, Optional<WheelPublisherIdentity> publisher, Optional<Instant> uploaded) {
    this(status, publisher, uploaded, Optional.empty(), Optional.empty(), List.of());
  }

  public static final WheelPublicationInfo NOT_ASKED =
      new WheelPublicationInfo(Status.NOT_ASKED, Optional.empty(), Optional.empty());

  /// Whether the wheel is the file that the index has under its name.
  public enum Status {
    PUBLISHED,
    /// It is another file, or was changed after installation.
    ALTERED,
    /// It is the user's own release, before the upload.
    NOT_YET,
    NOT_ASKED
  }

  public WheelPublicationInfo with(Status other) {
    return new WheelPublicationInfo(other, publisher, uploaded, yanked, earlierSdist, news);
  }

  public WheelPublicationInfo with(Optional<String> reason, List<VerificationFinding> abilities) {
    return new WheelPublicationInfo(status, publisher, uploaded, reason, earlierSdist, abilities);
  }

  public WheelPublicationInfo after(Optional<Version> sdist) {
    return new WheelPublicationInfo(status, publisher, uploaded, yanked, sdist, news);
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
