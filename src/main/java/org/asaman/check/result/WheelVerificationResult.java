package org.asaman.check.result;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.VerificationStrictness;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationNotRunResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// The combined results of all checks on one wheel.
///
/// @param wheelComparison the result of comparing the wheel with the sdist, usually by rebuilding
///   the wheel
/// @param repositoryCheck the result of comparing the sdist with the commit, if that check ran
/// @param quickCheck the result of the preliminary comparison with the sdist, which needs no build
/// @param requirementLocation the line of the lock or requirements file that lists the wheel
/// @param update the comparison with the release that this one replaces, if `check-updates` is on
/// @param statedFact present if the wheel was not compared with its sdist. `wheelComparison` then
///   only has the message for reports
public record WheelVerificationResult(
    DistributionFileId artifact,
    WheelToSdistComparisonResult wheelComparison,
    Optional<GitRepositoryCheckResult> repositoryCheck,
    Optional<QuickVerificationResult> quickCheck,
    LocalRebuildSummary localRebuild,
    WheelPublicationInfo publication,
    Optional<TrustedBuilderResults> builderResults,
    Optional<LineLocation> requirementLocation,
    Optional<UpdateCheckResult> update,
    Optional<StatedFact> statedFact) {
  public static WheelVerificationResult of(
      DistributionFileId artifact, WheelToSdistComparisonResult wheelComparison) {
    return new WheelVerificationResult(
        artifact,
        wheelComparison,
        /* repositoryCheck= */ Optional.empty(),
        wheelComparison instanceof QuickVerificationResult quickResult
            ? Optional.of(quickResult)
            : Optional.empty(),
        LocalRebuildSummary.NONE,
        WheelPublicationInfo.INDEX_NOT_QUERIED,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /// Creates the result of a run that checks only the update, and compares no wheel with its sdist.
  public static WheelVerificationResult ofUpdate(
      DistributionFileId artifact, UpdateCheckResult update) {
    return unknown(artifact, "")
        .withUpdate(update)
        .withStatedFact(new StatedFact(Fact.IS_JUDGED_AS_UPDATE, Optional.empty()));
  }

  /// Creates the result for one fault of a self-built wheel. The wheel's comparison with its sdist,
  /// if any, is a result of its own.
  public static WheelVerificationResult ofFault(
      DistributionFileId wheel, Fact fact, AcceptedFinding.Cause subject, Message message) {
    return unknown(wheel, message).withStatedFact(new StatedFact(fact, Optional.of(subject)));
  }

  /// Creates the result of a check that failed to look at a release, as when the index is down.
  public static WheelVerificationResult ofNoAnswer(Release release, String summary, Problem cause) {
    return ofFailure(
        DistributionFileId.of(release),
        WheelMatchLevel.UNKNOWN,
        Message.of(summary).withCause(ProblemFormatter.message(cause)),
        VerificationResultCause.NO_ANSWER);
  }

  public static WheelVerificationResult unknown(DistributionFileId artifact, String reason) {
    return of(artifact, new VerificationNotRunResult(reason));
  }

  public static WheelVerificationResult unknown(DistributionFileId artifact, Message reason) {
    return ofFailure(artifact, WheelMatchLevel.UNKNOWN, reason);
  }

  /// Creates a failed result that has an error message instead of a list of differing files.
  public static WheelVerificationResult ofFailure(
      DistributionFileId artifact,
      WheelMatchLevel matchLevel,
      Message reason,
      VerificationResultCause... causes) {
    return of(artifact, WheelToSdistComparisonResult.ofFailure(matchLevel, reason, causes));
  }

  /// Creates an `UNKNOWN` result for a dependency that comes from a repository, URL or path instead
  /// of an index.
  public static WheelVerificationResult ofDirectReference(
      ProjectName name, Optional<Version> version, DependencyUrlOrPath dependencyLocation) {
    List<String> urls =
        dependencyLocation.baseUrl().isEmpty() ? List.of() : List.of(dependencyLocation.baseUrl());
    return of(
        DistributionFileId.of(name, version),
        new VerificationNotRunResult(
            "does not come from an index, so it cannot be verified",
            List.of(VerificationResultCause.DIRECT_REFERENCE),
            urls,
            List.of(),
            Optional.empty()));
  }

  public WheelMatchLevel matchLevel() {
    return wheelComparison.matchLevel();
  }

  public String summary() {
    return wheelComparison.summary();
  }

  /// Returns the package name and version, such as `six 1.16.0`.
  public String displayName() {
    return artifact.displayName();
  }

  public boolean hasCause(VerificationResultCause cause) {
    return wheelComparison.causes().contains(cause);
  }

  /// Returns the result of the rebuild. If the wheel was not rebuilt, returns the result of
  /// comparing its files directly with the sdist.
  public WheelToSdistComparisonResult effectiveWheelComparison() {
    return wheelComparison instanceof VerificationNotRunResult && quickCheck.isPresent()
        ? quickCheck.get()
        : wheelComparison;
  }

  /// Returns the informational findings from both the wheel-to-sdist and the sdist-to-commit
  /// comparison.
  public List<VerificationFinding> minorFindings() {
    return Stream.concat(
            effectiveWheelComparison().minorFindings().stream(),
            repositoryCheck.stream().flatMap(check -> check.minorFindings().stream()))
        .toList();
  }

  /// Returns true if the wheel differs from the file on the index, or was modified after
  /// installation.
  public boolean isAltered() {
    return publication.status() == WheelPublicationInfo.Status.ALTERED;
  }

  /// Returns true if the wheel was compared directly with a commit because the release has no
  /// sdist.
  public boolean isComparedWithCommit() {
    return wheelComparison instanceof VerificationNotRunResult
        && !isAltered()
        && repositoryCheck
            .flatMap(GitRepositoryCheckResult::comparedFile)
            .filter(file -> file.sha256().equals(artifact.sha256()))
            .isPresent();
  }

  /// Returns this result as a run without `--machine-code` would report it, that is, without the
  /// proof that the binaries are equivalent.
  public WheelVerificationResult withoutMachineCodeProof() {
    if (matchLevel() != WheelMatchLevel.EQUIVALENT) {
      return this;
    }
    String summary =
        VerificationMessageFormatter.addMinorFindingsPrefix(
            wheelComparison.passesWithMinorFindings(),
            VerificationMessageFormatter.OTHER_COMPILER_SUMMARY);
    List<VerificationFinding> findings =
        wheelComparison.findings().stream()
            .map(VerificationFinding::withoutMachineCodeProof)
            .toList();
    return withWheelComparison(
        new RebuildCheckResult(
            WheelMatchLevel.COMPILED,
            summary,
            false,
            wheelComparison.passesWithMinorFindings(),
            wheelComparison.causes().stream()
                .filter(cause -> cause != VerificationResultCause.OTHER_INSTRUCTIONS)
                .toList(),
            wheelComparison.remarks(),
            findings,
            Optional.empty()));
  }

  /// Returns the result with the findings and the level that it has at this strictness.
  public WheelVerificationResult ratedAt(VerificationStrictness strictness) {
    WheelVerificationResult rated =
        strictness == VerificationStrictness.DEFAULT ? this : mapFindings(strictness::rate);
    return rated.withWheelComparison(strictness.rate(rated.wheelComparison));
  }

  /// Returns a copy with `mapper` applied to the findings of every check.
  public WheelVerificationResult mapFindings(UnaryOperator<List<VerificationFinding>> mapper) {
    return copyWith(copy -> {
      copy.wheelComparison = wheelComparison.withFindings(mapper.apply(wheelComparison.findings()));
      copy.quickCheck = quickCheck.map(check -> check.withFindings(mapper.apply(check.findings())));
      copy.repositoryCheck =
          repositoryCheck.map(check -> check.withFindings(mapper.apply(check.findings())));
    });
  }

  /// Returns a copy that lists the rebuild results of the trusted builders together with this
  /// machine's result.
  public WheelVerificationResult withBuilderAndLocalResults(
      TrustedBuilderResults otherBuilderResults) {
    return withBuilderResults(otherBuilderResults.withLocalResult(matchLevel(), summary()));
  }

  public WheelVerificationResult withProvenance(BuildInputOrigin provenance) {
    return withLocalRebuild(localRebuild.withProvenance(provenance));
  }

  public WheelVerificationResult withPublicationStatus(WheelPublicationInfo.Status status) {
    return withPublication(publication.withStatus(status));
  }

  public WheelVerificationResult withLocalSdist(LocalSdist sdist) {
    return withPublication(publication.withLocalSdist(sdist));
  }

  public WheelVerificationResult withWheelComparison(WheelToSdistComparisonResult newComparison) {
    return copyWith(copy -> copy.wheelComparison = newComparison);
  }

  public WheelVerificationResult withLocalRebuild(LocalRebuildSummary newRebuild) {
    return copyWith(copy -> copy.localRebuild = newRebuild);
  }

  public WheelVerificationResult withPublication(WheelPublicationInfo newPublication) {
    return copyWith(copy -> copy.publication = newPublication);
  }

  public WheelVerificationResult withBuilderResults(TrustedBuilderResults newBuilderResults) {
    return copyWith(copy -> copy.builderResults = Optional.of(newBuilderResults));
  }

  public WheelVerificationResult withCommitComparison(GitRepositoryCheckResult newComparison) {
    return copyWith(copy -> copy.repositoryCheck = Optional.of(newComparison));
  }

  public WheelVerificationResult withQuickCheck(Optional<QuickVerificationResult> newQuickCheck) {
    return copyWith(copy -> copy.quickCheck = newQuickCheck);
  }

  public WheelVerificationResult withRequirementLocation(Optional<LineLocation> location) {
    return copyWith(copy -> copy.requirementLocation = location);
  }

  /// Returns a copy with the result that `updates` has for this wheel's release, if any.
  public WheelVerificationResult withUpdateFrom(Map<Release, UpdateCheckResult> updates) {
    return copyWith(copy ->
        copy.update =
            artifact.release().map(Release::withoutLocal).map(updates::get).or(() -> update));
  }

  public WheelVerificationResult withUpdate(UpdateCheckResult newUpdate) {
    return copyWith(copy -> copy.update = Optional.of(newUpdate));
  }

  private WheelVerificationResult withStatedFact(StatedFact fact) {
    return copyWith(copy -> copy.statedFact = Optional.of(fact));
  }

  /// Returns true if the wheel was compared with its sdist without a build, or turned out to have
  /// no sdist. Returns false for a wheel that was tampered with.
  public boolean isScreened() {
    return !isAltered()
        && (wheelComparison instanceof QuickVerificationResult
            || hasCause(VerificationResultCause.NO_SDIST));
  }

  public boolean isWithdrawn() {
    return publication.status() == WheelPublicationInfo.Status.WITHDRAWN;
  }

  /// Creates a failed result for `wheel`, because the index no longer lists `lockedFile`, the wheel
  /// or sdist that the lock file pins.
  public static WheelVerificationResult ofWithdrawn(DistributionFileId wheel, String lockedFile) {
    return ofFailure(
            wheel,
            WheelMatchLevel.UNKNOWN,
            Message.of("the index no longer lists " + lockedFile)
                .withDetail("it may have been quarantined as malware, or deleted")
                .withHints(
                    Hint.of("find out why, and lock another version"),
                    Hint.of(
                        "accept only a wheel that you verified before, as asaman may be unable to rebuild it")),
            VerificationResultCause.NOT_IN_INDEX)
        .withPublicationStatus(WheelPublicationInfo.Status.WITHDRAWN);
  }

  /// Returns true if the wheel has the given status in the project's lock files, such as
  /// `NOT_IN_LOCK`.
  public boolean hasLockStatus(BuildInputOrigin.LockStatus lockStatus) {
    return localRebuild
        .provenance()
        .filter(inputs -> inputs.lockStatus() == lockStatus)
        .isPresent();
  }

  /// Returns true if the user built or supplied this wheel and its source, as opposed to an index.
  public boolean isUsersOwnWheel() {
    return publication.localSdist().isPresent()
        || localRebuild.provenance().filter(BuildInputOrigin::isForLocallyBuiltWheel).isPresent();
  }

  /// Creates the failure to report when an output file of `asaman sync` does not match the
  /// project's lock file or settings.
  public static WheelVerificationResult ofSyncOutputMismatch(
      DistributionFileId file, Message reason) {
    // The cause `NOT_IN_PLAN` prevents the user from waiving this failure.
    return ofFailure(
        file,
        file.release().isPresent() ? WheelMatchLevel.UNKNOWN : WheelMatchLevel.DIFFERS,
        reason,
        VerificationResultCause.NOT_IN_PLAN);
  }

  private WheelVerificationResult copyWith(Consumer<MutableCopy> change) {
    MutableCopy copy = new MutableCopy();
    change.accept(copy);
    return new WheelVerificationResult(
        artifact,
        copy.wheelComparison,
        copy.repositoryCheck,
        copy.quickCheck,
        copy.localRebuild,
        copy.publication,
        copy.builderResults,
        copy.requirementLocation,
        copy.update,
        copy.statedFact);
  }

  /// The components that a `with` method may replace, initialized from this record.
  private final class MutableCopy {
    WheelToSdistComparisonResult wheelComparison = wheelComparison();
    Optional<GitRepositoryCheckResult> repositoryCheck = repositoryCheck();
    Optional<QuickVerificationResult> quickCheck = quickCheck();
    LocalRebuildSummary localRebuild = localRebuild();
    WheelPublicationInfo publication = publication();
    Optional<TrustedBuilderResults> builderResults = builderResults();
    Optional<LineLocation> requirementLocation = requirementLocation();
    Optional<UpdateCheckResult> update = update();
    Optional<StatedFact> statedFact = statedFact();
  }

  /// Returns the result for a release that has only an sdist.
  public static WheelVerificationResult ofNoWheel(Release release) {
    return new VerificationErrorClassification(VerificationResultCause.NO_WHEEL, false)
        .toVerificationResult(release);
  }

  /// Returns a copy with the dependency's position in the lock file and, if the wheel was yanked,
  /// the reason.
  public WheelVerificationResult withListing(
      DependencyToVerify dependency, Map<String, String> yankReasonsByFileName) {
    Optional<String> yankReason =
        Optional.ofNullable(yankReasonsByFileName.get(artifact().filename()));
    return withRequirementLocation(dependency.listedAt())
        .withPublication(publication().withYankReasonAndCapabilities(yankReason, List.of()));
  }
}
