package org.asaman.proof.check.rebuild;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.ByteForByteMatchStatus;
import org.asaman.proof.model.FindingCategory;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;

/// How near one wheel that was made comes to the hosted one.
///
/// @param hasSameName whether it has the hosted one's name
/// @param differsWithAnyTools whether the published wheel adds a file or changes one that the build
///   only copies
record RebuildComparisonResult(
    RebuildSimilarityLevel similarity,
    ByteForByteMatchStatus byteMatchStatus,
    List<VerificationFinding> findings,
    List<MismatchOrFailureCause> causes,
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel,
    boolean hasSameName,
    boolean rebuiltHasMachineCode,
    boolean differsWithAnyTools) {
  static final Comparator<RebuildComparisonResult> CLOSEST_FIRST =
      Comparator.comparing(RebuildComparisonResult::similarity)
          .thenComparing(comparison -> !comparison.hasSameName())
          .thenComparingInt(comparison -> comparison.findings().size())
          .thenComparingInt(RebuildComparisonResult::countDiffLines);

  WheelMatchLevel matchLevel() {
    return WheelMatchLevel.ofRebuild(byteMatchStatus, findings);
  }

  /// The findings as the search for a recipe weighs them. Modes and folders show among the
  /// differences of the archive.
  static List<VerificationFinding> findingsForRanking(List<VerificationFinding> findings) {
    return findings.stream()
        .filter(finding -> !finding.type().isAboutArchiveStructure())
        .map(VerificationFinding::treatNoteAsHarmless)
        .toList();
  }

  /// How many lines differ, for what is alike in all else.
  private int countDiffLines() {
    return findings.stream()
        .flatMap(finding -> finding.differences().stream())
        .mapToInt(difference -> 1 + difference.lines().size())
        .sum();
  }

  /// Whether machine code differs, which no recipe can mend, and beside it nothing of the source or
  /// the metadata but what repairing changes.
  boolean differsOnlyInMachineCode() {
    return findings.stream()
            .map(VerificationFinding::category)
            .anyMatch(Set.of(FindingCategory.MACHINE_CODE, FindingCategory.COMPILED)::contains)
        && findingsForRanking(findings).stream()
            .allMatch(finding ->
                switch (finding.category()) {
                  case MACHINE_CODE, COMPILED, GRAFTED, INERT, RECORD, ARCHIVE -> true;
                  case METADATA -> finding.path().matches(".*/(WHEEL|sboms/.*)");
                  default -> false;
                });
  }

  /// Whether the hosted wheel only has more files, of which the source has none and which no tool
  /// generates.
  boolean differsOnlyByExtraFiles() {
    return findingsForRanking(findings).stream()
        .allMatch(finding ->
            switch (finding.category()) {
              case RECORD, ARCHIVE -> true;
              case NOT_IN_SDIST, INERT, METADATA ->
                  finding.isFileOutsideDistInfo()
                      && !finding.existsInReference()
                      && !WheelArchiveProperties.hasLibraryName(finding.path())
                      && !RebuildMismatchCauseFinder.isVersionFile(finding.path());
              default -> false;
            });
  }

  /// Whether the files differ only in the order or spelling of the same requirements.
  boolean onlyListsRequirementsDifferently() {
    return findingsForRanking(findings).stream()
        .allMatch(finding ->
            switch (finding.type()) {
              case RECORD, ARCHIVE -> true;
              case METADATA ->
                  finding.differences().stream()
                      .map(ArchiveDifference::place)
                      .toList()
                      .equals(List.of("field Requires-Dist"));
              default -> false;
            });
  }

  /// Whether another recipe cannot help: the wheels differ only in files that the source
  /// distribution does not explain, and that no other tool or Python would write.
  boolean confirmsUnexplainedFiles(Set<String> unexplainedPaths) {
    return hasSameName
        && differsWithAnyTools
        && findings.stream()
            .filter(finding -> finding.isMismatch())
            .map(VerificationFinding::path)
            .allMatch(path -> unexplainedPaths.contains(path) && !dependsOnTools(path));
  }

  private static boolean dependsOnTools(String path) {
    return VerificationFinding.isDistInfoPath(path)
        || WheelArchiveProperties.hasLibraryName(path)
        || RebuildMismatchCauseFinder.isVersionFile(path)
        || path.matches(".*(-nspkg\\.pth|\\.pyc|\\.data/scripts/.*)");
  }

  /// For a hermetic release, or a source that asks for no machine code: what only looks like a
  /// rebuild must not pass.
  RebuildComparisonResult rejectUnverifiedMachineCode() {
    return withFindings(
        findings.stream()
            .map(finding ->
                finding.type() == FindingType.OTHER_COMPILER
                    ? finding
                        .withType(FindingType.UNEXPECTED_MACHINE_CODE)
                        .withHeadlineDetail(Optional.empty())
                    : finding)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList(),
        List.of());
  }

  RebuildComparisonResult withFindings(
      List<VerificationFinding> newFindings, List<MismatchOrFailureCause> additionalCauses) {
    return new RebuildComparisonResult(
        similarity,
        byteMatchStatus,
        newFindings,
        Stream.concat(causes.stream(), additionalCauses.stream()).toList(),
        rebuiltWheel,
        hasSameName,
        rebuiltHasMachineCode,
        differsWithAnyTools);
  }

  RebuildComparisonResult withNotes(List<VerificationFinding> notes) {
    return notes.isEmpty()
        ? this
        : withFindings(
            Stream.concat(findings.stream(), notes.stream())
                .sorted(VerificationFinding.WORST_FIRST)
                .toList(),
            List.of());
  }
}
