package org.asaman.gate.facts;

import java.util.List;
import org.asaman.formats.config.VerificationResultLabel;

/// The result of one comparison: a wheel with its sdist, or an sdist with its commit. The
/// verification policy decides separately whether the result passes.
public sealed interface VerificationCheckResult
    permits WheelToSdistComparisonResult, GitRepositoryCheckResult {
  VerificationResultLabel label();

  /// Returns a one-line summary of the result.
  String summary();

  /// Returns all findings, including minor findings, with the most serious first.
  List<VerificationFinding> findings();

  default List<VerificationFinding> minorFindings() {
    return findings().stream().filter(VerificationFinding::isMinor).toList();
  }

  default List<VerificationFinding> majorFindings() {
    return findings().stream().filter(finding -> !finding.isMinor()).toList();
  }
}
