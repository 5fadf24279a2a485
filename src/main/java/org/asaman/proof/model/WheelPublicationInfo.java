package org.asaman.proof.model;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.Version;

/// What the index says of a wheel, and of the releases before it.
///
/// @param yankReason the index's reason, which may be empty
/// @param lastVersionWithSdist of a release without a source distribution: the last one that had
///   one
/// @param newCapabilities what it can do that the release before `--since` could not
public record WheelPublicationInfo(
    Status status,
    Optional<WheelPublisherIdentity> publisher,
    Optional<Instant> uploadTime,
    Optional<String> yankReason,
    Optional<Version> lastVersionWithSdist,
    List<VerificationFinding> newCapabilities) {
  public WheelPublicationInfo(
      Status status, Optional<WheelPublisherIdentity> publisher, Optional<Instant> uploadTime) {
    this(status, publisher, uploadTime, Optional.empty(), Optional.empty(), List.of());
  }

  public static final WheelPublicationInfo INDEX_NOT_QUERIED =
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

  public WheelPublicationInfo withStatus(Status newStatus) {
    return new WheelPublicationInfo(
        newStatus, publisher, uploadTime, yankReason, lastVersionWithSdist, newCapabilities);
  }

  public WheelPublicationInfo withYankReasonAndCapabilities(
      Optional<String> reason, List<VerificationFinding> capabilities) {
    return new WheelPublicationInfo(
        status, publisher, uploadTime, reason, lastVersionWithSdist, capabilities);
  }

  public WheelPublicationInfo withLastVersionWithSdist(Optional<Version> version) {
    return new WheelPublicationInfo(
        status, publisher, uploadTime, yankReason, version, newCapabilities);
  }

  /// The remark on a wheel that is not the index's.
  ///
  /// @param publishedSha256 the SHA-256 of the index's wheel of that name
  public static String formatMismatchMessage(Optional<String> publishedSha256) {
    return publishedSha256
        .map(sha256 -> "is not the published wheel of this name, which has sha256 " + sha256)
        .orElse("no wheel of this name is published");
  }
}
