package org.asaman.apps.serve;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexProjectPage;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.policy.VerificationPolicy;
import org.asaman.proof.result.policy.WheelVerificationVerdict;

/// Finds the wheels and sdists of a project that failed verification or have not been checked yet.
///
/// @param fullResultLoader loads a wheel's full verification result, given the wheel's SHA-256
record UnverifiedWheelAndSdistFinder(
    VerificationPolicy policy,
    Function<String, Optional<WheelVerificationResult>> fullResultLoader) {
  private static final String NOT_VERIFIED_YET_MESSAGE =
      "not verified yet; try again in a few minutes";

  /// Maps each unverified file of the project to an explanation for the user, such as "not verified
  /// yet".
  Map<DistributionFile, String> findUnverifiedReasons(
      IndexProjectPage project, Map<String, StoredWheelVerification> wheelsBySha256) {
    ProjectName name = project.name();
    Map<DistributionFile, String> reasonsByFile = new HashMap<>();
    Map<Version, String> reasonsByVersion = new HashMap<>();
    for (DistributionFile file : project.files()) {
      if (file.isWheel()) {
        String reason =
            file.url().equals(WheelVerificationDatabase.LocallyBuiltWheel.PLACEHOLDER_URL)
                ? describeSdistFailure(file.version(name), wheelsBySha256.values())
                : describeWheelFailure(file.sha256().map(wheelsBySha256::get));
        file.version(name)
            .ifPresent(version ->
                reasonsByVersion.merge(
                    version, reason, (first, next) -> next.isEmpty() ? "" : first));
        if (!reason.isEmpty()) {
          reasonsByFile.put(file, reason);
        }
      }
    }
    // Also flag the sdist of a version with no passing wheel. Otherwise an installer would fall
    // back to building that sdist.
    project.files().stream()
        .filter(file -> !file.isWheel())
        .forEach(file ->
            file.version(name)
                .map(version ->
                    reasonsByVersion.getOrDefault(version, "this version has no verified wheel"))
                .filter(reason -> !reason.isEmpty())
                .ifPresent(reason -> reasonsByFile.put(file, reason)));
    return reasonsByFile;
  }

  /// Returns a wheel's verification result, or empty if there is none yet.
  Optional<WheelVerificationResult> loadResult(StoredWheelVerification wheel) {
    // The full report is needed only if the configuration accepts individual findings for this
    // project.
    Optional<WheelVerificationResult> briefResult = wheel.toVerificationResult();
    if (briefResult.isEmpty()
        || policy.config().acceptedFindings().stream()
            .noneMatch(finding -> finding.name().value().equals(wheel.project()))) {
      return briefResult;
    }
    return fullResultLoader
        .apply(wheel.sha256())
        .map(wheel::addRepositoryResult)
        .or(() -> briefResult);
  }

  /// Returns the reason why a wheel does not pass verification, or an empty string if the wheel
  /// passes.
  private String describeWheelFailure(Optional<StoredWheelVerification> row) {
    return row.flatMap(this::loadResult)
        .map(policy::evaluate)
        .map(wheel ->
            wheel.wheelDecision().fails()
                ? (wheel.result().matchLevel() + ": " + wheel.result().summary()).strip()
                : describeRepositoryFailure(wheel))
        .orElse(NOT_VERIFIED_YET_MESSAGE);
  }

  /// Returns the reason why a version's sdist has not passed the Git repository check. Returns an
  /// empty string if the sdist passed or the check is disabled. A wheel that this server built is
  /// only as trustworthy as the sdists of its version.
  private String describeSdistFailure(
      Optional<Version> version, Collection<StoredWheelVerification> projectFiles) {
    if (!policy.requiresRepository()) {
      return "";
    }
    return projectFiles.stream()
        .filter(
            file -> file.isSdist() && file.fileId().release().map(Release::version).equals(version))
        .map(file ->
            file.repositoryResult()
                .map(WheelVerificationResult.unknown(file.fileId(), "")::withCommitComparison)
                .map(policy::evaluate)
                .map(this::describeRepositoryFailure)
                .orElse(NOT_VERIFIED_YET_MESSAGE))
        .max(Comparator.naturalOrder())
        .orElse(NOT_VERIFIED_YET_MESSAGE);
  }

  private String describeRepositoryFailure(WheelVerificationVerdict wheel) {
    return wheel
        .repositoryDecision()
        .map(decision ->
            decision.fails()
                ? decision.remainingResult().label() + ": " + decision.remainingResult().summary()
                : "")
        .orElse(policy.requiresRepository() ? NOT_VERIFIED_YET_MESSAGE : "");
  }
}
