package org.asaman.rebuild.service;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.check.compare.diff.TextLineComparer;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.OpenArchives;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.gate.WaiverKey;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// Diffs a flagged file against the version that the user accepted earlier, so that the user needs
/// to review only the new changes.
record FileChangesSinceLastReviewFinder(
    PublishedDistributionFetcher fetcher, VerificationPolicy policy) {
  private static final int MAX_COMPARED_FILES = 50;

  WheelVerificationResult applyTo(WheelVerificationResult result) {
    String projectName = result.artifact().normalizedName();
    Map<String, List<AcceptedFinding>> acceptedFindingsByPath =
        policy.config().acceptedFindings().stream()
            .filter(acceptedFinding ->
                acceptedFinding.name().value().equals(projectName)
                    && acceptedFinding.subject() instanceof AcceptedFinding.File)
            .collect(Collectors.groupingBy(AcceptedFinding::describeSubject));
    if (acceptedFindingsByPath.isEmpty()) {
      return result;
    }
    Map<VerificationFinding, VerificationFinding> replacements = new HashMap<>();
    try (OpenArchives archives = new OpenArchives(fetcher.store())) {
      Map<String, Optional<FileTree>> trees = new HashMap<>();
      Function<String, Optional<FileTree>> openArchive =
          filename ->
              trees.computeIfAbsent(
                  filename, _ -> fetchArchive(ProjectName.of(projectName), filename, archives));
      for (WaiverKey violation :
          AcceptedFindingsUpdatePlanner.findAcceptable(List.of(policy.evaluate(result)))) {
        if (violation.subject() instanceof AcceptedFinding.File currentFile
            && replacements.size() < MAX_COMPARED_FILES) {
          VerificationFinding finding = violation.finding().orElseThrow();
          acceptedFindingsByPath.getOrDefault(currentFile.path(), List.of()).stream()
              .filter(acceptedFinding ->
                  acceptedFinding.check().appliesTo(violation.check())
                      && acceptedFinding.check() != AcceptedFinding.Check.UPDATE)
              .flatMap(acceptedFinding ->
                  diffAgainstAcceptedFile(
                      finding,
                      currentFile,
                      (AcceptedFinding.File) acceptedFinding.subject(),
                      () -> openArchive.apply(violation.distributionFilename()),
                      () -> openArchive.apply(acceptedFinding.seenIn()))
                      .stream())
              .min(
                  Comparator.comparingInt(replacement ->
                      VerificationFinding.toDiffLines(replacement.differences()).size()))
              .ifPresent(replacement -> replacements.put(finding, replacement));
        }
      }
    }
    return result.mapFindings(findings ->
        findings.stream()
            .map(originalFinding -> replacements.getOrDefault(originalFinding, originalFinding))
            .toList());
  }

  /// Returns a copy of the finding with a diff from the file that the user last accepted to the
  /// current file. Returns empty if no diff is available.
  private static Optional<VerificationFinding> diffAgainstAcceptedFile(
      VerificationFinding finding,
      AcceptedFinding.File currentFile,
      AcceptedFinding.File acceptedFile,
      Supplier<Optional<FileTree>> currentArchive,
      Supplier<Optional<FileTree>> acceptedArchive) {
    // If the source file has changed too, the existing diff against the source is more useful.
    if (!currentFile.source().equals(acceptedFile.source())
        || finding.type() == FindingType.BUNDLED_LIBRARY
        || finding.type() == FindingType.NOT_CHECKED) {
      return Optional.empty();
    }
    Optional<byte[]> current =
        currentArchive.get().flatMap(tree -> readMatchingFile(tree, currentFile));
    if (current.isEmpty()) {
      return Optional.empty();
    }
    return acceptedArchive
        .get()
        .flatMap(tree -> readMatchingFile(tree, acceptedFile))
        .map(accepted ->
            finding
                .withType(FindingType.CHANGED_SINCE_ACCEPTED)
                .withMessageDetail(FindingCollector.describeFirstAddedLine(current.get(), accepted))
                .withDifferencesAndNoExcerpt(
                    TextLineComparer.compareIgnoringLineEndings(
                        finding.path(), current.get(), accepted)))
        .filter(updatedFinding -> !updatedFinding.differences().isEmpty());
  }

  private static Optional<byte[]> readMatchingFile(FileTree tree, AcceptedFinding.File file) {
    String fileName = ArchiveMemberPaths.fileName(file.path());
    return tree.paths().stream()
        .filter(path ->
            ArchiveMemberPaths.fileName(path).equals(fileName)
                && tree.fingerprint(path).sha256().equals(file.sha256()))
        .findFirst()
        .flatMap(tree::readBytes);
  }

  private Optional<FileTree> fetchArchive(
      ProjectName project, String filename, OpenArchives archives) {
    return ExceptionTranslator.tryFind(() ->
        fetcher.index().listFilesUnfiltered(project).stream()
            .filter(file -> file.filename().equals(filename))
            .findFirst()
            .map(file -> archives.open(filename, fetcher.download(project, file)).files()));
  }
}
