package org.asaman.check.commit;

import java.util.Set;
import org.asaman.check.buildsystem.PredictedWheelContents;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.VerificationFinding;

/// Tracks the files in which a release differs from its Git commit, so that no file is reported
/// twice. A build mostly copies files, so the same differences appear again between the wheels.
///
/// @param reportedFiles the files that are already in the report
/// @param acceptedFiles the files whose differences are tolerated, such as a generated
///   `_version.py`
public record FilesKnownToDifferFromCommit(
    Set<FindingFingerprint> reportedFiles, Set<FindingFingerprint> acceptedFiles) {
  static FindingFingerprint toFileNameKey(FindingFingerprint file) {
    return file.withPath(ArchiveMemberPaths.fileName(file.path()));
  }

  /// Returns true if a finding about a wheel's file duplicates an earlier finding about the
  /// corresponding source file.
  ///
  /// @param predictedContents maps paths in the wheel to source paths
  public boolean isAlreadyReported(
      VerificationFinding wheelFinding, PredictedWheelContents predictedContents) {
    return wheelFinding
        .fingerprint()
        .filter(file ->
            reportedFiles.contains(file)
                || predictedContents
                    .findSourcePath(file.path())
                    .map(file::withPath)
                    .filter(reportedFiles::contains)
                    .isPresent())
        .isPresent();
  }

  public boolean isAlreadyAccepted(VerificationFinding wheelFinding) {
    // The accepted files also include those that could not be checked.
    return wheelFinding
        .fingerprint()
        .map(FilesKnownToDifferFromCommit::toFileNameKey)
        .filter(acceptedFiles::contains)
        .isPresent();
  }
}
