package org.asaman.check.commit;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.git.GitCommitTree;

/// The files that differ between a release and its commit, and whose content no rule shows to be
/// harmless. Unlike the reported findings, these include the files that are tolerated only because
/// they seem to be unused.
///
/// @param findings a finding for each file, link or empty directory that the release adds or
///   changes, by path. None is marked as minor
/// @param omittedPaths the commit's files that an sdist lacks
/// @param commitEntries the commit's version of each changed or omitted file
/// @param unreadSubmodules the directories of the submodules whose files are unknown, because they
///   could not be fetched or the release leaves them out
public record UnexplainedFiles(
    Map<String, VerificationFinding> findings,
    Set<String> omittedPaths,
    Map<String, GitCommitTree.Entry> commitEntries,
    Set<String> unreadSubmodules) {

  /// @param unreportedPaths the paths of the files that differ from the commit, but have no finding
  ///   in `reportedFindings`
  static UnexplainedFiles of(
      FileTree release,
      CommitFileTree commit,
      List<VerificationFinding> reportedFindings,
      Set<String> unreportedPaths) {
    Map<String, VerificationFinding> findings = new TreeMap<>();
    Stream.concat(
            unreportedPaths.stream(),
            release.emptyDirectories().stream()
                .filter(directory ->
                    !commit.hasDirectory(directory)
                        && !commit.isSubmodule(ArchiveMemberPaths.normalize(directory))))
        .forEach(path -> findings.put(path, createFinding(path, release, commit)));
    nameEqualFiles(List.copyOf(findings.values()), commit)
        .forEach(finding -> findings.put(finding.path(), finding));
    reportedFindings.stream()
        .filter(VerificationFinding::existsInPublished)
        .forEach(finding -> findings.put(finding.path(), finding.escalateMinor()));
    Set<String> omittedPaths = new TreeSet<>(commit.paths());
    omittedPaths.removeIf(release::hasFile);
    return new UnexplainedFiles(
        findings,
        omittedPaths,
        Stream.concat(findings.keySet().stream(), omittedPaths.stream())
            .filter(commit::hasFile)
            .distinct()
            .collect(Collectors.toMap(path -> path, commit::entry)),
        commit.unreadSubmodules());
  }

  /// Says of each added file where the commit has the same content, if anywhere. The finding stays,
  /// because a copy can run where the original does not.
  static List<VerificationFinding> nameEqualFiles(
      List<VerificationFinding> findings, CommitFileTree commit) {
    Predicate<VerificationFinding> isAdded = finding -> finding.type() == FindingType.NOT_IN_COMMIT;
    Map<String, String> originals =
        commit.findByContent(
            findings.stream().filter(isAdded).map(VerificationFinding::path).toList());
    return findings.stream()
        .map(finding ->
            isAdded.test(finding)
                ? finding.withMessageDetail(
                    Optional.ofNullable(originals.get(finding.path()))
                        .map(FindingCollector::relatedFile))
                : finding)
        .toList();
  }

  private static VerificationFinding createFinding(String path, FileTree release, FileTree commit) {
    FindingType type =
        commit.hasFile(path) ? FindingType.CHANGED_SINCE_COMMIT : FindingType.NOT_IN_COMMIT;
    return FindingCollector.attachFingerprint(
        new VerificationFinding(type, path, true, commit.hasFile(path), List.of()),
        release,
        commit);
  }

  public boolean isInUnreadSubmodule(String path) {
    return unreadSubmodules.stream().anyMatch(path::startsWith);
  }

  /// Whether a wheel's file may come from a submodule that asaman has not read. For example,
  /// `demo/vendor/a.js` may come from a submodule at `src/demo/vendor`.
  public boolean mayBeFromUnreadSubmodule(String installedPath) {
    return ArchiveMemberPaths.ancestorDirectories(installedPath).stream()
        .filter(directory -> !directory.isEmpty())
        .anyMatch(directory ->
            unreadSubmodules.stream()
                .anyMatch(submodule -> ("/" + submodule).endsWith("/" + directory)));
  }
}
