package org.asaman.proof.result.policy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.WheelVerificationResult;

/// The policy violations of a wheel, split by whether the user has accepted them.
///
/// @param acceptedViolations maps each accepted violation to the matching entry in the file of
///   accepted findings
public record WheelPolicyViolations(
    List<VerificationPolicyViolation> unacceptedViolations,
    Map<VerificationPolicyViolation, AcceptedFinding> acceptedViolations) {
  public static final WheelPolicyViolations NONE = new WheelPolicyViolations(List.of(), Map.of());

  static WheelPolicyViolations partition(
      WheelVerificationResult wheel,
      List<VerificationPolicyViolation> violations,
      List<AcceptedFinding> acceptedFindings) {
    if (violations.isEmpty()) {
      return NONE;
    }
    String packageName = wheel.artifact().normalizedName();
    List<AcceptedFinding> packageEntries =
        acceptedFindings.stream()
            .filter(entry -> entry.name().value().equals(packageName))
            .toList();
    Map<AcceptedFinding.Subject, List<AcceptedFinding>> entriesBySubject =
        packageEntries.stream()
            .collect(Collectors.groupingBy(entry -> withoutSourceHash(entry.subject())));
    List<AcceptedFinding> globEntries =
        packageEntries.stream()
            .filter(entry -> entry.subject() instanceof AcceptedFinding.Paths)
            .toList();
    List<VerificationPolicyViolation> unacceptedViolations = new ArrayList<>();
    Map<VerificationPolicyViolation, AcceptedFinding> acceptedViolations = new LinkedHashMap<>();
    for (VerificationPolicyViolation violation : violations) {
      // A finding accepted after a rebuild of this release applies whatever the rebuilt file's hash
      // is, because build output can vary between machines.
      Stream.concat(
              violation
                  .acceptableSubjects()
                  .flatMap(subject ->
                      entriesBySubject.getOrDefault(withoutSourceHash(subject), List.of()).stream()
                          .filter(entry ->
                              entry.subject().equals(subject)
                                  || comesFromRebuildOfSameRelease(wheel, entry)))
                  .filter(entry -> !isExpiredNoSdistWaiver(wheel, entry)),
              globEntries.stream()
                  .filter(entry ->
                      entry.subject() instanceof AcceptedFinding.Paths(PathGlob pattern)
                          && violation.matches(pattern)))
          .filter(entry -> entry.check().appliesTo(violation.check()))
          .findFirst()
          .or(() -> violation.release().map(entriesBySubject::get).map(List::getFirst))
          .ifPresentOrElse(
              entry -> acceptedViolations.put(violation, entry),
              () -> unacceptedViolations.add(violation));
    }
    return new WheelPolicyViolations(unacceptedViolations, acceptedViolations);
  }

  private static AcceptedFinding.Subject withoutSourceHash(AcceptedFinding.Subject subject) {
    return subject instanceof AcceptedFinding.File(String path, String sha256, _)
        ? new AcceptedFinding.File(path, sha256, "")
        : subject;
  }

  /// Returns true if the user accepted the finding after a rebuild of this wheel's release (same
  /// package and version).
  private static boolean comesFromRebuildOfSameRelease(
      WheelVerificationResult wheel, AcceptedFinding acceptedFinding) {
    return acceptedFinding.check() == AcceptedFinding.Check.REBUILD
        && WheelName.tryParse(acceptedFinding.seenIn())
            .map(WheelName::release)
            .equals(wheel.artifact().release());
  }

  /// Returns true if `acceptedFinding` waives a missing sdist, but the package has published an
  /// sdist since then.
  private static boolean isExpiredNoSdistWaiver(
      WheelVerificationResult wheel, AcceptedFinding acceptedFinding) {
    // For example, a waiver for 1.0 expires once 1.1 ships an sdist, so a missing sdist in 1.2 is
    // reported again.
    Optional<Version> acceptedVersion =
        WheelName.tryParse(acceptedFinding.seenIn()).map(WheelName::version);
    return acceptedFinding.subject() instanceof AcceptedFinding.Cause cause
        && cause.id().equals(AcceptedFinding.Cause.NO_SDIST)
        && wheel
            .publication()
            .lastVersionWithSdist()
            .filter(lastSdistVersion ->
                acceptedVersion
                    .map(version -> lastSdistVersion.compareTo(version) >= 0)
                    .orElse(true))
            .isPresent();
  }

  /// Returns true if there is at least one violation and every violation is accepted.
  boolean areAllAccepted() {
    return unacceptedViolations.isEmpty() && !acceptedViolations.isEmpty();
  }

  public Set<VerificationFinding> acceptedFindings() {
    return acceptedViolations.keySet().stream()
        .flatMap(violation -> violation.finding().stream())
        .collect(Collectors.toSet());
  }
}
