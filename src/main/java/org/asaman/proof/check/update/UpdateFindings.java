package org.asaman.proof.check.update;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.proof.check.rules.SuspiciousFileExcerptLoader;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.UpdateOutcome;
import org.asaman.proof.result.UpdateReason;
import org.asaman.proof.result.UpdatedFile;
import org.asaman.proof.result.VerificationFinding;

/// Lists the findings that the user must accept before an update passes: the files that stop it,
/// and anything that the old release had and the update lacks, such as an sdist or an attestation.
///
/// @param files the verdicts on the update's files
record UpdateFindings(
    PackageUpdate update, FileTracer tracer, PreviousRelease previous, List<UpdatedFile> files) {
  GitRepositoryCheckResult addTo(RepositoryChanges repository) throws InterruptedException {
    boolean hasUncommittedFiles =
        files.stream()
            .anyMatch(file ->
                file.outcome() == UpdateOutcome.STOPPED
                    && file.finding().orElseThrow().type() != FindingType.NEW_IN_UPDATE);
    return repository
        .current()
        .result()
        .withProblems(repository.findNewProblems(hasUncommittedFiles))
        .withFindings(listFileFindings())
        .withAddedFindings(
            Stream.of(
                    findLostSdist().stream(),
                    findUnreadFiles(),
                    findLostAttestation().filter(_ -> hasUncheckedFile()).stream())
                .flatMap(findings -> findings)
                .toList())
        .withAddedFindings(
            update
                .hiddenRequirements()
                .find(update.release(), tracer.source.resources().fetcher()));
  }

  /// Returns the most severe finding for each file. A file can have two verdicts if it is both
  /// installed and used as a compiler input.
  private List<VerificationFinding> listFileFindings() {
    Set<List<Object>> seenFiles = new HashSet<>();
    List<VerificationFinding> inWheel = new ArrayList<>();
    List<VerificationFinding> inSdist = new ArrayList<>();
    files.stream()
        .filter(file -> file.outcome() == UpdateOutcome.STOPPED || file.reason().isNamedInReport())
        .sorted(Comparator.comparing(UpdatedFile::outcome))
        .forEach(file -> {
          VerificationFinding finding = file.finding().orElseThrow();
          if (seenFiles.add(List.of(finding.path(), finding.fingerprint()))) {
            boolean isInWheel =
                file.archive().equals(update.fileName())
                    && (finding.path().equals(file.path()) || finding.newBehavior().isPresent());
            (isInWheel ? inWheel : inSdist)
                .add(file.outcome() == UpdateOutcome.STOPPED ? finding : finding.asMinor());
          }
        });
    return Stream.concat(
            attachExcerpts(inWheel, () -> tracer),
            attachExcerpts(inSdist, () -> tracer.source.sdist().orElseThrow()))
        .toList();
  }

  /// Adds source excerpts to the findings. The findings of the `Tripwire` scan already quote their
  /// lines.
  private static Stream<VerificationFinding> attachExcerpts(
      List<VerificationFinding> findings, Supplier<FileTracer> archive) {
    List<VerificationFinding> others =
        findings.stream().filter(finding -> finding.newBehavior().isEmpty()).toList();
    return Stream.concat(
        findings.stream().filter(finding -> finding.newBehavior().isPresent()),
        others.isEmpty()
            ? Stream.empty()
            : SuspiciousFileExcerptLoader.attachExcerptsFromArchive(
                others, archive.get().archive.files())
                .stream());
  }

  /// Returns a finding if the update has neither a commit nor an sdist, but the previous release
  /// had an sdist. Otherwise an uploader could avoid every comparison by omitting the sdist.
  private Optional<VerificationFinding> findLostSdist() {
    return previous
        .version()
        .filter(_ ->
            !tracer.source.hasCommit()
                && !update.ignoresSdist()
                && update.source().isWheel()
                && previous.findSource().filter(DistributionFile::isWheel).isEmpty())
        .map(version ->
            RiskyPackageUpdateDetector.describeLostSdist(version).toFinding(update.release()));
  }

  /// Returns a finding for each locked archive that asaman has not read. Returns none if the
  /// release has machine code, which leaves it unchecked anyway.
  private Stream<VerificationFinding> findUnreadFiles() {
    boolean hasMachineCode = files.stream().anyMatch(file -> file.reason().isMachineCode());
    return files.stream()
        .filter(file -> !hasMachineCode && file.path().isEmpty())
        .map(file ->
            new RiskyWheelCapabilities.Ability(
                ReasonCode.UNREAD_FILE.with(file.archive()),
                file.reason() == UpdateReason.MISSING_FILE
                    ? "has a locked hash for which the index has no file: " + file.archive()
                    : "has a locked wheel that could not be read: " + file.archive()))
        .map(ability -> ability.toFinding(update.release()));
  }

  /// Returns a finding if the previous release had an attestation and the update has none. Returns
  /// empty if every file has passed, because the content is then verified without it.
  Optional<VerificationFinding> findLostAttestation() {
    return files.stream().allMatch(file -> file.outcome() == UpdateOutcome.PASSED)
        ? Optional.empty()
        : previous.findLostAttestation();
  }

  private boolean hasUncheckedFile() {
    return files.stream().anyMatch(file -> file.outcome() == UpdateOutcome.UNCHECKED);
  }
}
