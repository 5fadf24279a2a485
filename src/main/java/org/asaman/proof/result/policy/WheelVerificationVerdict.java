package org.asaman.proof.result.policy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.UpdatedFile;
import org.asaman.proof.result.WheelToSdistComparisonResult;
import org.asaman.proof.result.WheelVerificationResult;

/// The verification result of a wheel, with the policy's pass or fail decisions.
///
/// @param wheelDecision the decision on the comparison of the wheel with the sdist
/// @param repositoryDecision the decision on the comparison of the sdist with the commit; empty if
///   not required or not run
/// @param updatedFiles if the release was checked as a dependency update, the verdict on each of
///   its files, worst first; otherwise empty
public record WheelVerificationVerdict(
    WheelVerificationResult result,
    VerificationPolicyDecision<WheelToSdistComparisonResult> wheelDecision,
    Optional<VerificationPolicyDecision<GitRepositoryCheckResult>> repositoryDecision,
    List<UpdatedFile> updatedFiles) {
  public Stream<VerificationPolicyDecision<?>> decisions() {
    return Stream.concat(Stream.of(wheelDecision), repositoryDecision.stream());
  }

  public boolean fails() {
    return decisions().anyMatch(VerificationPolicyDecision::fails);
  }

  /// Returns the single decision that reports show for this wheel. A failing decision takes
  /// precedence.
  public VerificationPolicyDecision<?> overallDecision() {
    return repositoryDecision.isPresent()
            && !wheelDecision.fails()
            && (fails() || wheelDecision.status() == PolicyDecisionStatus.PASSES)
        ? repositoryDecision.get()
        : wheelDecision;
  }

  /// Returns a hint with the `allow` entry that would let this wheel pass with the result `label`.
  public Hint suggestAllowEntry(VerificationResultLabel label, PackageSettingsFile settingsFile) {
    Map<String, String> entry =
        Map.of(
            "package",
            result.displayName().replace(" ", "=="),
            "result",
            label.toString(),
            "reason",
            "WHY");
    return settingsFile.verifyHint("to let it pass unverified", "allow", List.of(entry));
  }

  /// Returns each accepted violation of this wheel, paired with the matching entry in the file of
  /// accepted findings.
  public Stream<Map.Entry<VerificationPolicyViolation, AcceptedFinding>> acceptedViolations() {
    return decisions()
        .flatMap(decision -> decision.violations().acceptedViolations().entrySet().stream());
  }
}
