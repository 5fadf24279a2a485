package org.asaman.proof.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.model.ArchiveDifference.Kind;

/// One thing that a check found in a file of a wheel. [ResultAndFindingFormatter] words it.
///
/// @param category that of the rule, or what a stored report says
/// @param path the path of the file; empty for the archive itself
/// @param existsInPublished whether the published archive has the file
/// @param existsInReference whether the trusted side has it: the rebuilt wheel, the sdist or the
///   commit
/// @param differences between the published file (left) and the expected one (right)
/// @param machineCodeReport what `--machine-code` found
/// @param fingerprint empty for a harmless difference, and in what earlier versions stored
public record VerificationFinding(
    FindingType type,
    FindingCategory category,
    String path,
    Optional<FindingHeadlineDetail> headlineDetail,
    boolean existsInPublished,
    boolean existsInReference,
    List<ArchiveDifference> differences,
    Optional<FileTextExcerpt> excerpt,
    Optional<MachineCodeEquivalenceReport> machineCodeReport,
    Optional<FindingFingerprint> fingerprint) {
  /// What makes a wheel differ comes first, by what it can do. A changed line is easier to miss
  /// than an added file, so it comes before.
  public static final Comparator<VerificationFinding> WORST_FIRST =
      Comparator.comparing((VerificationFinding finding) -> finding.category().matchLevel())
          .reversed()
          .thenComparing(VerificationFinding::isAddedEmptyFile)
          .thenComparing(VerificationFinding::executionRisk)
          .thenComparing(finding -> !finding.isModifiedFile())
          .thenComparing(finding -> finding.type() != FindingType.UNEXPECTED_MACHINE_CODE)
          .thenComparing(VerificationFinding::category);

  private static final String EMPTY_FILE_SHA256 = Digest.ofUtf8("").hash();

  public VerificationFinding(
      FindingType type,
      String path,
      boolean existsInPublished,
      boolean existsInReference,
      List<ArchiveDifference> differences) {
    this(
        type,
        type.category(),
        path,
        Optional.empty(),
        existsInPublished,
        existsInReference,
        differences,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /// A finding in a published file that was compared with no other.
  public static VerificationFinding of(FindingType type, String path) {
    return new VerificationFinding(type, path, true, false, List.of());
  }

  /// The same as a note, which fails only a strict check.
  public VerificationFinding asNote() {
    return withTypeAndCategory(type, FindingCategory.INERT);
  }

  public boolean isNote() {
    return category == FindingCategory.INERT;
  }

  /// Whether it makes a wheel differ.
  public boolean isMismatch() {
    return category.matchLevel() == WheelMatchLevel.DIFFERS;
  }

  /// A note as the difference that it is, whichever rule explains it.
  public VerificationFinding escalateNote() {
    if (!isNote()) {
      return this;
    }
    FindingCategory fallbackCategory =
        !existsInPublished
            ? FindingCategory.LESS
            : existsInReference ? FindingCategory.OTHER_CODE : FindingCategory.NOT_IN_SDIST;
    return withTypeAndCategory(
        type,
        type.category().matchLevel() == WheelMatchLevel.DIFFERS
            ? type.category()
            : fallbackCategory);
  }

  /// A note as if the rule that explains it were the last word. That guides the search for a
  /// recipe, and decides no result.
  public VerificationFinding treatNoteAsHarmless() {
    return isNote() && type.category().matchLevel() != WheelMatchLevel.DIFFERS
        ? withTypeAndCategory(type, type.category())
        : this;
  }

  /// The same under another rule. A note stays one.
  public VerificationFinding withType(FindingType newType) {
    return withTypeAndCategory(newType, isNote() ? category : newType.category());
  }

  private VerificationFinding withTypeAndCategory(
      FindingType newType, FindingCategory newCategory) {
    return new VerificationFinding(
        newType,
        newCategory,
        path,
        headlineDetail,
        existsInPublished,
        existsInReference,
        differences,
        excerpt,
        machineCodeReport,
        fingerprint);
  }

  VerificationFinding withoutMachineCodeProof() {
    return type == FindingType.EQUIVALENT_CODE
        ? new VerificationFinding(FindingType.OTHER_COMPILER, path, true, true, differences)
        : this;
  }

  public VerificationFinding withHeadlineDetail(FindingHeadlineDetail detail) {
    return withHeadlineDetail(Optional.of(detail));
  }

  public VerificationFinding withHeadlineDetail(Optional<FindingHeadlineDetail> detail) {
    return new VerificationFinding(
        type,
        category,
        path,
        detail,
        existsInPublished,
        existsInReference,
        differences,
        excerpt,
        machineCodeReport,
        fingerprint);
  }

  public VerificationFinding withFingerprint(FindingFingerprint newFingerprint) {
    return withFingerprint(Optional.of(newFingerprint));
  }

  public VerificationFinding withFingerprint(Optional<FindingFingerprint> newFingerprint) {
    return new VerificationFinding(
        type,
        category,
        path,
        headlineDetail,
        existsInPublished,
        existsInReference,
        differences,
        excerpt,
        machineCodeReport,
        newFingerprint);
  }

  public VerificationFinding withExcerpt(Optional<FileTextExcerpt> newExcerpt) {
    return new VerificationFinding(
        type,
        category,
        path,
        headlineDetail,
        existsInPublished,
        existsInReference,
        differences,
        newExcerpt,
        machineCodeReport,
        fingerprint);
  }

  /// The same file with only these lines to show.
  public VerificationFinding withOnlyDifferences(List<ArchiveDifference> newDifferences) {
    return new VerificationFinding(
        type,
        category,
        path,
        headlineDetail,
        existsInPublished,
        existsInReference,
        newDifferences,
        Optional.empty(),
        machineCodeReport,
        fingerprint);
  }

  /// Adds what the comparison of functions found.
  public VerificationFinding withMachineCodeReport(
      MachineCodeEquivalenceReport report, List<ArchiveDifference> disassemblyDiffs) {
    List<ArchiveDifference> allDifferences =
        Stream.concat(disassemblyDiffs.stream(), differences.stream()).toList();
    Optional<MachineCodeEquivalenceReport> newReport = Optional.of(report);
    return new VerificationFinding(
        type,
        category,
        path,
        headlineDetail,
        existsInPublished,
        existsInReference,
        allDifferences,
        excerpt,
        newReport,
        fingerprint);
  }

  /// Whether both wheels have the file, with machine code that is not proven equivalent.
  public boolean isUnprovenMachineCode() {
    return type == FindingType.MACHINE_CODE || type == FindingType.OTHER_COMPILER;
  }

  /// Whether it is a library that auditwheel added, and makes the wheel differ.
  public boolean isBundledLibrary() {
    return category == FindingCategory.GRAFTED;
  }

  /// Whether all machine code is proven, and nothing makes the wheel differ but bundled libraries.
  public static boolean isProvenExceptBundledLibraries(List<VerificationFinding> findings) {
    return findings.stream().anyMatch(finding -> finding.category == FindingCategory.EQUIVALENT)
        && findings.stream()
            .allMatch(finding ->
                finding.isBundledLibrary()
                    || finding.category.matchLevel().compareTo(WheelMatchLevel.EQUIVALENT) <= 0);
  }

  public List<ArchiveDifference> disassemblyDiffs() {
    return differences.stream()
        .filter(MachineCodeEquivalenceReport::isFunctionDisassembly)
        .toList();
  }

  /// What the difference can do. Missing files and harmless differences run nothing.
  public FileExecutionRisk executionRisk() {
    if (!existsInPublished || category.matchLevel() == WheelMatchLevel.REPACKED) {
      return FileExecutionRisk.DATA;
    }
    if ((category == FindingCategory.REQUIREMENTS || category == FindingCategory.ENTRY_POINTS)
        && path.matches("PKG-INFO|.*-info/[^/]+")) {
      return FileExecutionRisk.STARTUP;
    }
    FileExecutionRisk riskFromPath = FileExecutionRisk.of(path);
    return riskFromPath == FileExecutionRisk.DATA
            && (category == FindingCategory.REQUIREMENTS
                || category == FindingCategory.MACHINE_CODE
                || type == FindingType.UNEXPECTED_MACHINE_CODE)
        ? FileExecutionRisk.CODE
        : riskFromPath;
  }

  private boolean isAddedEmptyFile() {
    return !existsInReference
        && fingerprint
            .filter(fileFingerprint -> fileFingerprint.sha256().equals(EMPTY_FILE_SHA256))
            .isPresent();
  }

  /// Whether both sides have the file, with other content.
  public boolean isModifiedFile() {
    return type == FindingType.CHANGED_FILE
        || type == FindingType.CHANGED_SINCE_COMMIT
        || type == FindingType.CHANGED_SINCE_ACCEPTED
        || type == FindingType.INSTALLED_CHANGED
        || (type == FindingType.NOT_BUILT_FROM_COMMIT && existsInPublished && existsInReference);
  }

  /// Whether something that is installed differs, beside what `.dist-info` tells.
  public boolean isFileOutsideDistInfo() {
    return !path.isEmpty() && !isDistInfoPath(path);
  }

  /// Whether a file describes the package, and is none of its own.
  public static boolean isDistInfoPath(String path) {
    return path.matches("[^/]+\\.dist-info/.*");
  }

  /// What only one side has, a line each: `-` before what the published wheel has, `+` before what
  /// the expected one has.
  public static List<String> toDiffLines(List<ArchiveDifference> differences) {
    return differences.stream().flatMap(VerificationFinding::toDiffLines).toList();
  }

  /// The first line that only the published wheel has.
  public static Optional<String> findFirstAddedLine(List<ArchiveDifference> differences) {
    return toDiffLines(differences).stream()
        .filter(line -> line.startsWith("-") && !line.substring(1).isBlank())
        .map(line -> line.substring(1).strip())
        .findFirst();
  }

  private static Stream<String> toDiffLines(ArchiveDifference difference) {
    List<String> changedLines =
        difference.lines().stream()
            .filter(line -> line.matches("(?!---|\\+\\+\\+)[-+].*"))
            .toList();
    if (!changedLines.isEmpty()) {
      return changedLines.stream();
    }
    return difference.kind() == Kind.MEMBER || difference.kind() == Kind.ARCHIVE
        ? Stream.empty()
        : Stream.of("-" + difference.left(), "+" + difference.right())
            .filter(line -> line.length() > 1);
  }
}
