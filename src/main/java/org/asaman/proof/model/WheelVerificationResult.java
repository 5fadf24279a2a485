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
/// @param wheelComparison of the link from the sdist to the wheel
/// @param commitComparison of the link from the commit to the sdist
/// @param quickCheck the comparison without a build, also where a rebuild took its place as the
///   outcome
/// @param requirementLocation the line of the lock or requirements file that asks for it
public record WheelVerificationResult(
    DistributionFileId artifact,
    WheelToSdistStageResult wheelComparison,
    SdistToCommitStageResult commitComparison,
    Optional<QuickCheckResult> quickCheck,
    LocalRebuildSummary localRebuild,
    WheelPublicationInfo publication,
    Optional<TrustedBuilderVotes> votes,
    Optional<LineLocation> requirementLocation) {
  public static WheelVerificationResult of(
      DistributionFileId artifact, WheelToSdistStageResult wheelComparison) {
    return new WheelVerificationResult(
        artifact,
        wheelComparison,
        new CheckNotRunResult(""),
        wheelComparison instanceof QuickCheckResult quickResult
            ? Optional.of(quickResult)
            : Optional.empty(),
        LocalRebuildSummary.NONE,
        WheelPublicationInfo.INDEX_NOT_QUERIED,
        Optional.empty(),
        Optional.empty());
  }

  public static WheelVerificationResult unknown(DistributionFileId artifact, String reason) {
    return of(artifact, new CheckNotRunResult(reason));
  }

  /// The result of a dependency from a repository, a URL or a path.
  public static WheelVerificationResult ofDirectReference(
      ProjectName name, Optional<Version> version, DependencyUrlOrPath dependencyLocation) {
    List<String> urls =
        dependencyLocation.baseUrl().isEmpty() ? List.of() : List.of(dependencyLocation.baseUrl());
    return of(
        DistributionFileId.of(name, version),
        new CheckNotRunResult(
            "does not come from an index",
            List.of(MismatchOrFailureCause.DIRECT_REFERENCE),
            urls,
            List.of()));
  }

  public WheelMatchLevel matchLevel() {
    return wheelComparison.matchLevel();
  }

  public String summary() {
    return wheelComparison.summary();
  }

  /// Such as `six 1.16.0`.
  public String displayName() {
    return artifact.displayName();
  }

  public boolean hasCause(MismatchOrFailureCause cause) {
    return wheelComparison.causes().contains(cause);
  }

  public Optional<GitRepositoryCheckResult> repositoryCheck() {
    return commitComparison instanceof GitRepositoryCheckResult repositoryResult
        ? Optional.of(repositoryResult)
        : Optional.empty();
  }

  /// The outcome whose findings count for the wheel: that of the screen, if no rebuild could be
  /// compared.
  public WheelToSdistStageResult effectiveWheelComparison() {
    return wheelComparison instanceof CheckNotRunResult && quickCheck.isPresent()
        ? quickCheck.get()
        : wheelComparison;
  }

  /// The notes of both links.
  public List<VerificationFinding> notes() {
    return Stream.concat(
            effectiveWheelComparison().notes().stream(), commitComparison.notes().stream())
        .toList();
  }

  /// Whether it is not the published file, or was changed after installation.
  public boolean isAltered() {
    return publication.status() == WheelPublicationInfo.Status.ALTERED;
  }

  /// Whether this very wheel was compared with a commit, for lack of an sdist.
  public boolean isComparedWithCommit() {
    return wheelComparison instanceof CheckNotRunResult
        && !isAltered()
        && repositoryCheck()
            .flatMap(GitRepositoryCheckResult::comparedFile)
            .filter(file -> file.sha256().equals(artifact.sha256()))
            .isPresent();
  }

  /// What those get who did not ask for a proof of machine code.
  public WheelVerificationResult withoutMachineCodeProof() {
    if (matchLevel() != WheelMatchLevel.EQUIVALENT) {
      return this;
    }
    String summary =
        ResultAndFindingFormatter.addNotesPrefix(
            wheelComparison.passesWithNotes(), ResultAndFindingFormatter.OTHER_COMPILER_SUMMARY);
    List<VerificationFinding> findings =
        wheelComparison.findings().stream()
            .map(VerificationFinding::withoutMachineCodeProof)
            .toList();
    return withWheelComparison(
        new RebuildCheckResult(
            WheelMatchLevel.COMPILED,
            summary,
            false,
            wheelComparison.passesWithNotes(),
            wheelComparison.causes().stream()
                .filter(cause -> cause != MismatchOrFailureCause.OTHER_INSTRUCTIONS)
                .toList(),
            wheelComparison.remarks(),
            findings));
  }

  /// Changes the findings of every check.
  public WheelVerificationResult mapFindings(UnaryOperator<List<VerificationFinding>> mapper) {
    return withWheelComparison(
            wheelComparison.withFindings(mapper.apply(wheelComparison.findings())))
        .withQuickCheck(
            quickCheck.map(
                quickResult -> quickResult.withFindings(mapper.apply(quickResult.findings()))))
        .withCommitComparison(
            commitComparison instanceof GitRepositoryCheckResult repositoryResult
                ? repositoryResult.withFindings(mapper.apply(repositoryResult.findings()))
                : commitComparison);
  }

  /// Adds the votes of others, and the rebuild here as one more.
  public WheelVerificationResult withVotesIncludingLocal(TrustedBuilderVotes builderVotes) {
    return withVotes(builderVotes.withLocalVote(matchLevel(), summary()));
  }

  public WheelVerificationResult withPublicationStatus(WheelPublicationInfo.Status status) {
    return withPublication(publication.withStatus(status));
  }

  public WheelVerificationResult withWheelComparison(WheelToSdistStageResult newComparison) {
    return new WheelVerificationResult(
        artifact,
        newComparison,
        commitComparison,
        quickCheck,
        localRebuild,
        publication,
        votes,
        requirementLocation);
  }

  public WheelVerificationResult withLocalRebuild(LocalRebuildSummary newRebuild) {
    return new WheelVerificationResult(
        artifact,
        wheelComparison,
        commitComparison,
        quickCheck,
        newRebuild,
        publication,
        votes,
        requirementLocation);
  }

  public WheelVerificationResult withPublication(WheelPublicationInfo newPublication) {
    return new WheelVerificationResult(
        artifact,
        wheelComparison,
        commitComparison,
        quickCheck,
        localRebuild,
        newPublication,
        votes,
        requirementLocation);
  }

  public WheelVerificationResult withVotes(TrustedBuilderVotes newVotes) {
    return new WheelVerificationResult(
        artifact,
        wheelComparison,
        commitComparison,
        quickCheck,
        localRebuild,
        publication,
        Optional.of(newVotes),
        requirementLocation);
  }

  public WheelVerificationResult withCommitComparison(SdistToCommitStageResult newComparison) {
    return new WheelVerificationResult(
        artifact,
        wheelComparison,
        newComparison,
        quickCheck,
        localRebuild,
        publication,
        votes,
        requirementLocation);
  }

  public WheelVerificationResult withQuickCheck(Optional<QuickCheckResult> newQuickCheck) {
    return new WheelVerificationResult(
        artifact,
        wheelComparison,
        commitComparison,
        newQuickCheck,
        localRebuild,
        publication,
        votes,
        requirementLocation);
  }

  public WheelVerificationResult withRequirementLocation(Optional<LineLocation> location) {
    return new WheelVerificationResult(
        artifact,
        wheelComparison,
        commitComparison,
        quickCheck,
        localRebuild,
        publication,
        votes,
        location);
  }

  /// Whether it is among the user's own wheels, and their files say this much of it.
  public boolean hasRebuildInputsOfKind(UsedRebuildInputs.LockCoverage kind) {
    return localRebuild.inputs().filter(inputs -> inputs.kind() == kind).isPresent();
  }

  /// The result of a generated file that contradicts the plan of a synced project. Nothing can let
  /// it pass.
  public static WheelVerificationResult ofSyncOutputMismatch(
      DistributionFileId file, String reason) {
    return of(
        file,
        WheelToSdistStageResult.of(
            file.release().isPresent() ? WheelMatchLevel.UNKNOWN : WheelMatchLevel.DIFFERS,
            reason,
            List.of(MismatchOrFailureCause.NOT_IN_PLAN),
            List.of(),
            List.of()));
  }
}
