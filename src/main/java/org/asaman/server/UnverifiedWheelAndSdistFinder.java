package org.asaman.server;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationPolicyDecision;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexProjectPage;

/// Finds the wheels and sdists of a project that failed verification or have not been checked yet.
///
/// @param fullResultLoader loads a wheel's full verification result, given the wheel's SHA-256
record UnverifiedWheelAndSdistFinder(
    VerificationPolicy policy,
    Function<String, Optional<WheelVerificationResult>> fullResultLoader) {
  /// Why a file has not passed the gate.
  ///
  /// @param reason the explanation for the user
  /// @param differs whether the gate stops the file for a difference from its source
  /// @param isUnseen whether no rebuild has been compared with the wheel
  record Failure(String reason, boolean differs, boolean isUnseen) {
    static final Failure PENDING =
        new Failure("not verified yet; try again in a few minutes", false, true);
    static final Failure NO_WHEEL = new Failure("this version has no verified wheel", false, false);

    Failure worse(Failure other) {
      return other.differs && !differs ? other : this;
    }
  }

  /// Finds the failure of each unverified file of the project.
  Map<DistributionFile, Failure> findFailures(
      IndexProjectPage project, Map<String, StoredWheelVerification> wheelsBySha256) {
    ProjectName name = project.name();
    Map<DistributionFile, Failure> failures = new HashMap<>();
    Map<Version, Optional<Failure>> failuresByVersion = new HashMap<>();
    for (DistributionFile file : project.files()) {
      if (file.isWheel()) {
        Optional<Failure> failure =
            file.url().equals(WheelVerificationDatabase.LocallyBuiltWheel.PLACEHOLDER_URL)
                ? findSdistFailure(file.version(name), wheelsBySha256.values())
                : findWheelFailure(file.sha256().map(wheelsBySha256::get));
        failure.ifPresent(found -> failures.put(file, found));
        file.version(name)
            .ifPresent(version ->
                failuresByVersion.merge(
                    version,
                    failure,
                    (first, next) -> first.flatMap(found -> next.map(found::worse))));
      }
    }
    // The sdist of a version with no passing wheel fails as its wheels do. Otherwise an installer
    // would fall back to building that sdist.
    project.files().stream()
        .filter(file -> !file.isWheel())
        .forEach(file ->
            file.version(name)
                .flatMap(version ->
                    failuresByVersion.getOrDefault(version, Optional.of(Failure.NO_WHEEL)))
                .ifPresent(failure -> failures.put(file, failure)));
    return failures;
  }

  /// Returns a wheel's verification result, or empty if there is none yet.
  Optional<WheelVerificationResult> loadResult(StoredWheelVerification wheel) {
    // The full report is needed only for its findings: those of a failed quick check, and those
    // that the configuration accepts.
    Optional<WheelVerificationResult> briefResult = wheel.toVerificationResult();
    if (briefResult.isEmpty()
        || (!wheel.quickCheckFailed()
            && policy.config().acceptedFindings().stream()
                .noneMatch(finding -> finding.name().value().equals(wheel.project())))) {
      return briefResult;
    }
    return fullResultLoader
        .apply(wheel.sha256())
        .map(wheel::addRepositoryResult)
        .or(() -> briefResult);
  }

  private Optional<Failure> findWheelFailure(Optional<StoredWheelVerification> row) {
    return row.flatMap(this::loadResult)
        .map(policy::evaluate)
        .map(wheel ->
            wheel.wheelDecision().fails()
                ? Optional.of(
                    new Failure(
                        (wheel.result().matchLevel() + ": " + row.orElseThrow().summary()).strip(),
                        wheel.differs(),
                        /* isUnseen= */ wheel.result().matchLevel() == WheelMatchLevel.UNKNOWN))
                : findRepositoryFailure(wheel))
        .orElse(Optional.of(Failure.PENDING));
  }

  /// Finds why a version's sdist has not passed the Git repository check, if that check is enabled.
  /// A wheel that this server built is only as trustworthy as the sdists of its version.
  private Optional<Failure> findSdistFailure(
      Optional<Version> version, Collection<StoredWheelVerification> projectFiles) {
    if (!policy.requiresRepository()) {
      return Optional.empty();
    }
    List<StoredWheelVerification> sdists =
        projectFiles.stream()
            .filter(file ->
                file.isSdist() && file.fileId().release().map(Release::version).equals(version))
            .toList();
    return sdists.isEmpty()
        ? Optional.of(Failure.PENDING)
        : sdists.stream()
            .map(file ->
                file.addRepositoryResult(WheelVerificationResult.unknown(file.fileId(), "")))
            .flatMap(result -> findRepositoryFailure(policy.evaluate(result)).stream())
            .reduce(Failure::worse);
  }

  private Optional<Failure> findRepositoryFailure(WheelVerificationVerdict wheel) {
    if (wheel.repositoryDecision().isEmpty()) {
      return Optional.of(Failure.PENDING).filter(_ -> policy.requiresRepository());
    }
    return wheel
        .repositoryDecision()
        .filter(VerificationPolicyDecision::fails)
        .map(VerificationPolicyDecision::remainingResult)
        .map(result ->
            new Failure(result.label() + ": " + result.summary(), wheel.differs(), false));
  }
}
