package org.asaman.rebuild.search;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FindingCategory;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.RebuildSimilarityLevel;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;

/// Determines the likely reasons why a rebuilt wheel differs from the published wheel.
record RebuildMismatchCauseFinder(
    WheelArchiveProperties publishedProperties,
    WheelArchiveProperties rebuiltProperties,
    PublishedAndRebuiltWheels wheels) {
  private static final Pattern VERSION_FILE_PATTERN =
      Pattern.compile(
          "(^|/)_*(version|git_|scm_|build_info|release)[^/]*\\.(py|pyi|txt|json)$",
          Pattern.CASE_INSENSITIVE);

  /// Returns the likely causes of the differences between the published and rebuilt wheels, most
  /// significant first.
  List<VerificationResultCause> findCauses(
      RebuildSimilarityLevel similarity,
      List<VerificationFinding> findings,
      String publishedName,
      String rebuiltName) {
    if (similarity == RebuildSimilarityLevel.IDENTICAL) {
      return List.of();
    }
    if (similarity == RebuildSimilarityLevel.IDENTICAL_WITH_CLOCK) {
      return List.of(VerificationResultCause.CLOCK);
    }
    Set<VerificationResultCause> causes = EnumSet.noneOf(VerificationResultCause.class);
    if (differsOnlyInLineEndings(findings)) {
      causes.add(VerificationResultCause.LINE_ENDINGS);
    } else {
      if (rebuiltProperties.hasMachineCode() != publishedProperties.hasMachineCode()) {
        causes.add(VerificationResultCause.EXTENSION_MODULES);
      }
      findings.forEach(finding -> addContentCause(finding, causes));
    }
    findings.stream()
        .filter(finding -> finding.category() == FindingCategory.ARCHIVE)
        .flatMap(finding -> finding.differences().stream())
        .forEach(difference -> addArchiveCause(difference.place(), causes));
    if (hasAuditwheelPlatformTag(publishedName) && !hasAuditwheelPlatformTag(rebuiltName)) {
      causes.removeAll(Set.of(VerificationResultCause.ORDER, VerificationResultCause.ARCHIVE));
      causes.add(VerificationResultCause.REPAIRED);
    }
    if (!publishedName.equals(rebuiltName) && similarity == RebuildSimilarityLevel.SAME_CONTENT) {
      causes.add(VerificationResultCause.EDITED);
    }
    if (causes.isEmpty()) {
      causes.add(VerificationResultCause.UNEXPLAINED);
    }
    return List.copyOf(causes);
  }

  private boolean differsOnlyInLineEndings(List<VerificationFinding> findings) {
    List<String> differingPaths =
        findings.stream()
            .filter(finding -> finding.category().compareTo(FindingCategory.RECORD) < 0)
            .map(VerificationFinding::path)
            .toList();
    return !differingPaths.isEmpty() && differingPaths.stream().allMatch(wheels::hasSameLines);
  }

  private void addContentCause(VerificationFinding finding, Set<VerificationResultCause> causes) {
    String member = finding.path();
    if (finding.type() == FindingType.UNUSED_FILE) {
      causes.add(VerificationResultCause.CHECKOUT);
      return;
    }
    if (finding.type() == FindingType.LINE_ENDS || finding.type() == FindingType.TEMPLATE) {
      causes.add(
          finding.type() == FindingType.LINE_ENDS
              ? VerificationResultCause.LINE_ENDINGS
              : isVersionFile(member)
                  ? VerificationResultCause.VERSION_FILE
                  : VerificationResultCause.GENERATED);
      return;
    }
    switch (finding.category()) {
      case COMPRESSED -> causes.add(VerificationResultCause.COMPRESSED);
      case NOT_IN_SDIST, LESS, MORE_FILES -> causes.add(classifyAddedOrMissingFile(member));
      case OTHER_CODE ->
          causes.add(
              isVersionFile(member)
                  ? VerificationResultCause.VERSION_FILE
                  : wheels.sdist.containsHash(rebuiltProperties.sha256(member))
                      ? VerificationResultCause.CHECKOUT
                      : VerificationResultCause.GENERATED);
      case MACHINE_CODE, COMPILED, EQUIVALENT -> causes.add(VerificationResultCause.COMPILER);
      case GRAFTED -> causes.add(VerificationResultCause.GRAFTED);
      case ENTRY_POINTS, REQUIREMENTS, INERT -> causes.add(VerificationResultCause.CHECKOUT);
      case METADATA ->
          causes.add(
              member.contains("/sboms/")
                  ? VerificationResultCause.SBOM
                  : member.endsWith("/WHEEL") && differsOnlyInTags(finding)
                      ? VerificationResultCause.REPAIRED
                      : VerificationResultCause.TOOLS);
      case RECORD, ARCHIVE -> {}
    }
  }

  private VerificationResultCause classifyAddedOrMissingFile(String member) {
    return isVersionFile(member)
        ? VerificationResultCause.VERSION_FILE
        : MachineCode.hasLibraryName(member)
            ? VerificationResultCause.EXTENSION_MODULES
            : VerificationResultCause.CHECKOUT;
  }

  static boolean isVersionFile(String member) {
    return VERSION_FILE_PATTERN.matcher(member).find();
  }

  private static boolean differsOnlyInTags(VerificationFinding finding) {
    return finding.differences().stream()
        .map(ArchiveDifference::place)
        .allMatch("field Tag"::equals);
  }

  private static boolean hasAuditwheelPlatformTag(String wheelFileName) {
    return wheelFileName.matches(".*-[^-]*(many|musl)linux[^-]*\\.whl");
  }

  private static void addArchiveCause(String location, Set<VerificationResultCause> causes) {
    switch (location) {
      case "times" -> causes.add(VerificationResultCause.CLOCK);
      case "modes" -> causes.add(VerificationResultCause.MODES);
      case "order" -> causes.add(VerificationResultCause.ORDER);
      case "compression" -> causes.add(VerificationResultCause.COMPRESSION);
      case "folders", "flags", "encoding" -> causes.add(VerificationResultCause.ARCHIVE);
      default -> {}
    }
  }
}
