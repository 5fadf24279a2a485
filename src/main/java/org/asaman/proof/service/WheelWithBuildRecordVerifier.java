package org.asaman.proof.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.engine.plan.buildrecord.WheelRebuildRequest;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.compare.diff.ArchiveComparer;
import org.asaman.proof.evidence.TrustedBuilderVoteCollector;
import org.asaman.proof.input.SyncedWheelsToVerify;
import org.asaman.proof.result.ArchiveDifference;
import org.asaman.proof.result.CheckNotRunResult;
import org.asaman.proof.result.DistributionFileId;
import org.asaman.proof.result.FindingHeadlineDetail;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.MismatchOrFailureCause;
import org.asaman.proof.result.TrustedBuilderVotes;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.WheelToSdistStageResult;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.recipe.LocalRebuildSummary;
import org.asaman.proof.result.recipe.UsedRebuildInputs;
import org.asaman.proof.stress.NondeterminismFindingFormatter;
import org.asaman.proof.stress.WheelReproducibilityResult;
import org.asaman.proof.stress.WheelReproducibilityVerifier;

/// Verifies wheels that asaman built by rebuilding them from the user's lock file and settings.
/// Each wheel's build record must agree with those files.
///
/// @param syncedWheels the wheels of a project managed by `asaman sync`, most of which have already
///   been rebuilt
record WheelWithBuildRecordVerifier(
    WheelBuildService buildService,
    PackageIndexClient index,
    Optional<TrustedBuilderVoteCollector> voteCollector,
    LocalRebuildPolicy rebuildPolicy,
    IdentityHashMap<WheelRebuildRequest, SyncedWheelsToVerify.LocallyBuiltWheel> syncedWheels,
    ProgressListener progress) {
  private static final String MISSING_SDIST_MESSAGE =
      "the index lacks the source distribution that its build record names; pass the folder that"
          + " has it with --find-links";

  private static final int MAX_DIFFERENCES_SHOWN = 20;

  IdentityHashMap<WheelRebuildRequest, WheelVerificationResult> verifyAll(
      List<WheelRebuildRequest> requests) throws InterruptedException {
    IdentityHashMap<WheelRebuildRequest, WheelVerificationResult> results = new IdentityHashMap<>();
    IdentityHashMap<WheelRebuildRequest, TrustedBuilderVotes> votesByRequest =
        new IdentityHashMap<>();
    Map<WheelRebuildRequest.BatchKey, List<WheelRebuildRequest>> batches = new LinkedHashMap<>();
    for (WheelRebuildRequest request : requests) {
      WheelWithBuildRecord wheel = request.wheel();
      Optional<WheelReproducibilityResult> earlierRebuild =
          Optional.ofNullable(syncedWheels.get(request))
              .flatMap(SyncedWheelsToVerify.LocallyBuiltWheel::rebuildResult);
      Optional<WheelVerificationResult> earlyResult =
          findInputMismatch(request)
              .map(outcome ->
                  createResult(request, outcome, LocalRebuildSummary.NONE, Optional.empty()));
      if (earlyResult.isEmpty() && voteCollector.isPresent() && wheel.matchesRecordedHash()) {
        TrustedBuilderVotes votes =
            voteCollector
                .get()
                .collectVotes(
                    TrustedBuilderVoteCollector.WheelQuery.of(wheel.record(), request.expected()));
        votesByRequest.put(request, votes);
        earlyResult =
            earlierRebuild.isPresent() ? earlyResult : verifyFromAttestations(request, votes);
      }
      earlyResult
          .or(() ->
              earlierRebuild.map(
                  rebuildResult -> combineRebuildWithVotes(request, rebuildResult, votesByRequest)))
          .ifPresentOrElse(
              result -> results.put(request, result),
              () ->
                  batches.computeIfAbsent(request.batchKey(), _ -> new ArrayList<>()).add(request));
    }
    for (List<WheelRebuildRequest> batch : batches.values()) {
      Iterator<List<WheelReproducibilityResult>> rebuildResults = rebuildBatch(batch).iterator();
      for (WheelRebuildRequest request : batch) {
        results.put(
            request,
            combineRebuildWithVotes(request, rebuildResults.next().getFirst(), votesByRequest));
      }
    }
    voteCollector
        .filter(_ -> !votesByRequest.isEmpty())
        .ifPresent(TrustedBuilderVoteCollector::warnOfBuildersWithoutAttestations);
    return results;
  }

  private WheelVerificationResult combineRebuildWithVotes(
      WheelRebuildRequest request,
      WheelReproducibilityResult rebuildResult,
      IdentityHashMap<WheelRebuildRequest, TrustedBuilderVotes> votesByRequest) {
    WheelVerificationResult result = toVerificationResult(request, rebuildResult);
    TrustedBuilderVotes votes = votesByRequest.get(request);
    return votes == null
        ? result
        : addAllBuilderDifferences(
            result.withVotesIncludingLocal(votes), votes, request.wheel().wheel());
  }

  /// Returns a failure if the wheel's build record or the build lock file contradicts the user's
  /// requirements or settings.
  private static Optional<WheelToSdistStageResult> findInputMismatch(WheelRebuildRequest request) {
    ExpectedBuildInputs expectedInputs = request.expected();
    WheelWithBuildRecord wheel = request.wheel();
    boolean isPinned = expectedInputs.isPinned();
    BuildRecord.Inputs inputs = wheel.record().inputs();
    return expectedInputs
        .toProblem(
            wheel.wheel(),
            Stream.concat(
                    expectedInputs.findMismatches(inputs).stream(),
                    expectedInputs.findOverriddenSettings(inputs).stream())
                .toList())
        .map(problem -> {
          Message message =
              problem
                  .message()
                  .withCause(
                      ProblemFormatter.abbreviateList(
                          problem.differences(), MAX_DIFFERENCES_SHOWN));
          if (!isPinned && wheel.explicitlyNamed()) {
            throw AsamanException.badFile(wheel.wheel(), message);
          }
          return WheelToSdistStageResult.of(
              isPinned ? WheelMatchLevel.DIFFERS : WheelMatchLevel.UNKNOWN,
              message.oneLine(),
              List.of(MismatchOrFailureCause.OTHER_INPUTS),
              problem.differences(),
              List.of());
        })
        .or(() ->
            expectedInputs
                .findStaleSettings()
                .map(problem ->
                    new CheckNotRunResult(
                        ProblemFormatter.oneLine(problem),
                        List.of(MismatchOrFailureCause.OTHER_INPUTS),
                        List.of(),
                        List.of())));
  }

  /// Returns a result based on the attestations of trusted builders, or empty if the rebuild policy
  /// requires a local rebuild.
  private Optional<WheelVerificationResult> verifyFromAttestations(
      WheelRebuildRequest request, TrustedBuilderVotes votes) {
    Hash sdistHash = Hash.sha256(request.wheel().record().inputs().sdist().sha256());
    boolean isKnownSdist =
        request
                .expected()
                .line()
                .filter(line -> line.pinsSdist() && line.hashes().contains(sdistHash))
                .isPresent()
            || (request.isFromIndex() && request.wheel().isSdistOnIndex(index));
    return rebuildPolicy == LocalRebuildPolicy.NEVER
            || (rebuildPolicy == LocalRebuildPolicy.MISSING
                && isKnownSdist
                && votes.reachesQuorum())
        ? Optional.of(
            addAllBuilderDifferences(
                createResult(
                        request,
                        isKnownSdist
                            ? votes.toStageResult()
                            : new CheckNotRunResult(MISSING_SDIST_MESSAGE),
                        LocalRebuildSummary.NONE,
                        Optional.empty())
                    .withVotes(votes),
                votes,
                request.wheel().wheel()))
        : Optional.empty();
  }

  private List<List<WheelReproducibilityResult>> rebuildBatch(List<WheelRebuildRequest> batch)
      throws InterruptedException {
    Map<Release, WheelWithBuildRecord> wheelsByRelease =
        batch.stream()
            .map(WheelRebuildRequest::wheel)
            .collect(
                Collectors.toMap(
                    WheelWithBuildRecord::release,
                    wheel -> wheel,
                    (_, duplicateWheel) -> {
                      throw AsamanException.badFile(
                          duplicateWheel.wheel(),
                          "is of the same version as another",
                          Hint.of("verify it alone"));
                    }));
    boolean usesSandbox = batch.getFirst().request().sandbox() != SandboxKind.NONE;
    return buildService.rebuild(
        batch,
        rebuilds ->
            new WheelReproducibilityVerifier(
                rebuilds, Set.of(), false, usesSandbox, wheelsByRelease, List.of(), progress),
        progress);
  }

  /// Compares the local wheel with each different wheel that a trusted builder produced, and adds
  /// the differences to the result.
  private WheelVerificationResult addAllBuilderDifferences(
      WheelVerificationResult result, TrustedBuilderVotes votes, Path localWheel) {
    WheelVerificationResult updatedResult = result;
    for (TrustedBuilderVotes.Vote vote : votes.votes()) {
      Optional<Digest> builderWheelDigest =
          voteCollector.flatMap(
              collector -> collector.downloadDifferingWheel(vote, buildService.store()));
      if (builderWheelDigest.isPresent()) {
        updatedResult =
            addBuilderDifferences(
                updatedResult, localWheel, vote.builder(), builderWheelDigest.get());
      }
    }
    return updatedResult;
  }

  private WheelVerificationResult addBuilderDifferences(
      WheelVerificationResult result,
      Path localWheel,
      String builderName,
      Digest builderWheelDigest) {
    DiskCacheStore store = buildService.store();
    try (ScratchFolder scratchDirectory = store.createScratchFolder("other")) {
      Path builderWheel = scratchDirectory.resolve("other.whl");
      store.materialize(builderWheelDigest, builderWheel);
      Map<String, List<ArchiveDifference>> differencesByMember =
          new ArchiveComparer()
              .compare(builderWheel, localWheel).differences().stream()
                  .collect(
                      Collectors.groupingBy(
                          ArchiveDifference::member, LinkedHashMap::new, Collectors.toList()));
      List<VerificationFinding> findings = new ArrayList<>(result.wheelComparison().findings());
      differencesByMember.forEach((path, differences) ->
          findings.add(
              new VerificationFinding(FindingType.OTHER_BUILDER, path, true, true, differences)
                  .withHeadlineDetail(new FindingHeadlineDetail.BuilderName(builderName))));
      return result.withWheelComparison(result.wheelComparison().withFindings(findings));
    } catch (AsamanException _) {
      return result; // The builder's file is not a valid wheel, so there is nothing to compare.
    } catch (IOException e) {
      throw AsamanException.unreadable(localWheel, e);
    }
  }

  private WheelVerificationResult toVerificationResult(
      WheelRebuildRequest request, WheelReproducibilityResult rebuildResult) {
    boolean matchesRebuild =
        rebuildResult.isReproducible()
            && rebuildResult.sha256().equals(request.wheel().digest().hash());
    List<String> detailLines =
        rebuildResult
            .problem()
            .map(problem ->
                ProblemFormatter.lines(
                    problem instanceof Problem.AtLine locatedProblem
                        ? locatedProblem.problem()
                        : problem))
            .orElseGet(() ->
                rebuildResult.causes().stream()
                    .map(cause ->
                        cause.cause()
                            + ": "
                            + NondeterminismFindingFormatter.formatDetail(cause)
                            + (cause.affectedMembers().isEmpty()
                                ? ""
                                : " (in " + String.join(", ", cause.affectedMembers()) + ")"))
                    .toList());
    if (matchesRebuild && !request.wheel().matchesRecordedHash()) {
      return WheelVerificationResult.ofSyncOutputMismatch(
          DistributionFileId.of(request.wheel().name(), rebuildResult.sha256()),
          "its build record has another hash; run asaman sync");
    }
    return createResult(
        request,
        TamperedWheelDetector.isTampered(request, rebuildResult)
            ? TamperedWheelDetector.createTamperedResult(
                request.wheel(),
                rebuildResult,
                Optional.ofNullable(syncedWheels.get(request))
                    .map(SyncedWheelsToVerify.LocallyBuiltWheel::hint))
            : WheelToSdistStageResult.of(
                matchesRebuild
                    ? WheelMatchLevel.MATCH
                    : rebuildResult.problem().isPresent()
                        ? WheelMatchLevel.UNKNOWN
                        : WheelMatchLevel.DIFFERS,
                !detailLines.isEmpty()
                    ? detailLines.getFirst()
                        + TamperedWheelDetector.describeAddedContent(request.wheel(), rebuildResult)
                            .map("; "::concat)
                            .orElse("")
                    : matchesRebuild ? "" : "your files give " + rebuildResult.filename(),
                rebuildResult.problem().map(WheelWithBuildRecordVerifier::classifyFailure).stream()
                    .toList(),
                Stream.concat(detailLines.stream(), rebuildResult.notes().stream()).toList(),
                List.of()),
        new LocalRebuildSummary(
            "",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            rebuildResult.rebuilds().size(),
            rebuildResult.duration()),
        rebuildResult.buildRecord().filter(_ -> matchesRebuild));
  }

  private static MismatchOrFailureCause classifyFailure(Problem problem) {
    return switch (problem) {
      case Problem.AtLine locatedProblem -> classifyFailure(locatedProblem.problem());
      case Problem.BuildDependencyFailed dependencyFailure ->
          classifyFailure(dependencyFailure.problem());
      case Problem.InvalidPin _, Problem.StaleLock _, Problem.HashMismatch _ ->
          MismatchOrFailureCause.OTHER_INPUTS;
      case Problem.NotFound _ -> MismatchOrFailureCause.NOT_IN_INDEX;
      default ->
          problem.isTransient()
              ? MismatchOrFailureCause.NO_ANSWER
              : MismatchOrFailureCause.BUILD_FAILS;
    };
  }

  private WheelVerificationResult createResult(
      WheelRebuildRequest request,
      WheelToSdistStageResult outcome,
      LocalRebuildSummary rebuildSummary,
      Optional<BuildRecord> rebuildRecord) {
    ExpectedBuildInputs expectedInputs = request.expected();
    UsedRebuildInputs.LockCoverage kind =
        expectedInputs.lockedPins().isPresent()
            ? UsedRebuildInputs.LockCoverage.LOCK
            : expectedInputs.line().isPresent()
                ? UsedRebuildInputs.LockCoverage.SOURCE_ONLY
                : request.inputs().isEmpty()
                    ? UsedRebuildInputs.LockCoverage.NO_LOCK
                    : UsedRebuildInputs.LockCoverage.NOT_IN_LOCK;
    return WheelVerificationResult.of(
            DistributionFileId.of(expectedInputs.wheel(), request.wheel().digest().hash()), outcome)
        .withLocalRebuild(
            rebuildSummary.withInputs(
                new UsedRebuildInputs(
                    kind,
                    expectedInputs.authoritativeFile().toString(),
                    request.wheel().unpinnedOptions(expectedInputs),
                    rebuildRecord,
                    Optional.empty())));
  }
}
