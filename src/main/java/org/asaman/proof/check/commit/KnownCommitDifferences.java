package org.asaman.proof.check.commit;

import java.util.Set;
import org.asaman.proof.buildsystem.PredictedWheelContents;
import org.asaman.proof.compare.filetree.ArchiveMemberPaths;
import org.asaman.proof.result.FindingFingerprint;
import org.asaman.proof.result.VerificationFinding;

/// The differences already found between a release's files and its Git commit. Builds mostly copy
/// files, so this avoids reporting the same differences again when the built wheels are compared.
///
/// @param reportedFiles the files that already have a finding or note
/// @param acceptedFiles the files found to be harmless, identified by file name and content
public record KnownCommitDifferences(
    Set<FindingFingerprint> reportedFiles, Set<FindingFingerprint> acceptedFiles) {
  static FindingFingerprint toFileNameKey(FindingFingerprint file) {
    return new FindingFingerprint(
        ArchiveMemberPaths.fileName(file.path()), file.sha256(), file.source());
  }

  /// Returns true if a difference between wheels only repeats a difference already reported between
  /// the release and its Git commit.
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
        .map(KnownCommitDifferences::toFileNameKey)
        .filter(acceptedFiles::contains)
        .isPresent();
  }
}
