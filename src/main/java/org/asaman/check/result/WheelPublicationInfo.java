package org.asaman.check.result;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.VerificationFinding;

/// Information from the package index about a wheel and earlier releases of its package.
///
/// @param yankReason present if the wheel is yanked; may be an empty string
/// @param lastVersionWithSdist the latest earlier version with an sdist, if this release has no
///   sdist
/// @param newCapabilities risky features, such as an entry point, that the package has gained since
///   the revision given with `--since`
/// @param localSdist present if the wheel was compared with a local sdist, not a published one
public record WheelPublicationInfo(
    Status status,
    Optional<WheelPublisherIdentity> publisher,
    Optional<Instant> uploadTime,
    Optional<String> yankReason,
    Optional<Version> lastVersionWithSdist,
    List<VerificationFinding> newCapabilities,
    Optional<LocalSdist> localSdist) {
  public WheelPublicationInfo(
      Status status, Optional<WheelPublisherIdentity> publisher, Optional<Instant> uploadTime) {
    this(
        status,
        publisher,
        uploadTime,
        Optional.empty(),
        Optional.empty(),
        List.of(),
        Optional.empty());
  }

  public static final WheelPublicationInfo INDEX_NOT_QUERIED =
      new WheelPublicationInfo(Status.NOT_ASKED, Optional.empty(), Optional.empty());

  /// Indicates whether a wheel is identical to the file of the same name on the package index.
  public enum Status {
    PUBLISHED,
    /// The wheel differs from the file on the index, or was modified after installation.
    ALTERED,
    /// The lock file pins this wheel or its sdist, but that file was removed from the index.
    WITHDRAWN,
    NOT_ASKED
  }

  public WheelPublicationInfo withStatus(Status newStatus) {
    return new WheelPublicationInfo(
        newStatus,
        publisher,
        uploadTime,
        yankReason,
        lastVersionWithSdist,
        newCapabilities,
        localSdist);
  }

  public WheelPublicationInfo withYankReasonAndCapabilities(
      Optional<String> reason, List<VerificationFinding> capabilities) {
    return new WheelPublicationInfo(
        status, publisher, uploadTime, reason, lastVersionWithSdist, capabilities, localSdist);
  }

  public WheelPublicationInfo withLastVersionWithSdist(Optional<Version> version) {
    return new WheelPublicationInfo(
        status, publisher, uploadTime, yankReason, version, newCapabilities, localSdist);
  }

  /// Returns a copy that does not claim that the wheel is published, as it was not compared with
  /// the file on the index.
  WheelPublicationInfo withLocalSdist(LocalSdist sdist) {
    return new WheelPublicationInfo(
        status == Status.PUBLISHED ? Status.NOT_ASKED : status,
        publisher,
        uploadTime,
        yankReason,
        lastVersionWithSdist,
        newCapabilities,
        Optional.of(sdist));
  }

  /// Returns the message for a wheel that does not match the package index.
  ///
  /// @param publishedSha256 the hash of the index's wheel with the same file name; empty if there
  ///   is no such wheel
  public static String formatMismatchMessage(Optional<String> publishedSha256) {
    return publishedSha256
        .map(sha256 -> "is not the published wheel of this name, which has sha256 " + sha256)
        .orElse("no wheel of this name is published");
  }
}
