package org.asaman.proof.check.commit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.proof.check.rules.FindingCollector;
import org.asaman.proof.check.rules.FindingExcerptLoader;
import org.asaman.proof.compare.filetree.ArchiveMemberPaths;
import org.asaman.proof.compare.filetree.FileTree;
import org.asaman.proof.compare.filetree.WheelFileTree;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.VerificationFinding;

/// Detects wheels that install a stray file. A stray file is an sdist file that does not match the
/// commit, but was tolerated because the build configuration does not install it.
///
/// @param findingsByContentHash the finding to report for each stray file; excludes copies of files
///   that match the commit
public record UncommittedFileInWheelDetector(
    Map<String, VerificationFinding> findingsByContentHash) {
  public static final UncommittedFileInWheelDetector NONE =
      new UncommittedFileInWheelDetector(Map.of());

  static UncommittedFileInWheelDetector of(
      Set<String> uncommittedPaths, FileTree releaseFiles, FileTree commitFiles) {
    Map<String, VerificationFinding> findingsByHash = new HashMap<>();
    FindingExcerptLoader.attachExcerptsFromArchive(
            uncommittedPaths.stream()
                .map(path ->
                    FindingCollector.attachFingerprint(
                        VerificationFinding.of(FindingType.NOT_IN_COMMIT, path),
                        releaseFiles,
                        commitFiles))
                .toList(),
            releaseFiles)
        .stream()
        .filter(finding -> releaseFiles.fingerprint(finding.path()).size() > 0)
        .forEach(finding ->
            findingsByHash.putIfAbsent(
                releaseFiles.fingerprint(finding.path()).normalizedSha256(), finding));
    releaseFiles.paths().stream()
        .filter(path ->
            !uncommittedPaths.contains(path)
                && commitFiles.hasFile(path)
                && commitFiles
                    .fingerprint(path)
                    .equalsIgnoringLineEndings(releaseFiles.fingerprint(path)))
        .forEach(path -> findingsByHash.remove(releaseFiles.fingerprint(path).normalizedSha256()));
    return new UncommittedFileInWheelDetector(findingsByHash);
  }

  /// Returns a finding for each stray (uncommitted) sdist file whose content is in the wheel.
  /// Documents in `.dist-info`, such as licenses, are allowed.
  public List<VerificationFinding> findUncommittedFiles(WheelFileTree wheel) {
    return wheel.paths().stream()
        .flatMap(path ->
            Stream.ofNullable(findingsByContentHash.get(wheel.fingerprint(path).normalizedSha256()))
                .filter(finding ->
                    !(VerificationFinding.isDistInfoPath(path)
                        && ArchiveMemberPaths.isDocumentName(finding.path()))))
        .distinct()
        .toList();
  }
}
