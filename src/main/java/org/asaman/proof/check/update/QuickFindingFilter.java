package org.asaman.proof.check.update;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.VerificationFinding;

/// Decides which differences between an update's wheel and its sdist count against the update.
record QuickFindingFilter(
    PackageUpdate update, FileTree wheel, PreviousRelease previous, UncommittedFileFinder files) {

  /// Adds the differences to `changes`. One that the previous release had too becomes a note.
  ///
  /// @param isCompared whether the wheel was compared with a commit of a trusted repository. That
  ///   comparison has judged its files, and the sdist adds nothing to it
  GitRepositoryCheckResult addTo(GitRepositoryCheckResult changes, boolean isCompared) {
    Set<String> stoppedPaths =
        changes.blockingFindings().stream()
            .filter(finding -> finding.type() != FindingType.NEW_IN_UPDATE)
            .map(VerificationFinding::path)
            .collect(Collectors.toSet());
    return changes.withAddedFindings(
        Stream.concat(
                update.quickFindings().orElseThrow().stream()
                    .filter(finding -> !finding.isNote() && !stoppedPaths.contains(finding.path()))
                    .filter(finding ->
                        !isCompared
                            || !wheel.hasFile(finding.path())
                            || wheel.isMachineCode(finding.path()))
                    .map(finding -> isRepeated(finding) ? finding.asNote() : finding),
                findLostSdist().filter(_ -> !isCompared).stream())
            .toList());
  }

  private boolean isRepeated(VerificationFinding finding) {
    String path = finding.path();
    if (path.isEmpty() || previous.openWheel().isEmpty()) {
      return false;
    }
    FileTree old = previous.openWheel().orElseThrow().files();
    if (!wheel.hasFile(path)) {
      return !old.hasFile(path) && !WheelPath.isInDistInfo(path);
    }
    // Machine code differs in every release, and nothing here checks it.
    return wheel.isMachineCode(path)
        ? old.paths().stream().anyMatch(old::isMachineCode)
        : files.isInherited(finding);
  }

  /// Without a commit, the sdist is all that a wheel can be compared with. So an uploader must not
  /// gain by leaving it out.
  private Optional<VerificationFinding> findLostSdist() {
    return previous
        .version()
        .filter(_ ->
            update.source().isWheel()
                && previous.findSource().filter(DistributionFile::isWheel).isEmpty())
        .map(version ->
            RiskyPackageUpdateDetector.createFinding(
                update.release(), "", RiskyPackageUpdateDetector.describeLostSdist(version)));
  }
}
