package org.asaman.proof.verify;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.compare.TextLineComparer;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.proof.policy.PolicyViolation;
import org.asaman.proof.policy.VerificationPolicy;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.ReleaseFilesWithGitBlobIds;

/// Shows a file that changed since it was accepted as its difference from the accepted one.
record PreviouslyAcceptedFileComparer(
    PublishedDistributionFetcher hosted, VerificationPolicy policy) {
  private static final int MAX_FILES = 50;

  WheelVerificationResult applyTo(WheelVerificationResult wheel) {
    String name = wheel.artifact().project();
    Map<String, List<AcceptedFinding>> byPath =
        policy.config().acceptedFindings().stream()
            .filter(one ->
                one.name().value().equals(name) && one.subject() instanceof AcceptedFinding.File)
            .collect(Collectors.groupingBy(AcceptedFinding::describeSubject));
    if (byPath.isEmpty()) {
      return wheel;
    }
    Map<VerificationFinding, VerificationFinding> shown = new HashMap<>();
    Map<String, Optional<ReleaseFilesWithGitBlobIds>> archives = new HashMap<>();
    Function<String, Optional<FileTree>> open =
        filename ->
            archives
                .computeIfAbsent(filename, _ -> fetch(ProjectName.of(name), filename))
                .map(ReleaseFilesWithGitBlobIds::files);
    try {
      for (PolicyViolation objection :
          AcceptedFindingsUpdatePlanner.open(List.of(policy.decide(wheel)))) {
        if (objection.subject() instanceof AcceptedFinding.File now && shown.size() < MAX_FILES) {
          VerificationFinding finding = objection.finding().orElseThrow();
          byPath.getOrDefault(now.path(), List.of()).stream()
              .filter(old ->
                  old.check().appliesTo(objection.check())
                      && old.check() != AcceptedFinding.Check.UPDATE)
              .flatMap(old ->
                  compare(
                      finding,
                      now,
                      (AcceptedFinding.File) old.subject(),
                      () -> open.apply(objection.seenIn()),
                      () -> open.apply(old.seenIn()))
                      .stream())
              .min(
                  Comparator.comparingInt(
                      one -> VerificationFinding.lines(one.differences()).size()))
              .ifPresent(one -> shown.put(finding, one));
        }
      }
    } finally {
      archives.values().forEach(archive -> archive.ifPresent(ReleaseFilesWithGitBlobIds::close));
    }
    return wheel.withFindings(
        all -> all.stream().map(one -> shown.getOrDefault(one, one)).toList());
  }

  /// Empty if either text is unavailable. The finding then stays unchanged.
  private static Optional<VerificationFinding> compare(
      VerificationFinding finding,
      AcceptedFinding.File now,
      AcceptedFinding.File accepted,
      Supplier<Optional<FileTree>> today,
      Supplier<Optional<FileTree>> earlier) {
    // Where the source changed too, the difference from it says more.
    if (!now.source().equals(accepted.source())
        || finding.rule() == FindingType.BUNDLED_LIBRARY
        || finding.rule() == FindingType.NOT_CHECKED) {
      return Optional.empty();
    }
    return today
        .get()
        .flatMap(tree -> text(tree, now))
        .flatMap(text ->
            earlier
                .get()
                .flatMap(tree -> text(tree, accepted))
                .map(old ->
                    finding
                        .as(FindingType.CHANGED_SINCE_ACCEPTED)
                        .naming(FindingCollector.addedLine(text, old))
                        .showingOnly(
                            TextLineComparer.ignoringLineEnds(finding.member(), text, old))))
        .filter(changed -> !changed.differences().isEmpty());
  }

  private static Optional<byte[]> text(FileTree tree, AcceptedFinding.File file) {
    String name = ArchiveMemberPaths.name(file.path());
    return tree.paths().stream()
        .filter(path ->
            ArchiveMemberPaths.name(path).equals(name)
                && tree.fingerprint(path).sha256().equals(file.sha256()))
        .findFirst()
        .flatMap(tree::content);
  }

  private Optional<ReleaseFilesWithGitBlobIds> fetch(ProjectName project, String filename) {
    return ExceptionTranslator.tryFind(() ->
        hosted.index().listFilesUnfiltered(project).stream()
            .filter(file -> file.filename().equals(filename))
            .findFirst()
            .map(file ->
                ReleaseFilesWithGitBlobIds.read(
                    filename,
                    hosted.store().verifiedPath(hosted.fetch(project, file)),
                    hosted.store())));
  }
}
