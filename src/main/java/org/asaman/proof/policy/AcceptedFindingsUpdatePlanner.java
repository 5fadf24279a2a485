package org.asaman.proof.policy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFinding.Check;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.RebuildCheckResult;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.VerificationStrictness;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;

/// What `--accept` adds to the project's decisions, and what it drops.
public record AcceptedFindingsUpdatePlanner(VerificationPolicy policy, VerificationRunResult run) {
  /// The run as a machine with an empty cache would fail too: an earlier rebuild hides nothing.
  public VerificationRunResult withoutCache() {
    return policy.decide(
        run.results().stream()
            .flatMap(wheel ->
                run.coverage().quick()
                        && wheel.outcome() instanceof RebuildCheckResult
                        && wheel.votes().isEmpty()
                        && !wheel.isAltered()
                    ? atEachDepth(wheel)
                    : Stream.of(wheel))
            .toList(),
        VerificationCoverage.NONE);
  }

  /// The objections to these wheels that can be accepted, each once.
  public static List<PolicyViolation> open(List<WheelWithPolicyDecisions> entries) {
    Set<List<?>> seen = new HashSet<>();
    return entries.stream()
        .flatMap(WheelWithPolicyDecisions::decisions)
        .flatMap(decision -> decision.review().open().stream())
        .filter(one ->
            seen.add(
                List.of(
                    one.subject(), one.check().appliesTo(Check.QUICK) ? Check.QUICK : one.check())))
        .toList();
  }

  /// The decisions that no longer apply. The run must have seen all that one could be about.
  ///
  /// @param elsewhere whether an input that the run did not read may install a package
  public Set<AcceptedFinding> obsolete(Predicate<ProjectName> elsewhere) {
    Map<String, List<WheelVerificationResult>> wheels =
        run.results().stream().collect(Collectors.groupingBy(wheel -> wheel.artifact().project()));
    Set<String> leftOut =
        run.coverage().leftOut().stream()
            .map(VerificationCoverage.LeftOut::project)
            .collect(Collectors.toSet());
    Set<AcceptedFinding> used =
        run.results().stream().flatMap(this::used).collect(Collectors.toSet());
    return policy.config().acceptedFindings().stream()
        .filter(one ->
            !used.contains(one)
                && !leftOut.contains(one.name().value())
                && !elsewhere.test(one.name()))
        .filter(one ->
            wheels.getOrDefault(one.name().value(), List.of()).stream()
                .allMatch(wheel -> hasRun(one, wheel)))
        .collect(Collectors.toSet());
  }

  /// Those that the strictest run of any depth would need for this wheel.
  private Stream<AcceptedFinding> used(WheelVerificationResult result) {
    WheelVerificationResult wheel = VerificationStrictness.STRICT.apply(result);
    List<PolicyViolation> all = new ArrayList<>(PolicyViolation.ofUpdate(wheel));
    wheel.repository().map(PolicyViolation::ofRepository).ifPresent(all::addAll);
    for (WheelMatchLevel require : List.of(WheelMatchLevel.MATCH, WheelMatchLevel.COMPILED)) {
      atEachDepth(wheel)
          .forEach(one ->
              all.addAll(PolicyViolation.ofWheel(one, require, VerificationStrictness.STRICT)));
    }
    return OpenAndAcceptedViolations.of(wheel, all, policy.config().acceptedFindings())
        .accepted()
        .values()
        .stream();
  }

  private static Stream<WheelVerificationResult> atEachDepth(WheelVerificationResult wheel) {
    return Stream.concat(Stream.of(wheel), wheel.screening().map(wheel::with).stream());
  }

  private boolean hasRun(AcceptedFinding decision, WheelVerificationResult wheel) {
    return !wheel.isAltered()
        && switch (decision.check()) {
          case QUICK ->
              wheel.screening().isPresent()
                  || (decision.subject() instanceof AcceptedFinding.Cause
                      && Stream.of(
                              MismatchOrFailureCause.NO_SDIST,
                              MismatchOrFailureCause.DIRECT_REFERENCE)
                          .anyMatch(wheel::has));
          case REBUILD ->
              !run.coverage().quick()
                  && wheel.result() != WheelMatchLevel.UNKNOWN
                  && wheel.votes().map(TrustedBuilderVotes::fromHere).orElse(true);
          // A build of the commit may explain what a quick run still needs the decision for.
          case REPOSITORY ->
              run.coverage().quick()
                  && wheel
                      .repository()
                      .filter(outcome -> outcome.obstacles().isEmpty())
                      .isPresent();
          case UPDATE ->
              !WheelName.tryParse(decision.seenIn())
                  .map(WheelName::release)
                  .equals(wheel.artifact().release());
        };
  }
}
