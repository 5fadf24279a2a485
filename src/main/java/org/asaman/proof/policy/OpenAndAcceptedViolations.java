package org.asaman.proof.policy;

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
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelVerificationResult;

/// Sorts the objections to a wheel by whether the project has accepted them.
///
/// @param accepted each with the decision that covers it
public record OpenAndAcceptedViolations(
    List<PolicyViolation> open, Map<PolicyViolation, AcceptedFinding> accepted) {
  public static final OpenAndAcceptedViolations NONE =
      new OpenAndAcceptedViolations(List.of(), Map.of());

  static OpenAndAcceptedViolations of(
      WheelVerificationResult wheel,
      List<PolicyViolation> objections,
      List<AcceptedFinding> decisions) {
    if (objections.isEmpty()) {
      return NONE;
    }
    String name = wheel.artifact().project();
    List<AcceptedFinding> own =
        decisions.stream().filter(one -> one.name().value().equals(name)).toList();
    Map<AcceptedFinding.Subject, List<AcceptedFinding>> bySubject =
        own.stream().collect(Collectors.groupingBy(one -> withoutSource(one.subject())));
    List<AcceptedFinding> patterns =
        own.stream().filter(one -> one.subject() instanceof AcceptedFinding.Paths).toList();
    List<PolicyViolation> open = new ArrayList<>();
    Map<PolicyViolation, AcceptedFinding> accepted = new LinkedHashMap<>();
    for (PolicyViolation objection : objections) {
      Stream.concat(
              bySubject.getOrDefault(withoutSource(objection.subject()), List.of()).stream()
                  .filter(one ->
                      one.subject().equals(objection.subject()) || isOfSameRebuild(wheel, one))
                  .filter(one -> !hasLostSdist(wheel, one)),
              patterns.stream()
                  .filter(one ->
                      one.subject() instanceof AcceptedFinding.Paths(PathGlob pattern)
                          && objection.matches(pattern)))
          .filter(one -> one.check().appliesTo(objection.check()))
          .findFirst()
          .ifPresentOrElse(one -> accepted.put(objection, one), () -> open.add(objection));
    }
    return new OpenAndAcceptedViolations(open, accepted);
  }

  private static AcceptedFinding.Subject withoutSource(AcceptedFinding.Subject subject) {
    return subject instanceof AcceptedFinding.File(String path, String sha256, _)
        ? new AcceptedFinding.File(path, sha256, "")
        : subject;
  }

  /// What a build writes may depend on the machine. So a decision on a rebuild holds for its own
  /// release, whatever another rebuild has there.
  private static boolean isOfSameRebuild(WheelVerificationResult wheel, AcceptedFinding decision) {
    return decision.check() == AcceptedFinding.Check.REBUILD
        && WheelName.tryParse(decision.seenIn())
            .map(WheelName::release)
            .equals(wheel.artifact().release());
  }

  /// Whether a release has had a source distribution since the one that was accepted without.
  private static boolean hasLostSdist(WheelVerificationResult wheel, AcceptedFinding decision) {
    Optional<Version> accepted = WheelName.tryParse(decision.seenIn()).map(WheelName::version);
    return decision.subject() instanceof AcceptedFinding.Cause cause
        && cause.id().equals(AcceptedFinding.Cause.NO_SDIST)
        && wheel
            .publication()
            .earlierSdist()
            .filter(last -> accepted.map(version -> last.compareTo(version) >= 0).orElse(true))
            .isPresent();
  }

  /// Whether there was something to accept, and all of it is.
  boolean isSettled() {
    return open.isEmpty() && !accepted.isEmpty();
  }

  public Set<VerificationFinding> acceptedFindings() {
    return accepted.keySet().stream()
        .flatMap(objection -> objection.finding().stream())
        .collect(Collectors.toSet());
  }
}
