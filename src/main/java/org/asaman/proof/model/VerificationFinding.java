package org.asaman.proof.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.model.ArchiveDifference.Kind;

/// One thing that a check found in a file of a wheel. [ResultAndFindingFormatter] words it.
///
/// @param concern that of the rule, or what a stored report says
/// @param member the path of the file; empty for the archive itself
/// @param published whether the published archive has the file
/// @param expected whether the trusted side has it: the rebuilt wheel, the sdist or the commit
/// @param differences between the published file (left) and the expected one (right)
/// @param code what `--machine-code` found
/// @param identity empty for a harmless difference, and in what earlier versions stored
public record VerificationFinding(
    FindingType rule,
    FindingCategory concern,
    String member,
    Optional<FindingHeadlineDetail> fact,
    boolean published,
    boolean expected,
    List<ArchiveDifference> differences,
    Optional<FileTextExcerpt> excerpt,
    Optional<MachineCodeEquivalenceReport> code,
    Optional<FindingFingerprint> identity) {
  /// What makes a wheel differ comes first, by what it can do. A changed line is easier to miss
  /// than an added file, so it comes before.
  public static final Comparator<VerificationFinding> WORST_FIRST =
      Comparator.comparing((VerificationFinding finding) -> finding.concern().result())
          .reversed()
          .thenComparing(VerificationFinding::isEmptyFile)
          .thenComparing(VerificationFinding::role)
          .thenComparing(finding -> !finding.changesLines())
          .thenComparing(finding -> finding.rule() != FindingType.UNEXPECTED_MACHINE_CODE)
          .thenComparing(VerificationFinding::concern);

  private static final String NO_BYTES = Digest.ofUtf8("").hash();

  public VerificationFinding(
      FindingType rule,
      String member,
      boolean published,
      boolean expected,
      List<ArchiveDifference> differences) {
    this(
        rule,
        rule.concern(),
        member,
        Optional.empty(),
        published,
        expected,
        differences,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /// A finding in a published file that was compared with no other.
  public static VerificationFinding of(FindingType rule, String member) {
    return new VerificationFinding(rule, member, true, false, List.of());
  }

  /// The same as a note, which fails only a strict check.
  public VerificationFinding asNote() {
    return as(rule, FindingCategory.INERT);
  }

  public boolean isNote() {
    return concern == FindingCategory.INERT;
  }

  /// Whether it makes a wheel differ.
  public boolean differs() {
    return concern.result() == WheelMatchLevel.DIFFERS;
  }

  /// A note as the difference that it is, whichever rule explains it.
  public VerificationFinding counted() {
    if (!isNote()) {
      return this;
    }
    FindingCategory bySides =
        !published
            ? FindingCategory.LESS
            : expected ? FindingCategory.OTHER_CODE : FindingCategory.NOT_IN_SDIST;
    return as(rule, rule.concern().result() == WheelMatchLevel.DIFFERS ? rule.concern() : bySides);
  }

  /// A note as if the rule that explains it were the last word. That guides the search for a
  /// recipe, and decides no result.
  public VerificationFinding excused() {
    return isNote() && rule.concern().result() != WheelMatchLevel.DIFFERS
        ? as(rule, rule.concern())
        : this;
  }

  /// The same under another rule. A note stays one.
  public VerificationFinding as(FindingType other) {
    return as(other, isNote() ? concern : other.concern());
  }

  private VerificationFinding as(FindingType other, FindingCategory weight) {
    return new VerificationFinding(
        other, weight, member, fact, published, expected, differences, excerpt, code, identity);
  }

  VerificationFinding withoutProof() {
    return rule == FindingType.EQUIVALENT_CODE
        ? new VerificationFinding(FindingType.OTHER_COMPILER, member, true, true, differences)
        : this;
  }

  public VerificationFinding naming(FindingHeadlineDetail other) {
    return naming(Optional.of(other));
  }

  public VerificationFinding naming(Optional<FindingHeadlineDetail> other) {
    return new VerificationFinding(
        rule, concern, member, other, published, expected, differences, excerpt, code, identity);
  }

  public VerificationFinding identified(FindingFingerprint by) {
    return identified(Optional.of(by));
  }

  public VerificationFinding identified(Optional<FindingFingerprint> by) {
    return new VerificationFinding(
        rule, concern, member, fact, published, expected, differences, excerpt, code, by);
  }

  public VerificationFinding showing(Optional<FileTextExcerpt> text) {
    return new VerificationFinding(
        rule, concern, member, fact, published, expected, differences, text, code, identity);
  }

  /// The same file with only these lines to show.
  public VerificationFinding showingOnly(List<ArchiveDifference> lines) {
    return new VerificationFinding(
        rule, concern, member, fact, published, expected, lines, Optional.empty(), code, identity);
  }

  /// Adds what the comparison of functions found.
  public VerificationFinding with(
      MachineCodeEquivalenceReport report, List<ArchiveDifference> listings) {
    List<ArchiveDifference> all = Stream.concat(listings.stream(), differences.stream()).toList();
    Optional<MachineCodeEquivalenceReport> proof = Optional.of(report);
    return new VerificationFinding(
        rule, concern, member, fact, published, expected, all, excerpt, proof, identity);
  }

  /// Whether both wheels have the file, with machine code that is not proven equivalent.
  public boolean isMachineCode() {
    return rule == FindingType.MACHINE_CODE || rule == FindingType.OTHER_COMPILER;
  }

  /// Whether it is a library that auditwheel added, and makes the wheel differ.
  public boolean isBundled() {
    return concern == FindingCategory.GRAFTED;
  }

  /// Whether all machine code is proven, and nothing makes the wheel differ but bundled libraries.
  public static boolean isOwnCodeProven(List<VerificationFinding> findings) {
    return findings.stream().anyMatch(one -> one.concern == FindingCategory.EQUIVALENT)
        && findings.stream()
            .allMatch(one ->
                one.isBundled() || one.concern.result().compareTo(WheelMatchLevel.EQUIVALENT) <= 0);
  }

  public List<ArchiveDifference> listings() {
    return differences.stream().filter(MachineCodeEquivalenceReport::isListing).toList();
  }

  /// What the difference can do. Missing files and harmless differences run nothing.
  public FileExecutionRisk role() {
    if (!published || concern.result() == WheelMatchLevel.REPACKED) {
      return FileExecutionRisk.DATA;
    }
    if ((concern == FindingCategory.REQUIREMENTS || concern == FindingCategory.ENTRY_POINTS)
        && member.matches("PKG-INFO|.*-info/[^/]+")) {
      return FileExecutionRisk.STARTUP;
    }
    FileExecutionRisk byPlace = FileExecutionRisk.of(member);
    return byPlace == FileExecutionRisk.DATA
            && (concern == FindingCategory.REQUIREMENTS
                || concern == FindingCategory.MACHINE_CODE
                || rule == FindingType.UNEXPECTED_MACHINE_CODE)
        ? FileExecutionRisk.CODE
        : byPlace;
  }

  private boolean isEmptyFile() {
    return !expected && identity.filter(file -> file.sha256().equals(NO_BYTES)).isPresent();
  }

  /// Whether both sides have the file, with other content.
  public boolean changesLines() {
    return rule == FindingType.CHANGED_FILE
        || rule == FindingType.CHANGED_SINCE_COMMIT
        || rule == FindingType.CHANGED_SINCE_ACCEPTED
        || rule == FindingType.INSTALLED_CHANGED
        || (rule == FindingType.NOT_BUILT_FROM_COMMIT && published && expected);
  }

  /// Whether something that is installed differs, beside what `.dist-info` tells.
  public boolean isInstalled() {
    return !member.isEmpty() && !isInfo(member);
  }

  /// Whether a file describes the package, and is none of its own.
  public static boolean isInfo(String path) {
    return path.matches("[^/]+\\.dist-info/.*");
  }

  /// What only one side has, a line each: `-` before what the published wheel has, `+` before what
  /// the expected one has.
  public static List<String> lines(List<ArchiveDifference> differences) {
    return differences.stream().flatMap(VerificationFinding::lines).toList();
  }

  /// The first line that only the published wheel has.
  public static Optional<String> added(List<ArchiveDifference> differences) {
    return lines(differences).stream()
        .filter(line -> line.startsWith("-") && !line.substring(1).isBlank())
        .map(line -> line.substring(1).strip())
        .findFirst();
  }

  private static Stream<String> lines(ArchiveDifference difference) {
    List<String> within =
        difference.lines().stream()
            .filter(line -> line.matches("(?!---|\\+\\+\\+)[-+].*"))
            .toList();
    if (!within.isEmpty()) {
      return within.stream();
    }
    return difference.kind() == Kind.MEMBER || difference.kind() == Kind.ARCHIVE
        ? Stream.empty()
        : Stream.of("-" + difference.left(), "+" + difference.right())
            .filter(line -> line.length() > 1);
  }
}
