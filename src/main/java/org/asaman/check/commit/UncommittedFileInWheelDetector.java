package org.asaman.check.commit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.FindingCollector;
import org.asaman.check.rules.SuspiciousFileExcerptLoader;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// Detects files in a wheel that come from the sdist but were never committed to Git. Someone who
/// reviews the repository would never see these files.
///
/// @param findingsByContentHash the finding to report for each uncommitted file
public record UncommittedFileInWheelDetector(
    Map<String, VerificationFinding> findingsByContentHash) {
  public static final UncommittedFileInWheelDetector NONE =
      new UncommittedFileInWheelDetector(Map.of());

  static UncommittedFileInWheelDetector of(
      Set<String> uncommittedPaths, FileTree releaseFiles, FileTree commitFiles) {
    Map<String, VerificationFinding> findingsByHash = new HashMap<>();
    SuspiciousFileExcerptLoader.attachExcerptsFromArchive(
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

  /// Returns a finding for each file in the wheel that comes from the sdist but was never committed
  /// to Git.
  public List<VerificationFinding> findUncommittedFiles(WheelFileTree wheel) {
    // An sdist may contain uncommitted files, but a wheel must not install them. Documents in
    // `.dist-info`, such as licenses, are tolerated.
    return wheel.paths().stream()
        .flatMap(path ->
            Stream.ofNullable(findingsByContentHash.get(wheel.fingerprint(path).normalizedSha256()))
                .filter(finding ->
                    !(WheelPath.isInDistInfo(path)
                        && ArchiveMemberPaths.isDocumentName(finding.path()))))
        .distinct()
        .toList();
  }
}
