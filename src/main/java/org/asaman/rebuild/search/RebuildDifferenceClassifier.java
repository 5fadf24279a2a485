package org.asaman.rebuild.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.check.compare.equivalence.WheelEquivalenceCheck.InstallMismatch;
import org.asaman.check.compare.equivalence.WheelEquivalenceCheck.MismatchKind;
import org.asaman.check.rules.ArchiveStructureFindingFactory;
import org.asaman.check.rules.HarmlessDifferenceRuleRegistry;
import org.asaman.check.rules.SuspiciousFileExcerptLoader;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelMember;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;

/// Converts the differences between a published wheel and its rebuild into findings for the
/// verification report.
///
/// @param sourceRoots the sdist directories from which the build copies files, such as `src/`
record RebuildDifferenceClassifier(
    PublishedAndRebuiltWheels wheels,
    WheelArchiveProperties publishedProperties,
    Set<String> sourceRoots,
    Set<InstallMismatch> mismatches) {
  /// Returns a finding for every difference between the published and rebuilt wheels, most severe
  /// first.
  static List<VerificationFinding> createFindings(
      PublishedAndRebuiltWheels wheels,
      WheelArchiveProperties publishedProperties,
      WheelArchiveProperties rebuiltProperties,
      List<ArchiveDifference> archiveDifferences) {
    Map<String, List<ArchiveDifference>> differencesByMember = new LinkedHashMap<>();
    Set<InstallMismatch> mismatches = wheels.findMismatches();
    mismatches.stream()
        .filter(mismatch ->
            mismatch.kind() == MismatchKind.CONTENT || mismatch.kind() == MismatchKind.LINK)
        .forEach(mismatch -> differencesByMember.put(mismatch.path(), new ArrayList<>()));
    Map<String, String> pathsByEscapedName = new HashMap<>();
    Set<String> allPaths = new TreeSet<>(publishedProperties.files().keySet());
    allPaths.addAll(rebuiltProperties.files().keySet());
    // Compare the hashes of all files, because `archiveDifferences` may be truncated.
    for (String path : allPaths) {
      pathsByEscapedName.put(DisplayTextSanitizer.escape(path), path);
      if (!publishedProperties.sha256(path).equals(rebuiltProperties.sha256(path))) {
        differencesByMember.put(path, new ArrayList<>());
      }
    }
    for (ArchiveDifference difference : archiveDifferences) {
      String reportedName = difference.member();
      String outerMember = reportedName.replaceFirst("!/.*", "");
      String path =
          pathsByEscapedName.getOrDefault(
              reportedName, pathsByEscapedName.getOrDefault(outerMember, outerMember));
      differencesByMember.computeIfAbsent(path, _ -> new ArrayList<>()).add(difference);
    }
    Set<String> sourceRoots = new HashSet<>();
    for (WheelMember file : rebuiltProperties.files().values()) {
      sourceRoots.addAll(wheels.sdist.findSourceRoots(file.digest().hash(), file.path()));
    }
    RebuildDifferenceClassifier classifier =
        new RebuildDifferenceClassifier(wheels, publishedProperties, sourceRoots, mismatches);
    List<VerificationFinding> findings = new ArrayList<>();
    differencesByMember.forEach(
        (path, differences) -> findings.add(classifier.createFinding(path, differences)));
    findings.addAll(classifier.createModeAndDirectoryFindings(findings));
    findings.addAll(ArchiveStructureFindingFactory.findInstallPathCollisions(wheels.published));
    findings.sort(VerificationFinding.WORST_FIRST.thenComparing(VerificationFinding::path));
    return SuspiciousFileExcerptLoader.attachExcerptsFromArchive(findings, wheels.published);
  }

  /// Creates findings for executable bits and empty directories that differ between the published
  /// and rebuilt wheels.
  private List<VerificationFinding> createModeAndDirectoryFindings(
      List<VerificationFinding> alreadyReportedFindings) {
    // If a native library is already reported, skip the side effects of auditwheel: the library's
    // changed permissions and an empty `.libs` directory.
    Set<String> nativeLibraries =
        alreadyReportedFindings.stream()
            .filter(VerificationFinding::isUnprovenMachineCode)
            .map(VerificationFinding::path)
            .filter(MachineCode::hasLibraryName)
            .collect(Collectors.toSet());
    Set<String> emptyDirectories = wheels.published.emptyDirectories();
    List<VerificationFinding> findings = new ArrayList<>();
    for (InstallMismatch mismatch : mismatches) {
      String path = mismatch.path();
      if (mismatch.kind() == MismatchKind.EXECUTABLE_BIT && !nativeLibraries.contains(path)) {
        findings.add(
            ArchiveStructureFindingFactory.createExecutableBitFinding(
                path, !wheels.rebuilt.isExecutable(path)));
      } else if (mismatch.kind() == MismatchKind.EMPTY_FOLDER
          && (nativeLibraries.isEmpty() || !wheels.isBundledLibraryDirectory(path))) {
        findings.add(
            ArchiveStructureFindingFactory.createEmptyDirectoryFinding(
                path, emptyDirectories.contains(path), wheels::rebuiltHasDirectory));
      }
    }
    return findings.stream().map(wheels::addFingerprint).toList();
  }

  private VerificationFinding createFinding(String path, List<ArchiveDifference> differences) {
    boolean isInPublished = wheels.published.hasFile(path);
    boolean isInRebuilt = wheels.rebuilt.hasFile(path);
    if (!mismatches.contains(new InstallMismatch(path, MismatchKind.CONTENT))
        && !mismatches.contains(new InstallMismatch(path, MismatchKind.LINK))) {
      return new VerificationFinding(
          classifyCosmeticDifference(path), path, isInPublished, isInRebuilt, differences);
    }
    Optional<HarmlessDifferenceRuleRegistry.RuleMatch> explanation =
        wheels.differsInType(path) ? Optional.empty() : wheels.findHarmlessExplanation(path);
    FindingType findingType =
        explanation
            .map(HarmlessDifferenceRuleRegistry.RuleMatch::findingType)
            .orElseGet(() -> classifyUnexplainedDifference(path, differences));
    LinesOnlyInPublishedFileFinder addedLineFinder =
        new LinesOnlyInPublishedFileFinder(wheels, path);
    Optional<VerificationFindingDetail> headlineDetail =
        switch (findingType) {
          case ADDED_FILE ->
              FileKind.runsAtPythonStartup(path)
                  ? addedLineFinder
                      .findFirstAddedLine()
                      .map(VerificationFindingDetail.AddedLine::new)
                  : Optional.empty();
          case CHANGED_FILE ->
              addedLineFinder
                  .findFirstAddedLine()
                  .or(() -> VerificationFinding.findFirstAddedLine(differences))
                  .map(VerificationFindingDetail.AddedLine::new);
          case MACHINE_CODE ->
              wheels.findSuspiciousSymbolsAndStrings(path).stream()
                  .findFirst()
                  .map(VerificationFindingDetail.NewCapability::new);
          default ->
              explanation.map(harmlessReason ->
                  new VerificationFindingDetail.HarmlessDifferenceRuleName(
                      harmlessReason.ruleName()));
        };
    VerificationFinding finding =
        new VerificationFinding(findingType, path, isInPublished, isInRebuilt, differences)
            .withMessageDetail(headlineDetail);
    return findingType == FindingType.OTHER_COMPILER
        ? finding
        : wheels.addFingerprint(
            explanation.isPresent() || wheels.isNeverLoaded(path) ? finding.asMinor() : finding);
  }

  /// Classifies a cosmetic difference between the published and rebuilt wheels, such as reordered
  /// fields in `METADATA`.
  private FindingType classifyCosmeticDifference(String path) {
    return switch (wheels.pathInDistInfo(path)) {
      case "" -> FindingType.ARCHIVE;
      case "METADATA" -> FindingType.METADATA;
      case "entry_points.txt" -> FindingType.ENTRY_POINTS_FORMAT;
      case "WHEEL" -> FindingType.WHEEL_TAGS;
      case "RECORD" -> FindingType.RECORD;
      case String name -> name.startsWith("sboms/") ? FindingType.SBOM : FindingType.BUILD_NOTE;
    };
  }

  private FindingType classifyUnexplainedDifference(
      String path, List<ArchiveDifference> differences) {
    if (wheels.differsInType(path)) {
      return FindingType.FILE_TYPE;
    }
    return switch (wheels.pathInDistInfo(path)) {
      case "METADATA" -> FindingType.REQUIREMENTS;
      case "entry_points.txt" -> FindingType.ENTRY_POINTS;
      case "RECORD" -> FindingType.FOREIGN_RECORD;
      default -> classifyFileDifference(path, differences);
    };
  }

  private FindingType classifyFileDifference(String path, List<ArchiveDifference> differences) {
    if (!wheels.published.hasFile(path)) {
      return FindingType.MISSING_CONTENT;
    }

    if (isInSdist(path) && !FileKind.runsAtPythonStartup(path)) {
      return FindingType.SOURCE_FILE;
    }
    if (!wheels.rebuilt.hasFile(path)) {
      return BundledLibrary.fromPath(path).isPresent()
          ? FindingType.BUNDLED_LIBRARY
          : FindingType.ADDED_FILE;
    }
    WheelMember member = publishedProperties.files().get(path);
    if ((member != null && member.isElfOrLibrary())
        || differences.stream()
            .anyMatch(difference -> difference.kind() == ArchiveDifference.Kind.ELF)) {
      return FindingType.MACHINE_CODE;
    }
    boolean hasOnlyRemovedLines =
        VerificationFinding.findFirstAddedLine(differences).isEmpty()
            && !VerificationFinding.toDiffLines(differences).isEmpty()
            && new LinesOnlyInPublishedFileFinder(wheels, path).hasNoAddedLines();
    return hasOnlyRemovedLines ? FindingType.MISSING_CONTENT : FindingType.CHANGED_FILE;
  }

  /// Returns true if the sdist has an identical file at the matching source path, such as
  /// `src/a/b.py` for the wheel's `a/b.py`.
  private boolean isInSdist(String path) {
    // The same content at another path does not count, because it could be test data that was never
    // meant to be installed.
    return wheels.sdist.findSourceRoots(publishedProperties.sha256(path), path).stream()
        .anyMatch(sourceRoots::contains);
  }
}
