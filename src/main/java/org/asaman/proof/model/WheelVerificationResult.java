package org.asaman.proof.model;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.recipe.LocalRebuildSummary;
import org.asaman.proof.recipe.UsedRebuildInputs;

/// All that the checks found out about one wheel.
///
/// @param outcome of the link from the sdist to the wheel
/// @param source of the link from the commit to the sdist
/// @param screening the comparison without a build, also where a rebuild took its place as the
///   outcome
/// @param listedAt the line of the lock or requirements file that asks for it
public record WheelVerificationResult(
    DistributionFileId artifact,
    WheelToSdistStageResult outcome,
    SdistToCommitStageResult source,
    Optional<QuickCheckResult> screening,
    LocalRebuildSummary attempt,
    WheelPublicationInfo publication,
    Optional<TrustedBuilderVotes> votes,
    Optional<LineLocation> listedAt) {
  public static WheelVerificationResult of(
      DistributionFileId artifact, WheelToSdistStageResult outcome) {
    return new WheelVerificationResult(
        artifact,
        outcome,
        new CheckNotRunResult(""),
        outcome instanceof QuickCheckResult screened ? Optional.of(screened) : Optional.empty(),
        LocalRebuildSummary.NONE,
        WheelPublicationInfo.NOT_ASKED,
        Optional.empty(),
        Optional.empty());
  }

  public static WheelVerificationResult unknown(DistributionFileId artifact, String why) {
    return of(artifact, new CheckNotRunResult(why));
  }

  /// The result of a dependency from a repository, a URL or a path.
  public static WheelVerificationResult directReference(
      ProjectName name, Optional<Version> version, DependencyUrlOrPath whence) {
    List<String> address = whence.baseUrl().isEmpty() ? List.of() : List.of(whence.baseUrl());
    return of(
        DistributionFileId.of(name, version),
        new CheckNotRunResult(
            "does not come from an index",
            List.of(MismatchOrFailureCause.DIRECT_REFERENCE),
            address,
            List.of()));
  }

  public WheelMatchLevel result() {
    return outcome.result();
  }

  public String summary() {
    return outcome.summary();
  }

  /// Such as `six 1.16.0`.
  public String subject() {
    return artifact.subject();
  }

  public boolean has(MismatchOrFailureCause cause) {
    return outcome.causes().contains(cause);
  }

  public Optional<GitRepositoryCheckResult> repository() {
    return source instanceof GitRepositoryCheckResult compared
        ? Optional.of(compared)
        : Optional.empty();
  }

  /// The outcome whose findings count for the wheel: that of the screen, if no rebuild could be
  /// compared.
  public WheelToSdistStageResult deepestCheck() {
    return outcome instanceof CheckNotRunResult && screening.isPresent()
        ? screening.get()
        : outcome;
  }

  /// The notes of both links.
  public List<VerificationFinding> notes() {
    return Stream.concat(deepestCheck().notes().stream(), source.notes().stream()).toList();
  }

  /// Whether it is not the published file, or was changed after installation.
  public boolean isAltered() {
    return publication.status() == WheelPublicationInfo.Status.ALTERED;
  }

  /// Whether this very wheel was compared with a commit, for lack of an sdist.
  public boolean isComparedWithCommit() {
    return outcome instanceof CheckNotRunResult
        && !isAltered()
        && repository()
            .flatMap(GitRepositoryCheckResult::compared)
            .filter(file -> file.sha256().equals(artifact.sha256()))
            .isPresent();
  }

  /// What those get who did not ask for a proof of machine code.
  public WheelVerificationResult withoutProof() {
    if (result() != WheelMatchLevel.EQUIVALENT) {
      return this;
    }
    String summary =
        ResultAndFindingFormatter.noted(outcome.noted(), ResultAndFindingFormatter.OTHER_COMPILER);
    List<VerificationFinding> findings =
        outcome.findings().stream().map(VerificationFinding::withoutProof).toList();
    return with(
        new RebuildCheckResult(
            WheelMatchLevel.COMPILED,
            summary,
            false,
            outcome.noted(),
            outcome.causes().stream()
                .filter(cause -> cause != MismatchOrFailureCause.OTHER_INSTRUCTIONS)
                .toList(),
            outcome.remarks(),
            findings));
  }

  /// Changes the findings of every check.
  public WheelVerificationResult withFindings(UnaryOperator<List<VerificationFinding>> change) {
    return with(outcome.with(change.apply(outcome.findings())))
        .withScreening(screening.map(one -> one.with(change.apply(one.findings()))))
        .withSource(
            source instanceof GitRepositoryCheckResult one
                ? one.with(change.apply(one.findings()))
                : source);
  }

  /// Adds the votes of others, and the rebuild here as one more.
  public WheelVerificationResult countedWith(TrustedBuilderVotes others) {
    return with(others.with(result(), summary()));
  }

  public WheelVerificationResult with(WheelPublicationInfo.Status status) {
    return with(publication.with(status));
  }

  public WheelVerificationResult with(WheelToSdistStageResult other) {
    return new WheelVerificationResult(
        artifact, other, source, screening, attempt, publication, votes, listedAt);
  }

  public WheelVerificationResult with(LocalRebuildSummary other) {
    return new WheelVerificationResult(
        artifact, outcome, source, screening, other, publication, votes, listedAt);
  }

  public WheelVerificationResult with(WheelPublicationInfo other) {
    return new WheelVerificationResult(
        artifact, outcome, source, screening, attempt, other, votes, listedAt);
  }

  public WheelVerificationResult with(TrustedBuilderVotes other) {
    return new WheelVerificationResult(
        artifact, outcome, source, screening, attempt, publication, Optional.of(other), listedAt);
  }

  public WheelVerificationResult withSource(SdistToCommitStageResult other) {
    return new WheelVerificationResult(
        artifact, outcome, other, screening, attempt, publication, votes, listedAt);
  }

  public WheelVerificationResult withScreening(Optional<QuickCheckResult> other) {
    return new WheelVerificationResult(
        artifact, outcome, source, other, attempt, publication, votes, listedAt);
  }

  public WheelVerificationResult at(Optional<LineLocation> other) {
    return new WheelVerificationResult(
        artifact, outcome, source, screening, attempt, publication, votes, other);
  }

  /// Whether it is among the user's own wheels, and their files say this much of it.
  public boolean hasInputs(UsedRebuildInputs.Kind kind) {
    return attempt.inputs().filter(used -> used.kind() == kind).isPresent();
  }

  /// The result of a generated file that contradicts the plan of a synced project. Nothing can let
  /// it pass.
  public static WheelVerificationResult notInPlan(DistributionFileId file, String why) {
    return of(
        file,
        WheelToSdistStageResult.of(
            file.release().isPresent() ? WheelMatchLevel.UNKNOWN : WheelMatchLevel.DIFFERS,
            why,
            List.of(MismatchOrFailureCause.NOT_IN_PLAN),
            List.of(),
            List.of()));
  }
}
