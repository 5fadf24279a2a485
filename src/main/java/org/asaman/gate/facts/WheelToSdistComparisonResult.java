package org.asaman.gate.facts;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Message;

/// The result of comparing a wheel with its sdist, with or without a rebuild.
public sealed interface WheelToSdistComparisonResult extends VerificationCheckResult
    permits RebuildCheckResult, QuickVerificationResult, VerificationNotRunResult {
  /// Creates the result of an attempt to rebuild a wheel.
  ///
  /// @param matchLevel how closely the rebuild matches the wheel, or `UNKNOWN` if there is no
  ///   rebuild
  static WheelToSdistComparisonResult of(
      WheelMatchLevel matchLevel,
      String summary,
      List<VerificationResultCause> causes,
      List<String> remarks,
      List<VerificationFinding> findings) {
    return matchLevel == WheelMatchLevel.UNKNOWN
        ? new VerificationNotRunResult(summary, causes, remarks, findings, Optional.empty())
        : new RebuildCheckResult(
            matchLevel,
            summary,
            false,
            passesWithMinorFindings(matchLevel, findings),
            causes,
            remarks,
            findings,
            Optional.empty());
  }

  static WheelToSdistComparisonResult of(WheelMatchLevel matchLevel, String summary) {
    return of(matchLevel, summary, List.of(), List.of(), List.of());
  }

  /// Creates a failed result that has an error message instead of a list of differing files.
  static WheelToSdistComparisonResult ofFailure(
      WheelMatchLevel matchLevel,
      Message message,
      List<VerificationResultCause> causes,
      List<String> remarks) {
    // A failed build's details name a local log file, which is useless in a shared summary.
    String summary =
        causes.contains(VerificationResultCause.BUILD_FAILS)
            ? message.oneLine()
            : VerificationMessageFormatter.toSummary(message);
    return matchLevel == WheelMatchLevel.UNKNOWN
        ? new VerificationNotRunResult(summary, causes, remarks, List.of(), Optional.of(message))
        : new RebuildCheckResult(
            matchLevel, summary, false, false, causes, remarks, List.of(), Optional.of(message));
  }

  static WheelToSdistComparisonResult ofFailure(
      WheelMatchLevel matchLevel, Message message, VerificationResultCause... causes) {
    return ofFailure(matchLevel, message, List.of(causes), List.of());
  }

  /// Creates a result whose summary is generated from the match level, causes, remarks and
  /// findings.
  static WheelToSdistComparisonResult of(
      WheelMatchLevel matchLevel,
      List<VerificationResultCause> causes,
      List<String> remarks,
      List<VerificationFinding> findings) {
    return of(
        matchLevel,
        VerificationMessageFormatter.addMinorFindingsPrefix(
            passesWithMinorFindings(matchLevel, findings),
            VerificationMessageFormatter.formatSummary(matchLevel, findings, remarks, causes)),
        causes,
        remarks,
        findings);
  }

  /// Creates a result from the differences between the published wheel and the rebuilt wheel.
  static WheelToSdistComparisonResult ofRebuild(
      RebuildSimilarityLevel similarity,
      List<VerificationFinding> findings,
      List<VerificationResultCause> causes,
      List<String> remarks) {
    WheelMatchLevel matchLevel = WheelMatchLevel.ofRebuild(similarity, findings);
    boolean hasRewrittenFunctions =
        VerificationFinding.isProvenExceptBundledLibraries(findings)
            && findings.stream()
                .flatMap(finding -> finding.machineCodeReport().stream())
                .anyMatch(report -> report.rewritten() > 0);
    return matchLevel == WheelMatchLevel.MATCH
            && similarity == RebuildSimilarityLevel.IDENTICAL_WITH_CLOCK
        ? RebuildCheckResult.ofMatchExceptTimestamps(causes, remarks, findings)
        : of(
            matchLevel,
            Stream.concat(
                    causes.stream(),
                    Stream.of(VerificationResultCause.OTHER_INSTRUCTIONS)
                        .filter(_ -> hasRewrittenFunctions))
                .toList(),
            remarks,
            findings);
  }

  private static boolean passesWithMinorFindings(
      WheelMatchLevel matchLevel, List<VerificationFinding> findings) {
    return matchLevel.isAtLeastAsGoodAs(WheelMatchLevel.COMPILED)
        && findings.stream().anyMatch(VerificationFinding::isMinor);
  }

  default boolean passesWithMinorFindings() {
    return false;
  }

  /// Returns the full error message for the terminal if the comparison ended in an error, such as a
  /// failed build.
  default Optional<Message> explanation() {
    return Optional.empty();
  }

  /// Returns a copy with `mapper` applied to the error message, if there is one, and with a summary
  /// of the new message.
  default WheelToSdistComparisonResult mapExplanation(UnaryOperator<Message> mapper) {
    return explanation()
        .map(mapper)
        .map(message ->
            ofFailure(matchLevel(), message, causes(), remarks()).withFindings(findings()))
        .orElse(this);
  }

  List<VerificationResultCause> causes();

  default List<String> remarks() {
    return List.of();
  }

  /// Returns how closely the wheel matches its rebuild, or `UNKNOWN` if there was no rebuild.
  default WheelMatchLevel matchLevel() {
    return WheelMatchLevel.UNKNOWN;
  }

  @Override
  default VerificationResultLabel label() {
    return matchLevel().label();
  }

  /// Returns true if the rebuilt wheel matched only after the published file timestamps were copied
  /// into it.
  default boolean timestampsCopied() {
    return false;
  }

  default WheelToSdistComparisonResult withFindings(List<VerificationFinding> newFindings) {
    return new VerificationNotRunResult(summary(), causes(), remarks(), newFindings, explanation());
  }
}
