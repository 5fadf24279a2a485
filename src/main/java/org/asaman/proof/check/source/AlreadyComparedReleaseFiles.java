package org.asaman.proof.check.source;

import java.util.Set;
import org.asaman.proof.model.FindingFingerprint;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// What the screen said of a release's files. A build mostly copies files, so their differences
/// show again between the wheels.
///
/// @param reported those that are findings or notes already
/// @param explained those that it lets pass, by name and content
public record AlreadyComparedReleaseFiles(
    Set<FindingFingerprint> reported, Set<FindingFingerprint> explained) {
  static FindingFingerprint key(FindingFingerprint file) {
    return new FindingFingerprint(
        ArchiveMemberPaths.name(file.path()), file.sha256(), file.source());
  }

  /// Whether the wheels differ just as the file's source and the commit do, and that has its
  /// finding.
  boolean reports(VerificationFinding inWheel, PredictedWheelContents plan) {
    return inWheel
        .identity()
        .filter(file ->
            reported.contains(file)
                || plan.source(file.path())
                    .map(path -> new FindingFingerprint(path, file.sha256(), file.source()))
                    .filter(reported::contains)
                    .isPresent())
        .isPresent();
  }

  boolean explains(VerificationFinding inWheel) {
    return inWheel
        .identity()
        .map(AlreadyComparedReleaseFiles::key)
        .filter(explained::contains)
        .isPresent();
  }
}
