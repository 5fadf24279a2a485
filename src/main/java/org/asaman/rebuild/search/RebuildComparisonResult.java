package org.asaman.rebuild.search;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FindingCategory;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.RebuildSimilarityLevel;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;

/// The result of comparing one rebuilt wheel with the published wheel.
///
/// @param differsRegardlessOfDependencies true if the wheels would differ with any version of the
///   build dependencies, for example because the publisher added a file
record RebuildComparisonResult(
    RebuildSimilarityLevel similarity,
    List<VerificationFinding> findings,
    List<VerificationResultCause> causes,
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel,
    boolean hasSameFileName,
    boolean rebuiltHasMachineCode,
    boolean differsRegardlessOfDependencies) {
  static final Comparator<RebuildComparisonResult> CLOSEST_FIRST =
      Comparator.comparing(RebuildComparisonResult::similarity)
          .thenComparing(comparison -> !comparison.hasSameFileName())
          .thenComparingInt(comparison -> comparison.findings().size())
          .thenComparingInt(RebuildComparisonResult::countDiffLines);

  WheelMatchLevel matchLevel() {
    return WheelMatchLevel.ofRebuild(similarity, findings);
  }

  /// Returns the findings used to decide which rebuild is closest to the published wheel. Omits
  /// findings about the archive's structure, such as empty directories.
  static List<VerificationFinding> selectFindingsForRanking(List<VerificationFinding> findings) {
    // Skip permissions and directories, which a general finding about the ZIP archive already
    // covers.
    return findings.stream()
        .filter(finding -> !finding.type().isAboutArchiveStructure())
        .map(VerificationFinding::normalizeForRanking)
        .toList();
  }

  /// Returns the total size of the diffs in lines, to break ties between equally close rebuilds.
  private int countDiffLines() {
    return findings.stream()
        .flatMap(finding -> finding.differences().stream())
        .mapToInt(difference -> 1 + difference.lines().size())
        .sum();
  }

  /// Returns true if machine code is the only significant difference between the wheels. Ignores
  /// the usual changes made by `auditwheel repair`.
  boolean differsOnlyInMachineCode() {
    return findings.stream()
            .map(VerificationFinding::category)
            .anyMatch(Set.of(FindingCategory.MACHINE_CODE, FindingCategory.COMPILED)::contains)
        && selectFindingsForRanking(findings).stream()
            .allMatch(finding ->
                switch (finding.category()) {
                  case MACHINE_CODE, COMPILED, GRAFTED, INERT, RECORD, ARCHIVE -> true;
                  case METADATA -> finding.path().matches(".*/(WHEEL|sboms/.*)");
                  default -> false;
                });
  }

  /// Returns true if the only difference is that the published wheel has extra source or data
  /// files.
  boolean differsOnlyByExtraFiles() {
    // Native libraries and version files do not count, because other build settings might produce
    // them.
    return selectFindingsForRanking(findings).stream()
        .allMatch(finding ->
            switch (finding.category()) {
              case RECORD, ARCHIVE -> true;
              case NOT_IN_SDIST, INERT, METADATA ->
                  finding.isFileOutsideDistInfo()
                      && !finding.existsInReference()
                      && !MachineCode.hasLibraryName(finding.path())
                      && !RebuildMismatchCauseFinder.isVersionFile(finding.path());
              default -> false;
            });
  }

  /// Returns true if the wheels' contents differ only in the order or formatting of `Requires-Dist`
  /// entries.
  boolean onlyListsRequirementsDifferently() {
    return selectFindingsForRanking(findings).stream()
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

  /// Returns true if every mismatch is in a file that does not come from the sdist, so that another
  /// rebuild would have the same mismatches.
  boolean isRetryPointless(Set<String> pathsNotFromSdist) {
    return hasSameFileName
        && differsRegardlessOfDependencies
        && findings.stream()
            .filter(finding -> finding.isMismatch())
            .map(VerificationFinding::path)
            .allMatch(path -> pathsNotFromSdist.contains(path) && !dependsOnBuildEnvironment(path));
  }

  private static boolean dependsOnBuildEnvironment(String path) {
    return WheelPath.isInDistInfo(path)
        || MachineCode.hasLibraryName(path)
        || RebuildMismatchCauseFinder.isVersionFile(path)
        || WheelPath.mayBeScript(path)
        || path.matches(".*(-nspkg\\.pth|\\.pyc)");
  }

  /// Returns a copy of this result in which "built with another compiler" no longer excuses
  /// differences in machine code.
  RebuildComparisonResult withStrictMachineCodeCheck() {
    // The excuse is invalid if, for example, the project pins its compiler, or its source declares
    // no machine code.
    return withSortedFindings(
        findings.stream()
            .map(finding ->
                finding.type() == FindingType.OTHER_COMPILER
                    ? finding
                        .withType(FindingType.UNEXPECTED_MACHINE_CODE)
                        .withMessageDetail(Optional.empty())
                    : finding));
  }

  RebuildComparisonResult withCause(VerificationResultCause cause) {
    return withFindings(findings, List.of(cause));
  }

  RebuildComparisonResult withSortedFindings(Stream<VerificationFinding> newFindings) {
    return withFindings(newFindings.sorted(VerificationFinding.WORST_FIRST).toList(), List.of());
  }

  RebuildComparisonResult withFindings(
      List<VerificationFinding> newFindings, List<VerificationResultCause> additionalCauses) {
    return new RebuildComparisonResult(
        similarity,
        newFindings,
        Stream.concat(causes.stream(), additionalCauses.stream()).toList(),
        rebuiltWheel,
        hasSameFileName,
        rebuiltHasMachineCode,
        differsRegardlessOfDependencies);
  }

  RebuildComparisonResult withMinorFindings(List<VerificationFinding> minorFindings) {
    return minorFindings.isEmpty()
        ? this
        : withSortedFindings(Stream.concat(findings.stream(), minorFindings.stream()));
  }
}
