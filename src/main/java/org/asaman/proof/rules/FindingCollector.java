package org.asaman.proof.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.proof.compare.TextLineComparer;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.FindingFingerprint;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.FileContentFingerprint;
import org.asaman.proof.tree.FileTree;

/// Collects what no rule explains at the links that need no build. A later entry for a file
/// replaces the earlier one.
public final class FindingCollector {
  private static final int MOST_FACT = 200;
  private static final int MOST_DIFFS = 50;

  private final Map<String, VerificationFinding> findings = new TreeMap<>();
  private int diffs;

  public void add(FindingType rule, String path) {
    add(VerificationFinding.of(rule, path));
  }

  public void notChecked(String path, String why) {
    add(
        VerificationFinding.of(FindingType.NOT_CHECKED, path)
            .naming(new FindingHeadlineDetail.Remark(shown(why))));
  }

  public void undeclared(String path, String what) {
    add(
        VerificationFinding.of(FindingType.NOT_DECLARED_IN_COMMIT, path)
            .naming(new FindingHeadlineDetail.Declaration(shown(what))));
  }

  public void add(VerificationFinding finding) {
    findings.merge(
        finding.member(),
        finding,
        (old, next) -> next.identified(next.identity().or(old::identity)));
  }

  /// Replaces only a note.
  public void addUnlessFound(VerificationFinding finding) {
    findings.merge(finding.member(), finding, (old, next) -> old.isNote() ? next : old);
  }

  public void missing(FindingType rule, String path) {
    add(new VerificationFinding(rule, path, false, true, List.of()));
  }

  public void explained(String path) {
    findings.remove(path);
  }

  public boolean has(String path) {
    return findings.containsKey(path);
  }

  /// Turns the finding of an inert file into a note.
  public void noteIfInert(PublishedAndExpectedFileTrees sides, String path, String member) {
    findings.computeIfPresent(
        member,
        (_, finding) -> NeverLoadedFileDetector.is(sides, path) ? finding.asNote() : finding);
  }

  /// Gives their digests to the findings that have none.
  public void identify(UnaryOperator<VerificationFinding> identifier) {
    findings.replaceAll(
        (_, finding) -> finding.identity().isPresent() ? finding : identifier.apply(finding));
  }

  /// Where the content is not what is wrong with a file, the digest covers the finding too.
  public static VerificationFinding identify(
      VerificationFinding finding,
      FileTree release,
      String path,
      Optional<FileContentFingerprint> source) {
    String own =
        release.has(finding.member()) ? release.fingerprint(finding.member()).sha256() : "";
    boolean byContent =
        !finding.rule().isAboutEntries()
            && !Set.of(FindingType.LINK, FindingType.FILE_TYPE, FindingType.NOT_DECLARED_IN_COMMIT)
                .contains(finding.rule());
    return finding.identified(
        new FindingFingerprint(
            path,
            byContent
                ? own
                : Digest.ofUtf8(
                        own
                            + finding.rule()
                            + finding.fact().map(FindingHeadlineDetail::text).orElse(""))
                    .hash(),
            source.map(FileContentFingerprint::sha256).orElse("")));
  }

  /// The same for a file that has one path on both sides.
  public static VerificationFinding identify(
      VerificationFinding finding, FileTree release, FileTree source) {
    return identify(
        finding,
        release,
        finding.member(),
        Optional.of(finding.member()).filter(source::has).map(source::fingerprint));
  }

  /// Findings and notes, the worst first.
  public List<VerificationFinding> all() {
    return findings.values().stream().sorted(VerificationFinding.WORST_FIRST).toList();
  }

