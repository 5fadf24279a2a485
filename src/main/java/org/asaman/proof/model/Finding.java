package org.asaman.proof.model;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.proof.model.Difference.Kind;

/// One thing that a check found in a file of a wheel. [ResultText] words it.
///
/// @param concern that of the rule, or what a stored report says
/// @param member the path of the file; empty for the archive itself
/// @param published whether the published archive has the file
/// @param expected whether the trusted side has it: the rebuilt wheel, the sdist or the commit
/// @param differences between the published file (left) and the expected one (right)
/// @param code what `--machine-code` found
/// @param identity empty for a harmless difference, and in what earlier versions stored
public record Finding(
    Rule rule,
    Concern concern,
    String member,
    Optional<Fact> fact,
    boolean published,
    boolean expected,
    List<Difference> differences,
    Optional<Excerpt> excerpt,
    Optional<CodeReport> code,
    Optional<Identity> identity) {
  /// What makes a wheel differ comes first, by what it can do. A changed line is easier to miss
  /// than an added file, so it comes before.
  public static final Comparator<Finding> WORST_FIRST =
      Comparator.comparing((Finding finding) -> finding.concern().result())
          .reversed()
          .thenComparing(Finding::isEmptyFile)
          .thenComparing(Finding::role)
          .thenComparing(finding -> !finding.changesLines())
          .thenComparing(finding -> finding.rule() != Rule.UNEXPECTED_MACHINE_CODE)
          .thenComparing(Finding::concern);

  private static final String NO_BYTES = Digest.ofUtf8("").hash();

  public Finding(
      Rule rule, String member, boolean published, boolean expected, List<Difference> differences) {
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
  public static Finding of(Rule rule, String member) {
    return new Finding(rule, member, true, false, List.of());
  }

  /// The same as a note, which fails only a strict check.
  public Finding asNote() {
    return as(rule, Concern.INERT);
  }

  public boolean isNote() {
    return concern == Concern.INERT;
  }

  /// Whether it makes a wheel differ.
  public boolean differs() {
    return concern.result() == Result.DIFFERS;
  }

  /// A note as the difference that it is, whichever rule explains it.
  public Finding counted() {
    if (!isNote()) {
      return this;
    }
    Concern bySides =
        !published ? Concern.LESS : expected ? Concern.OTHER_CODE : Concern.NOT_IN_SDIST;
    return as(rule, rule.concern().result() == Result.DIFFERS ? rule.concern() : bySides);
  }

  /// A note as if the rule that explains it were the last word. That guides the search for a
  /// recipe, and decides no result.
  public Finding excused() {
    return isNote() && rule.concern().result() != Result.DIFFERS ? as(rule, rule.concern()) : this;
  }

  /// The same under another rule. A note stays one.
  public Finding as(Rule other) {
    return as(other, isNote() ? concern : other.concern());
  }

  private Finding as(Rule other, Concern weight) {
    return new Finding(
        other, weight, member, fact, published, expected, differences, excerpt, code, identity);
  }

  Finding withoutProof() {
    return rule == Rule.EQUIVALENT_CODE
        ? new Finding(Rule.OTHER_COMPILER, member, true, true, differences)
        : this;
  }

  public Finding naming(Fact other) {
    return naming(Optional.of(other));
  }

  public Finding naming(Optional<Fact> other) {
    return new Finding(
        rule, concern, member, other, published, expected, differences, excerpt, code, identity);
  }

  public Finding identified(Identity by) {
    return identified(Optional.of(by));
  }

  public Finding identified(Optional<Identity> by) {
    return new Finding(
        rule, concern, member, fact, published, expected, differences, excerpt, code, by);
  }

  public Finding showing(Optional<Excerpt> text) {
    return new Finding(
        rule, concern, member, fact, published, expected, differences, text, code, identity);
  }

  /// The same file with only these lines to show.
  public Finding showingOnly(List<Difference> lines) {
    return new Finding(
        rule, concern, member, fact, published, expected, lines, Optional.empty(), code, identity);
  }

  /// Adds what the comparison of functions found.
  public Finding with(CodeReport report, List<Difference> listings) {
    List<Difference> all = Stream.concat(listings.stream(), differences.stream()).toList();
    Optional<CodeReport> proof = Optional.of(report);
    return new Finding(
        rule, concern, member, fact, published, expected, all, excerpt, proof, identity);
  }

  /// Whether both wheels have the file, with machine code that is not proven equivalent.
  public boolean isMachineCode() {
    return rule == Rule.MACHINE_CODE || rule == Rule.OTHER_COMPILER;
  }

  /// Whether it is a library that auditwheel added, and makes the wheel differ.
  public boolean isBundled() {
    return concern == Concern.GRAFTED;
  }

  /// Whether all machine code is proven, and nothing makes the wheel differ but bundled libraries.
  public static boolean isOwnCodeProven(List<Finding> findings) {
    return findings.stream().anyMatch(one -> one.concern == Concern.EQUIVALENT)
        && findings.stream()
            .allMatch(
                one -> one.isBundled() || one.concern.result().compareTo(Result.EQUIVALENT) <= 0);
  }

  public List<Difference> listings() {
    return differences.stream().filter(CodeReport::isListing).toList();
  }

  /// What the difference can do. Missing files and harmless differences run nothing.
  public FileRole role() {
    if (!published || concern.result() == Result.REPACKED) {
      return FileRole.DATA;
    }
    if ((concern == Concern.REQUIREMENTS || concern == Concern.ENTRY_POINTS)
        && member.matches("PKG-INFO|.*-info/[^/]+")) {
      return FileRole.STARTUP;
    }
    FileRole byPlace = FileRole.of(member);
    return byPlace == FileRole.DATA
            && (concern == Concern.REQUIREMENTS
                || concern == Concern.MACHINE_CODE
                || rule == Rule.UNEXPECTED_MACHINE_CODE)
        ? FileRole.CODE
        : byPlace;
  }

  private boolean isEmptyFile() {
    return !expected && identity.filter(file -> file.sha256().equals(NO_BYTES)).isPresent();
  }

  /// Whether both sides have the file, with other content.
  public boolean changesLines() {
    return rule == Rule.CHANGED_FILE
        || rule == Rule.CHANGED_SINCE_COMMIT
        || rule == Rule.CHANGED_SINCE_ACCEPTED
        || rule == Rule.INSTALLED_CHANGED
        || (rule == Rule.NOT_BUILT_FROM_COMMIT && published && expected);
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
  public static List<String> lines(List<Difference> differences) {
    return differences.stream().flatMap(Finding::lines).toList();
  }

  /// The first line that only the published wheel has.
  public static Optional<String> added(List<Difference> differences) {
    return lines(differences).stream()
        .filter(line -> line.startsWith("-") && !line.substring(1).isBlank())
        .map(line -> line.substring(1).strip())
        .findFirst();
  }

  private static Stream<String> lines(Difference difference) {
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
