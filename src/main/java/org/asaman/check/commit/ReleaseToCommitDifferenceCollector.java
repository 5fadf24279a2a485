package org.asaman.check.commit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.rules.FilledValueFinder;
import org.asaman.check.rules.FindingCollector;
import org.asaman.check.rules.SuspiciousFileExcerptLoader;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.host.git.GitCommitTree;

/// Collects the differences between a published release and its Git commit.
public final class ReleaseToCommitDifferenceCollector {
  private static final int MAX_LISTED_PATHS = 3;

  public final FindingCollector findings = new FindingCollector();
  private final Set<String> strayPaths = new TreeSet<>();
  private final Set<GitRepositoryCheckResult.RepositoryProblem> obstacles = new LinkedHashSet<>();
  private final Set<String> unavailablePaths = new HashSet<>();
  private final Set<String> harmlessPaths = new HashSet<>();
  private final Set<String> equalPaths = new HashSet<>();
  private final Map<String, String> ruleNames = new HashMap<>();
  private Optional<String> buildFailure = Optional.empty();

  /// Marks a file's difference from the Git commit as harmless, and removes the file from the
  /// report.
  public void markHarmless(String path) {
    findings.removeFinding(path);
    harmlessPaths.add(path);
  }

  void addEqualFile(String path) {
    equalPaths.add(path);
  }

  void addRuleName(String path, String name) {
    ruleNames.put(path, name);
  }

  boolean isStray(String path) {
    return strayPaths.contains(path);
  }

  void addStrayFile(String path) {
    strayPaths.add(path);
  }

  void reportUnavailableSubmodule(GitCommitTree.Submodule submodule, String path) {
    unavailablePaths.add(path);
    obstacles.add(
        new GitRepositoryCheckResult.RepositoryProblem(
            GitRepositoryCheckResult.ProblemReason.SUBMODULE,
            FindingCollector.sanitizeDetail(
                submodule.path() + ": " + submodule.unavailableReason().orElse(""))));
  }

  void reportGeneratedBuildConfig() {
    obstacles.add(
        new GitRepositoryCheckResult.RepositoryProblem(
            GitRepositoryCheckResult.ProblemReason.GENERATED, ""));
  }

  public void reportBuildFailure(String reason) {
    buildFailure = buildFailure.or(() -> Optional.of("could not build the commit: " + reason));
  }

  ReleaseToCommitComparer.ComparisonResult toResult(
      FileTree releaseFiles, CommitFileTree commitFiles, StaticallyAnalyzedProject project) {
    findings.attachMissingFingerprints(
        finding -> FindingCollector.attachFingerprint(finding, releaseFiles, commitFiles));
    List<VerificationFinding> allFindings =
        SuspiciousFileExcerptLoader.attachExcerptsFromArchive(
            UnexplainedFiles.nameEqualFiles(findings.sortedFindings(), commitFiles), releaseFiles);
    List<String> notes =
        new ArrayList<>(buildFailure.filter(_ -> !allFindings.isEmpty()).stream().toList());
    if (!strayPaths.isEmpty()) {
      notes.add(
          "added or changed since the commit, but not configured to be built or installed: "
              + strayPaths.stream()
                  .limit(MAX_LISTED_PATHS)
                  .map(FindingCollector::sanitizeDetail)
                  .collect(Collectors.joining(", "))
              + VerificationMessageFormatter.formatMoreFilesSuffix(
                  strayPaths.size() - MAX_LISTED_PATHS));
    }
    return new ReleaseToCommitComparer.ComparisonResult(
        List.copyOf(obstacles),
        allFindings.stream().filter(finding -> finding.type() != FindingType.NOT_CHECKED).toList(),
        allFindings.stream().filter(finding -> finding.type() == FindingType.NOT_CHECKED).toList(),
        notes,
        UncommittedFileInWheelDetector.of(strayPaths, releaseFiles, commitFiles),
        new FilesKnownToDifferFromCommit(
            extractFingerprints(allFindings.stream()).collect(Collectors.toSet()),
            extractFingerprints(
                    Stream.concat(
                        allFindings.stream()
                            .filter(finding ->
                                finding.isMinor() || finding.type() == FindingType.NOT_CHECKED),
                        harmlessPaths.stream()
                            .map(path ->
                                FindingCollector.attachFingerprint(
                                    VerificationFinding.of(FindingType.TEMPLATE, path),
                                    releaseFiles,
                                    commitFiles))))
                .map(FilesKnownToDifferFromCommit::toFileNameKey)
                .collect(Collectors.toSet())),
        Set.copyOf(equalPaths),
        Map.copyOf(ruleNames),
        new FilledValueFinder(project, commitFiles.commit().commit())
            .findLines(releaseFiles, ruleNames),
        project.predictedContents(),
        project.metadata().version().or(() -> readVersionModule(project)),
        project.declaresReleaseName()
            && !TestFiles.isTestOrSample(commitFiles.projectDirectory() + "/"),
        UnexplainedFiles.of(
            releaseFiles,
            commitFiles,
            allFindings,
            Stream.concat(strayPaths.stream(), unavailablePaths.stream())
                .collect(Collectors.toSet())));
  }

  private static Stream<FindingFingerprint> extractFingerprints(
      Stream<VerificationFinding> fileFindings) {
    return fileFindings.flatMap(finding -> finding.fingerprint().stream());
  }

  /// Reads the version from the module in which the build settings tell hatchling to look.
  private static Optional<String> readVersionModule(StaticallyAnalyzedProject project) {
    return ExceptionTranslator.tryFind(
            () -> project.pyproject().tableAt("tool.hatch.version").optionalString("path"))
        .map(path -> project.files().readText(ArchiveMemberPaths.normalize(path)))
        .flatMap(text ->
            Pattern.compile("(?m)^__version__ = [\"']([^\"']+)")
                .matcher(text)
                .results()
                .findFirst())
        .map(match -> match.group(1));
  }
}
