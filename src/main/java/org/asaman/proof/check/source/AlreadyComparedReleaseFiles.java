package org.asaman.proof.check.source;

import java.util.Set;
import org.asaman.proof.model.FindingFingerprint;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.PredictedWheelContents;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// What the screen said of a release's files. A build mostly copies files, so their differences
/// show again between the wheels.
///
/// @param reportedFiles those that are findings or notes already
/// @param acceptedFiles those that it lets pass, by name and content
public record AlreadyComparedReleaseFiles(
    Set<FindingFingerprint> reportedFiles, Set<FindingFingerprint> acceptedFiles) {
  static FindingFingerprint toFileNameKey(FindingFingerprint file) {
    return new FindingFingerprint(
        ArchiveMemberPaths.fileName(file.path()), file.sha256(), file.source());
  }

  /// Whether the wheels differ just as the file's source and the commit do, and that has its
  /// finding.
  boolean isAlreadyReported(
      VerificationFinding wheelFinding, PredictedWheelContents predictedContents) {
    return wheelFinding
        .fingerprint()
        .filter(file ->
            reportedFiles.contains(file)
                || predictedContents
                    .findSourcePath(file.path())
                    .map(path -> new FindingFingerprint(path, file.sha256(), file.source()))
                    .filter(reportedFiles::contains)
                    .isPresent())
        .isPresent();
  }

  boolean isAlreadyAccepted(VerificationFinding wheelFinding) {
    return wheelFinding
        .fingerprint()
        .map(AlreadyComparedReleaseFiles::toFileNameKey)
        .filter(acceptedFiles::contains)
        .isPresent();
  }
}
