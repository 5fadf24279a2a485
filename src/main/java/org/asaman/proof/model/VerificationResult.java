package org.asaman.proof.model;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.recipe.InputsUsed;
import org.asaman.proof.recipe.RebuildAttempt;

/// All that the checks found out about one wheel.
///
/// @param outcome of the link from the sdist to the wheel
/// @param source of the link from the commit to the sdist
/// @param screening the comparison without a build, also where a rebuild took its place as the
///   outcome
/// @param listedAt the line of the lock or requirements file that asks for it
public record VerificationResult(
    Artifact artifact,
    WheelOutcome outcome,
    SourceOutcome source,
    Optional<Screening> screening,
    RebuildAttempt attempt,
    Publication publication,
    Optional<Votes> votes,
    Optional<LineLocation> listedAt) {
  public static VerificationResult of(Artifact artifact, WheelOutcome outcome) {
    return new VerificationResult(
        artifact,
        outcome,
        new NotRun(""),
        outcome instanceof Screening screened ? Optional.of(screened) : Optional.empty(),
        RebuildAttempt.NONE,
        Publication.NOT_ASKED,
        Optional.empty(),
        Optional.empty());
  }

  public static VerificationResult unknown(Artifact artifact, String why) {
    return of(artifact, new NotRun(why));
  }

  /// The result of a dependency from a repository, a URL or a path.
  public static VerificationResult directReference(
      ProjectName name, Optional<Version> version, DependencyUrlOrPath whence) {
    List<String> address = whence.baseUrl().isEmpty() ? List.of() : List.of(whence.baseUrl());
    return of(
        Artifact.of(name, version),
        new NotRun(
            "does not come from an index", List.of(Cause.DIRECT_REFERENCE), address, List.of()));
  }

  public Result result() {
    return outcome.result();
  }

  public String summary() {
    return outcome.summary();
  }

  /// Such as `six 1.16.0`.
  public String subject() {
    return artifact.subject();
  }

  public boolean has(Cause cause) {
    return outcome.causes().contains(cause);
  }

  public Optional<RepositoryOutcome> repository() {
    return source instanceof RepositoryOutcome compared ? Optional.of(compared) : Optional.empty();
  }

  /// The outcome whose findings count for the wheel: that of the screen, if no rebuild could be
  /// compared.
  public WheelOutcome deepestCheck() {
    return outcome instanceof NotRun && screening.isPresent() ? screening.get() : outcome;
  }

  /// The notes of both links.
  public List<Finding> notes() {
    return Stream.concat(deepestCheck().notes().stream(), source.notes().stream()).toList();
  }

  /// Whether it is not the published file, or was changed after installation.
  public boolean isAltered() {
    return publication.status() == Publication.Status.ALTERED;
  }

  /// Whether this very wheel was compared with a commit, for lack of an sdist.
  public boolean isComparedWithCommit() {
    return outcome instanceof NotRun
        && !isAltered()
        && repository()
            .flatMap(RepositoryOutcome::compared)
            .filter(file -> file.sha256().equals(artifact.sha256()))
            .isPresent();
  }

  /// What those get who did not ask for a proof of machine code.
  public VerificationResult withoutProof() {
    if (result() != Result.EQUIVALENT) {
      return this;
    }
    String summary = ResultText.noted(outcome.noted(), ResultText.OTHER_COMPILER);
    List<Finding> findings = outcome.findings().stream().map(Finding::withoutProof).toList();
    return with(
        new RebuildOutcome(
            Result.COMPILED,
            summary,
            false,
            outcome.noted(),
            outcome.causes().stream().filter(cause -> cause != Cause.OTHER_INSTRUCTIONS).toList(),
            outcome.remarks(),
            findings));
  }

  /// Changes the findings of every check.
  public VerificationResult withFindings(UnaryOperator<List<Finding>> change) {
    return with(outcome.with(change.apply(outcome.findings())))
        .withScreening(screening.map(one -> one.with(change.apply(one.findings()))))
        .withSource(
            source instanceof RepositoryOutcome one
                ? one.with(change.apply(one.findings()))
                : source);
  }

  /// Adds the votes of others, and the rebuild here as one more.
  public VerificationResult countedWith(Votes others) {
    return with(others.with(result(), summary()));
  }

  public VerificationResult with(Publication.Status status) {
    return with(publication.with(status));
  }

  public VerificationResult with(WheelOutcome other) {
    return new VerificationResult(
        artifact, other, source, screening, attempt, publication, votes, listedAt);
  }

  public VerificationResult with(RebuildAttempt other) {
    return new VerificationResult(
        artifact, outcome, source, screening, other, publication, votes, listedAt);
  }

  public VerificationResult with(Publication other) {
    return new VerificationResult(
        artifact, outcome, source, screening, attempt, other, votes, listedAt);
  }

  public VerificationResult with(Votes other) {
    return new VerificationResult(
        artifact, outcome, source, screening, attempt, publication, Optional.of(other), listedAt);
  }

  public VerificationResult withSource(SourceOutcome other) {
    return new VerificationResult(
        artifact, outcome, other, screening, attempt, publication, votes, listedAt);
  }

  public VerificationResult withScreening(Optional<Screening> other) {
    return new VerificationResult(
        artifact, outcome, source, other, attempt, publication, votes, listedAt);
  }

  public VerificationResult at(Optional<LineLocation> other) {
    return new VerificationResult(
        artifact, outcome, source, screening, attempt, publication, votes, other);
  }

  /// Whether it is among the user's own wheels, and their files say this much of it.
  public boolean hasInputs(InputsUsed.Kind kind) {
    return attempt.inputs().filter(used -> used.kind() == kind).isPresent();
  }

  /// The result of a generated file that contradicts the plan of a synced project. Nothing can let
  /// it pass.
  public static VerificationResult notInPlan(Artifact file, String why) {
    return of(
        file,
        WheelOutcome.of(
            file.release().isPresent() ? Result.UNKNOWN : Result.DIFFERS,
            why,
            List.of(Cause.NOT_IN_PLAN),
            List.of(),
            List.of()));
  }
}
