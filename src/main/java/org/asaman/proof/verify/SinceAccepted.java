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
import org.asaman.proof.compare.TextLines;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.policy.Acceptance;
import org.asaman.proof.policy.Objection;
import org.asaman.proof.policy.Policy;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.tree.FilePaths;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.ReleaseFiles;

/// Shows a file that changed since it was accepted as its difference from the accepted one.
record SinceAccepted(HostedWheels hosted, Policy policy) {
  private static final int MAX_FILES = 50;

  VerificationResult applyTo(VerificationResult wheel) {
    String name = wheel.artifact().project();
    Map<String, List<AcceptedFinding>> byPath =
        policy.config().acceptedFindings().stream()
            .filter(one ->
                one.name().value().equals(name) && one.subject() instanceof AcceptedFinding.File)
            .collect(Collectors.groupingBy(AcceptedFinding::describeSubject));
    if (byPath.isEmpty()) {
      return wheel;
    }
    Map<Finding, Finding> shown = new HashMap<>();
    Map<String, Optional<ReleaseFiles>> archives = new HashMap<>();
    Function<String, Optional<FileTree>> open =
        filename ->
            archives
                .computeIfAbsent(filename, _ -> fetch(ProjectName.of(name), filename))
                .map(ReleaseFiles::files);
    try {
      for (Objection objection : Acceptance.open(List.of(policy.decide(wheel)))) {
        if (objection.subject() instanceof AcceptedFinding.File now && shown.size() < MAX_FILES) {
          Finding finding = objection.finding().orElseThrow();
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
              .min(Comparator.comparingInt(one -> Finding.lines(one.differences()).size()))
              .ifPresent(one -> shown.put(finding, one));
        }
      }
    } finally {
      archives.values().forEach(archive -> archive.ifPresent(ReleaseFiles::close));
    }
    return wheel.withFindings(
        all -> all.stream().map(one -> shown.getOrDefault(one, one)).toList());
  }

  /// Empty if either text is unavailable. The finding then stays unchanged.
  private static Optional<Finding> compare(
      Finding finding,
      AcceptedFinding.File now,
      AcceptedFinding.File accepted,
      Supplier<Optional<FileTree>> today,
      Supplier<Optional<FileTree>> earlier) {
    // Where the source changed too, the difference from it says more.
    if (!now.source().equals(accepted.source())
        || finding.rule() == Rule.BUNDLED_LIBRARY
        || finding.rule() == Rule.NOT_CHECKED) {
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
                        .as(Rule.CHANGED_SINCE_ACCEPTED)
                        .naming(Ledger.addedLine(text, old))
                        .showingOnly(TextLines.ignoringLineEnds(finding.member(), text, old))))
        .filter(changed -> !changed.differences().isEmpty());
  }

  private static Optional<byte[]> text(FileTree tree, AcceptedFinding.File file) {
    String name = FilePaths.name(file.path());
    return tree.paths().stream()
        .filter(path ->
            FilePaths.name(path).equals(name)
                && tree.fingerprint(path).sha256().equals(file.sha256()))
        .findFirst()
        .flatMap(tree::content);
  }

  private Optional<ReleaseFiles> fetch(ProjectName project, String filename) {
    return ExceptionTranslator.tryFind(() ->
        hosted.index().listFilesUnfiltered(project).stream()
            .filter(file -> file.filename().equals(filename))
            .findFirst()
            .map(file ->
                ReleaseFiles.read(
                    filename,
                    hosted.store().verifiedPath(hosted.fetch(project, file)),
                    hosted.store())));
  }
}