  /// Adds a file that both sides have, with the changed lines for the first 50.
  ///
  /// @param member its path in the release
  public void changed(
      FindingType rule, PublishedAndExpectedFileTrees sides, String path, String member) {
    Optional<byte[]> content = sides.found.content(path);
    Optional<byte[]> source = content.flatMap(_ -> sides.expected.content(path));
    add(
        new VerificationFinding(
                rule,
                member,
                true,
                true,
                source
                    .filter(_ -> diffs++ < MOST_DIFFS)
                    .map(bytes ->
                        TextLineComparer.ignoringLineEnds(member, content.orElseThrow(), bytes))
                    .filter(lines -> !lines.isEmpty())
                    .orElseGet(() ->
                        List.of(
                            sizes(
                                member,
                                sides.found.fingerprint(path),
                                sides.expected.fingerprint(path)))))
            .naming(source.flatMap(bytes -> addedLine(content.orElseThrow(), bytes))));
  }

  private static ArchiveDifference sizes(
      String member, FileContentFingerprint found, FileContentFingerprint expected) {
    Function<FileContentFingerprint, String> shown =
        file ->
            found.size() == expected.size()
                ? file.sha256().substring(0, 12)
                : file.size() + " bytes";
    return new ArchiveDifference(
        member,
        ArchiveDifference.Kind.BINARY,
        found.sameLines(expected) ? "line ends" : found.size() == expected.size() ? "hash" : "size",
        shown.apply(found),
        shown.apply(expected),
        List.of());
  }

  /// Adds every requirement or entry point that only one side has. Returns whether the file has
  /// any.
  public boolean metadata(PublishedAndExpectedFileTrees sides, String path, String member) {
    Optional<RequirementAndEntryPointComparer.Mismatch> requirements =
        RequirementAndEntryPointComparer.requirements(sides, path);
    Optional<RequirementAndEntryPointComparer.Mismatch> found =
        requirements
            .or(() -> RequirementAndEntryPointComparer.entryPoints(sides, path))
            .filter(one -> !one.isEmpty());
    found.ifPresent(mismatch -> {
      List<String> all =
          Stream.concat(
                  mismatch.added().stream(), mismatch.dropped().stream().map("without "::concat))
              .toList();
      String fact =
          shown(all.getFirst()) + (all.size() > 1 ? " and " + (all.size() - 1) + " more" : "");
      List<String> lines =
          Stream.concat(
                  mismatch.added().stream().map("-"::concat),
                  mismatch.dropped().stream().map("+"::concat))
              .map(FindingCollector::shown)
              .toList();
      boolean unchecked = mismatch.computed() && mismatch.dropped().isEmpty();
      add(
          new VerificationFinding(
                  unchecked
                      ? FindingType.NOT_CHECKED
                      : sides.project().files() instanceof CommitFileTree
                          ? FindingType.NOT_DECLARED_IN_COMMIT
                          : requirements.isPresent()
                              ? FindingType.REQUIREMENTS
                              : FindingType.ENTRY_POINTS,
                  member,
                  sides.found.has(path),
                  !sides.found.has(path),
                  List.of(
                      new ArchiveDifference(
                          member,
                          ArchiveDifference.Kind.METADATA,
                          requirements.isPresent() ? "requirements" : "entry points",
                          "",
                          "",
                          lines)))
              .naming(
                  unchecked
                      ? new FindingHeadlineDetail.Remark("only a build can confirm " + fact)
                      : new FindingHeadlineDetail.Declaration(fact)));
    });
    return found.isPresent();
  }

  public static Optional<FindingHeadlineDetail> addedLine(byte[] content, byte[] source) {
    return firstAdded(content, source)
        .map(FindingCollector::shown)
        .map(FindingHeadlineDetail.AddedLine::new);
  }

  public static Optional<String> firstAdded(byte[] content, byte[] source) {
    String text = new String(content, UTF_8);
    Set<String> known = new String(source, UTF_8).lines().collect(Collectors.toSet());
    return text.indexOf(0) >= 0
        ? Optional.empty()
        : text.lines().filter(line -> !line.isBlank() && !known.contains(line)).findFirst();
  }

  public static String shown(String fact) {
    return DisplayTextSanitizer.escape(DisplayTextSanitizer.truncate(fact.strip(), MOST_FACT));
  }
}
