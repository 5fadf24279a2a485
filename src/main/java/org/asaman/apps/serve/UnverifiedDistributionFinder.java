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
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.VerificationPolicy;
import org.asaman.proof.policy.WheelWithPolicyDecisions;

/// Applies the decisions of the policy to the files of a project.
///
/// @param reports gives all that was found out about a wheel, by its SHA-256
record UnverifiedDistributionFinder(
    VerificationPolicy policy, Function<String, Optional<WheelVerificationResult>> reports) {
  private static final String NOT_YET = "not verified yet; try again in a few minutes";

  /// Why files are not proven; empty for those that are.
  Map<DistributionFile, String> objections(
      IndexProjectPage project, Map<String, WheelVerificationRow> known) {
    ProjectName name = project.name();
    Map<DistributionFile, String> objections = new HashMap<>();
    Map<Version, String> releases = new HashMap<>();
    for (DistributionFile file : project.files()) {
      if (file.isWheel()) {
        String why =
            file.url().equals(WheelVerificationDatabase.Built.PLACE)
                ? objectionToSource(file.version(name), known.values())
                : objection(
                    file.sha256().flatMap(sha256 -> Optional.ofNullable(known.get(sha256))));
        file.version(name)
            .ifPresent(version ->
                releases.merge(
                    version, why, (one, other) -> one.isEmpty() || other.isEmpty() ? "" : one));
        if (!why.isEmpty()) {
          objections.put(file, why);
        }
      }
    }
    // Or an installer would build at once what it shall leave alone.
    project.files().stream()
        .filter(file -> !file.isWheel())
        .forEach(file ->
            file.version(name)
                .map(version -> releases.getOrDefault(version, "has no wheel that is proven"))
                .filter(why -> !why.isEmpty())
                .ifPresent(why -> objections.put(file, why)));
    return objections;
  }

  /// The whole report is read only where a decision needs its findings.
  Optional<WheelVerificationResult> verified(WheelVerificationRow wheel) {
    return wheel
        .verified()
        .map(brief ->
            policy.config().acceptedFindings().stream()
                    .noneMatch(one -> one.name().value().equals(wheel.project()))
                ? brief
                : reports
                    .apply(wheel.sha256())
                    .map(whole -> wheel.repository().map(whole::withSource).orElse(whole))
                    .orElse(brief));
  }

  /// Why a wheel is not good enough; empty if it is.
  private String objection(Optional<WheelVerificationRow> known) {
    return known
        .flatMap(this::verified)
        .map(policy::decide)
        .map(wheel ->
            wheel.wheel().fails()
                ? (wheel.result().result() + ": " + wheel.result().summary()).strip()
                : objectionToRepository(wheel))
        .orElse(NOT_YET);
  }

  /// A wheel that was built here is as good as the source distributions of its version.
  private String objectionToSource(
      Optional<Version> version, Collection<WheelVerificationRow> known) {
    if (!policy.requiresRepository()) {
      return "";
    }
    return known.stream()
        .filter(file ->
            file.isSource() && file.artifact().release().map(Release::version).equals(version))
        .map(file ->
            file.repository()
                .map(WheelVerificationResult.unknown(file.artifact(), "")::withSource)
                .map(policy::decide)
                .map(this::objectionToRepository)
                .orElse(NOT_YET))
        .max(Comparator.naturalOrder())
        .orElse(NOT_YET);
  }

  private String objectionToRepository(WheelWithPolicyDecisions wheel) {
    return wheel
        .source()
        .map(one -> one.fails() ? one.open().word() + ": " + one.open().summary() : "")
        .orElse(policy.requiresRepository() ? NOT_YET : "");
  }
}
