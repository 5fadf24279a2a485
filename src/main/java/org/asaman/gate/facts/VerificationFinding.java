package org.asaman.gate.facts;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.ArchiveDifference.Kind;

/// A difference between a published file and its reference: the rebuilt wheel, the sdist or the
/// commit. [VerificationMessageFormatter] formats findings for display.
///
/// @param category the severity, which defaults to the category of `type`
/// @param path the path of the file; empty if the finding concerns the whole archive
/// @param existsInPublished true if the published archive contains the file
/// @param existsInReference true if the reference contains the file
/// @param differences the differences between the published file (left) and the reference file
///   (right)
/// @param machineCodeReport the result of the `--machine-code` comparison
/// @param fingerprint the file's hashes; empty for harmless differences and in reports from older
///   asaman versions
public record VerificationFinding(
    FindingType type,
    FindingCategory category,
    String path,
    Optional<VerificationFindingDetail> messageDetail,
    boolean existsInPublished,
    boolean existsInReference,
    List<ArchiveDifference> differences,
    Optional<FileTextExcerpt> excerpt,
    Optional<MachineCodeEquivalenceReport> machineCodeReport,
    Optional<FindingFingerprint> fingerprint) {
  /// Orders findings from most to least serious. In a tie, modified files come before added files,
  /// because a changed line is easier to overlook.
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

  /// Creates a finding for a file of the published archive that was not compared with a reference
  /// file.
  public static VerificationFinding of(FindingType type, String path) {
    return new VerificationFinding(type, path, true, false, List.of());
  }

  /// Returns a copy downgraded to a minor finding, which fails verification only under strict
  /// settings.
  public VerificationFinding asMinor() {
    return withTypeAndCategory(type, FindingCategory.INERT);
  }

  /// Returns the details of the finding that a young release must wait.
  public Optional<VerificationFindingDetail.Wait> findWait() {
    return messageDetail
        .filter(VerificationFindingDetail.Wait.class::isInstance)
        .map(VerificationFindingDetail.Wait.class::cast);
  }

  public boolean isMinor() {
    return category == FindingCategory.INERT;
  }

  /// Returns true if this finding is serious enough to give the wheel the result `DIFFERS`.
  public boolean isMismatch() {
    return category.matchLevel() == WheelMatchLevel.DIFFERS;
  }

  /// Converts a minor finding into a finding that fails verification. Returns any other finding
  /// unchanged.
  public VerificationFinding escalateMinor() {
    if (!isMinor()) {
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

  /// Replaces the generic category of a harmless finding with a specific one, such as `METADATA`,
  /// so that rebuild attempts can be ranked more precisely.
  public VerificationFinding normalizeForRanking() {
    // The copy is only for ranking, and must never appear in the final result.
    return isMinor() && type.category().matchLevel() != WheelMatchLevel.DIFFERS
        ? withTypeAndCategory(type, type.category())
        : this;
  }

  /// Returns a copy of this finding with the given type.
  public VerificationFinding withType(FindingType newType) {
    // A minor finding stays minor. Any other finding gets the new type's default category.
    return withTypeAndCategory(newType, isMinor() ? category : newType.category());
  }

  private VerificationFinding withTypeAndCategory(
      FindingType newType, FindingCategory newCategory) {
    return copyWith(copy -> {
      copy.type = newType;
      copy.category = newCategory;
    });
  }

  public VerificationFinding withoutMachineCodeProof() {
    return type == FindingType.EQUIVALENT_CODE
        ? new VerificationFinding(FindingType.OTHER_COMPILER, path, true, true, differences)
        : this;
  }

  public VerificationFinding withMessageDetail(VerificationFindingDetail detail) {
    return withMessageDetail(Optional.of(detail));
  }

  public VerificationFinding withMessageDetail(Optional<VerificationFindingDetail> detail) {
    return copyWith(copy -> copy.messageDetail = detail);
  }

  public VerificationFinding withFingerprint(FindingFingerprint newFingerprint) {
    return withFingerprint(Optional.of(newFingerprint));
  }

  public VerificationFinding withFingerprint(Optional<FindingFingerprint> newFingerprint) {
    return copyWith(copy -> copy.fingerprint = newFingerprint);
  }

  public VerificationFinding withExcerpt(Optional<FileTextExcerpt> newExcerpt) {
    return copyWith(copy -> copy.excerpt = newExcerpt);
  }

  public VerificationFinding withDifferencesAndNoExcerpt(List<ArchiveDifference> newDifferences) {
    return copyWith(copy -> {
      copy.differences = newDifferences;
      copy.excerpt = Optional.empty();
    });
  }

  /// Returns a copy that includes the result of the machine code comparison and the disassembly of
  /// the differing functions.
  public VerificationFinding withMachineCodeReport(
      MachineCodeEquivalenceReport report, List<ArchiveDifference> disassemblyDiffs) {
    List<ArchiveDifference> allDifferences =
        Stream.concat(disassemblyDiffs.stream(), differences.stream()).toList();

    return copyWith(copy -> {
      copy.differences = allDifferences;
      copy.machineCodeReport = Optional.of(report);
    });
  }

  /// Returns true if this finding reports a published binary that is not proven equivalent to the
  /// rebuilt binary.
  public boolean isUnprovenMachineCode() {
    return type == FindingType.MACHINE_CODE || type == FindingType.OTHER_COMPILER;
  }

  /// Returns true if this finding reports a shared library that auditwheel bundled into the wheel
  /// after the build.
  public boolean isBundledLibrary() {
    return category == FindingCategory.GRAFTED;
  }

  /// Returns true if the wheel's machine code is proven equivalent to the rebuild, ignoring
  /// third-party libraries bundled in the wheel.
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

  /// Returns whether the differing file runs at Python startup, is ordinary code, or is only data.
  public FileExecutionRisk executionRisk() {
    // Missing files and harmless differences add no code, so they count as data.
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

  /// Returns true if this finding reports a file with changed content, rather than an added or
  /// missing file.
  public boolean isModifiedFile() {
    return type == FindingType.CHANGED_FILE
        || type == FindingType.CHANGED_SINCE_COMMIT
        || type == FindingType.CHANGED_SINCE_ACCEPTED
        || type == FindingType.INSTALLED_CHANGED
        || (type == FindingType.NOT_BUILT_FROM_COMMIT && existsInPublished && existsInReference);
  }

  /// Returns the details if this finding reports new risky behavior in an update, such as starting
  /// a process on import.
  public Optional<VerificationFindingDetail.NewBehavior> newBehavior() {
    return messageDetail
        .filter(VerificationFindingDetail.NewBehavior.class::isInstance)
        .map(VerificationFindingDetail.NewBehavior.class::cast);
  }

  /// Returns the text that this finding's message quotes, such as an added line.
  public Optional<String> detailText() {
    return messageDetail.map(VerificationFindingDetail::text);
  }

  /// Like [#detailText()], but returns empty unless the detail is of the given kind.
  public Optional<String> detailText(Class<? extends VerificationFindingDetail> kind) {
    return messageDetail.filter(kind::isInstance).map(VerificationFindingDetail::text);
  }

  public boolean isFileOutsideDistInfo() {
    return !path.isEmpty() && !WheelPath.isInDistInfo(path);
  }

  /// Returns the changed lines of the given differences. Lines of the published file start with
  /// `-`, and lines of the expected file start with `+`.
  public static List<String> toDiffLines(List<ArchiveDifference> differences) {
    return differences.stream().flatMap(VerificationFinding::toDiffLines).toList();
  }

  /// Returns the first non-blank line that appears only in the published file.
  public static Optional<String> findFirstAddedLine(List<ArchiveDifference> differences) {
    return findFirstChangedLine(differences, "-");
  }

  static Optional<String> findFirstChangedLine(
      List<ArchiveDifference> differences, String diffPrefix) {
    return toDiffLines(differences).stream()
        .filter(line -> line.startsWith(diffPrefix) && !line.substring(1).isBlank())
        .map(line -> line.substring(1).strip())
        .findFirst();
  }

  private static Stream<String> toDiffLines(ArchiveDifference difference) {
    List<String> changedLines =
        difference.lines().stream()
            .filter(line -> line.startsWith("-") || line.startsWith("+"))
            .toList();
    if (!changedLines.isEmpty()) {
      return changedLines.stream();
    }
    return difference.kind() == Kind.MEMBER || difference.kind() == Kind.ARCHIVE
        ? Stream.empty()
        : Stream.of("-" + difference.left(), "+" + difference.right())
            .filter(line -> line.length() > 1);
  }

  private VerificationFinding copyWith(Consumer<MutableCopy> change) {
    MutableCopy copy = new MutableCopy();
    change.accept(copy);
    return new VerificationFinding(
        copy.type,
        copy.category,
        path,
        copy.messageDetail,
        existsInPublished,
        existsInReference,
        copy.differences,
        copy.excerpt,
        copy.machineCodeReport,
        copy.fingerprint);
  }

  /// The components that a `with` method may replace, initialized from this record.
  private final class MutableCopy {
    FindingType type = type();
    FindingCategory category = category();
    Optional<VerificationFindingDetail> messageDetail = messageDetail();
    List<ArchiveDifference> differences = differences();
    Optional<FileTextExcerpt> excerpt = excerpt();
    Optional<MachineCodeEquivalenceReport> machineCodeReport = machineCodeReport();
    Optional<FindingFingerprint> fingerprint = fingerprint();
  }
}
