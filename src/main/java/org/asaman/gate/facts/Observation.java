package org.asaman.gate.facts;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;

/// The facts on one thing that needs a verdict: a file, or one aspect of a release, a wheel or a
/// run.
///
/// @param archive the file name of the wheel or sdist, or its locked hash if the index has no file
///   with that hash; empty if the facts are about no archive
/// @param path the path in that archive; empty if the facts are about no single file
/// @param rule for [Fact#MEETS_RULE], the name of the rule that judged the difference harmless
/// @param finding what a report shows if the verdict is a stop, such as the file's difference from
///   its source
/// @param problem what a report shows instead, if the facts are about a repository
public record Observation(
    String archive,
    String path,
    Set<Fact> facts,
    Optional<String> rule,
    Optional<VerificationFinding> finding,
    Optional<RepositoryProblem> problem) {
  public static Observation of(Set<Fact> facts) {
    return new Observation("", "", facts, Optional.empty(), Optional.empty(), Optional.empty());
  }

  public static Observation of(VerificationFinding finding, Set<Fact> facts) {
    return of(facts).withFinding(finding);
  }

  public static Observation of(RepositoryProblem problem, Set<Fact> facts) {
    return new Observation("", "", facts, Optional.empty(), Optional.empty(), Optional.of(problem));
  }

  public static Observation ofFile(
      String archive, String path, Set<Fact> facts, VerificationFinding finding) {
    return new Observation(
        archive, path, facts, Optional.empty(), Optional.of(finding), Optional.empty());
  }

  public boolean has(Fact fact) {
    return facts.contains(fact);
  }

  public Observation withFinding(VerificationFinding newFinding) {
    return new Observation(archive, path, facts, rule, Optional.of(newFinding), problem);
  }

  public Observation withAddedFacts(Set<Fact> moreFacts) {
    Set<Fact> allFacts = new HashSet<>(facts);
    allFacts.addAll(moreFacts);
    return new Observation(archive, path, allFacts, rule, finding, problem);
  }
}
