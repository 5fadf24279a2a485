package org.asaman.proof.model;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Release;

/// Whether a rebuild gives the wheel, and why not.
///
/// @param summary the line that is signed with the result
/// @param timesCopied whether it matches only with the published timestamps
/// @param findings the worst first
public record RebuildOutcome(
    Result result,
    String summary,
    boolean timesCopied,
    List<Cause> causes,
    List<String> remarks,
    List<Finding> findings)
    implements Outcome {
  public static final RebuildOutcome NOT_RUN =
      new RebuildOutcome(Result.UNKNOWN, "", false, List.of(Cause.NOT_RUN), List.of(), List.of());

  public static RebuildOutcome of(
      Release release,
      Result result,
      boolean timesCopied,
      List<Cause> causes,
      List<String> remarks,
      List<Finding> findings) {
    return new RebuildOutcome(
        result,
        timesCopied
            ? ResultText.COPIED
            : (result.compareTo(Result.COMPILED) <= 0 && findings.stream().anyMatch(Finding::isNote)
                    ? ResultText.NOTED
                    : "")
                + ResultText.summary(release, result, findings, remarks, causes),
        timesCopied,
        causes,
        remarks,
        findings);
  }

  public static RebuildOutcome unknown(String why) {
    return new RebuildOutcome(Result.UNKNOWN, why, false, List.of(), List.of(), List.of());
  }

  /// What trusted builders signed.
  public static RebuildOutcome signed(Votes votes) {
    boolean copied =
        votes.result() == Result.MATCH
            && votes.agreeing().stream().anyMatch(vote -> vote.what().equals(ResultText.COPIED));
    return new RebuildOutcome(
        votes.result(), copied ? ResultText.COPIED : "", copied, List.of(), List.of(), List.of());
  }

  @Override
  public String word() {
    return result.toString();
  }

  /// Whether it passes only because inert files do not count.
  public boolean hasNotes() {
    return summary.startsWith(ResultText.NOTED);
  }

  RebuildOutcome strictly() {
    List<Finding> all = Finding.strictly(findings, List.of());
    return new RebuildOutcome(
        hasNotes() ? Result.DIFFERS : result,
        hasNotes() && !all.isEmpty() ? ResultText.worst(all) : summary,
        timesCopied,
        causes,
        remarks,
        findings.stream().anyMatch(Finding::isNote) ? all : findings);
  }

  /// Puts findings first that make the wheel differ, whatever the rebuild gave.
  public RebuildOutcome overruledBy(List<Finding> more) {
    List<Finding> worse = more.stream().sorted(Finding.WORST_FIRST).toList();
    return new RebuildOutcome(
        Result.DIFFERS,
        ResultText.worst(worse),
        false,
        causes,
        remarks,
        Stream.concat(worse.stream(), findings.stream()).toList());
  }

  /// Adds findings that do not change the result.
  public RebuildOutcome noting(List<Finding> more) {
    return new RebuildOutcome(
        result,
        summary,
        timesCopied,
        causes,
        remarks,
        Stream.concat(findings.stream(), more.stream()).toList());
  }

  /// What those get who did not ask for a proof of machine code.
  public RebuildOutcome withoutProof() {
    return result != Result.EQUIVALENT
        ? this
        : new RebuildOutcome(
            Result.COMPILED,
            ResultText.notedLike(summary, ResultText.OTHER_COMPILER),
            false,
            causes,
            remarks,
            findings.stream()
                .map(one ->
                    one.rule() == Rule.EQUIVALENT_CODE
                        ? new Finding(
                            Rule.OTHER_COMPILER,
                            one.member(),
                            one.fact(),
                            true,
                            true,
                            one.differences())
                        : one)
                .toList());
  }

  /// Whether a passing fault decided it, such as an index that did not answer.
  public boolean isTransient() {
    return causes.contains(Cause.NO_ANSWER);
  }
}
