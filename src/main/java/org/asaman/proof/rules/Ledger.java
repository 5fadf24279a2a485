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
import org.asaman.proof.compare.TextLines;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Identity;
import org.asaman.proof.model.Rule;
import org.asaman.proof.tree.CommitFiles;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.Fingerprint;

/// Collects what no rule explains at the links that need no build. A later entry for a file
/// replaces the earlier one.
public final class Ledger {
  private static final int MOST_FACT = 200;
  private static final int MOST_DIFFS = 50;

  private final Map<String, Finding> findings = new TreeMap<>();
  private int diffs;

  public void add(Rule rule, String path) {
    add(Finding.of(rule, path));
  }

  public void notChecked(String path, String why) {
    add(Finding.of(Rule.NOT_CHECKED, path).naming(new Fact.Remark(shown(why))));
  }

  public void undeclared(String path, String what) {
    add(Finding.of(Rule.NOT_DECLARED_IN_COMMIT, path).naming(new Fact.Declaration(shown(what))));
  }

  public void add(Finding finding) {
    findings.merge(
        finding.member(),
        finding,
        (old, next) -> next.identified(next.identity().or(old::identity)));
  }

  /// Replaces only a note.
  public void addUnlessFound(Finding finding) {
    findings.merge(finding.member(), finding, (old, next) -> old.isNote() ? next : old);
  }

  public void missing(Rule rule, String path) {
    add(new Finding(rule, path, false, true, List.of()));
  }

  public void explained(String path) {
    findings.remove(path);
  }

  public boolean has(String path) {
    return findings.containsKey(path);
  }

  /// Turns the finding of an inert file into a note.
  public void noteIfInert(Sides sides, String path, String member) {
    findings.computeIfPresent(
        member, (_, finding) -> InertFile.is(sides, path) ? finding.asNote() : finding);
  }

  /// Gives their digests to the findings that have none.
  public void identify(UnaryOperator<Finding> identifier) {
    findings.replaceAll(
        (_, finding) -> finding.identity().isPresent() ? finding : identifier.apply(finding));
  }

  /// Where the content is not what is wrong with a file, the digest covers the finding too.
  public static Finding identify(
      Finding finding, FileTree release, String path, Optional<Fingerprint> source) {
    String own =
        release.has(finding.member()) ? release.fingerprint(finding.member()).sha256() : "";
    boolean byContent =
        !finding.rule().isAboutEntries()
            && !Set.of(Rule.LINK, Rule.FILE_TYPE, Rule.NOT_DECLARED_IN_COMMIT)
                .contains(finding.rule());
    return finding.identified(
        new Identity(
            path,
            byContent
                ? own
                : Digest.ofUtf8(own + finding.rule() + finding.fact().map(Fact::text).orElse(""))
                    .hash(),
            source.map(Fingerprint::sha256).orElse("")));
  }

  /// The same for a file that has one path on both sides.
  public static Finding identify(Finding finding, FileTree release, FileTree source) {
    return identify(
        finding,
        release,
        finding.member(),
        Optional.of(finding.member()).filter(source::has).map(source::fingerprint));
  }

  /// Findings and notes, the worst first.
  public List<Finding> all() {
    return findings.values().stream().sorted(Finding.WORST_FIRST).toList();
  }

  /// Adds a file that both sides have, with the changed lines for the first 50.
  ///
  /// @param member its path in the release
  public void changed(Rule rule, Sides sides, String path, String member) {
    Optional<byte[]> content = sides.found.content(path);
    Optional<byte[]> source = content.flatMap(_ -> sides.expected.content(path));
    add(
        new Finding(
                rule,
                member,
                true,
                true,
                source
                    .filter(_ -> diffs++ < MOST_DIFFS)
                    .map(bytes -> TextLines.ignoringLineEnds(member, content.orElseThrow(), bytes))
                    .filter(lines -> !lines.isEmpty())
                    .orElseGet(() ->
                        List.of(
                            sizes(
                                member,
                                sides.found.fingerprint(path),
                                sides.expected.fingerprint(path)))))
            .naming(source.flatMap(bytes -> addedLine(content.orElseThrow(), bytes))));
  }

  private static Difference sizes(String member, Fingerprint found, Fingerprint expected) {
    Function<Fingerprint, String> shown =
        file ->
            found.size() == expected.size()
                ? file.sha256().substring(0, 12)
                : file.size() + " bytes";
    return new Difference(
        member,
        Difference.Kind.BINARY,
        found.sameLines(expected) ? "line ends" : found.size() == expected.size() ? "hash" : "size",
        shown.apply(found),
        shown.apply(expected),
        List.of());
  }

  /// Adds every requirement or entry point that only one side has. Returns whether the file has
  /// any.
  public boolean metadata(Sides sides, String path, String member) {
    Optional<DeclaredMetadata.Mismatch> requirements = DeclaredMetadata.requirements(sides, path);
    Optional<DeclaredMetadata.Mismatch> found =
        requirements
            .or(() -> DeclaredMetadata.entryPoints(sides, path))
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
              .map(Ledger::shown)
              .toList();
      boolean unchecked = mismatch.computed() && mismatch.dropped().isEmpty();
      add(
          new Finding(
                  unchecked
                      ? Rule.NOT_CHECKED
                      : sides.project().files() instanceof CommitFiles
                          ? Rule.NOT_DECLARED_IN_COMMIT
                          : requirements.isPresent() ? Rule.REQUIREMENTS : Rule.ENTRY_POINTS,
                  member,
                  sides.found.has(path),
                  !sides.found.has(path),
                  List.of(
                      new Difference(
                          member,
                          Difference.Kind.METADATA,
                          requirements.isPresent() ? "requirements" : "entry points",
                          "",
                          "",
                          lines)))
              .naming(
                  unchecked
                      ? new Fact.Remark("only a build can confirm " + fact)
                      : new Fact.Declaration(fact)));
    });
    return found.isPresent();
  }

  public static Optional<Fact> addedLine(byte[] content, byte[] source) {
    return firstAdded(content, source).map(Ledger::shown).map(Fact.AddedLine::new);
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
