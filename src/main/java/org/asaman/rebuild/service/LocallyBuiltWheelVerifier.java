package org.asaman.rebuild.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.plan.buildrecord.BuildRecordComparison;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.build.plan.buildrecord.RecordedBuild;
import org.asaman.build.plan.buildrecord.WheelRebuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.compare.diff.ArchiveComparer;
import org.asaman.check.compare.diff.ArchiveComparisonResult;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.check.result.recipe.LocalRebuildSummary;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.rebuild.reproducibility.NondeterminismFindingFormatter;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;
import org.asaman.rebuild.reproducibility.WheelReproducibilityVerifier;

/// Verifies wheels that asaman built, by rebuilding them from the user's lock file and settings.
/// Each wheel's build record must agree with those files.
///
/// @param syncedWheels the wheels from `asaman sync`, each with its rebuild result if one already
///   exists
record LocallyBuiltWheelVerifier(
    WheelBuildService buildService,
    PackageIndexClient index,
    Optional<TrustedBuilders> trustedBuilders,
    WhenToRebuildWheelLocally rebuildPolicy,
    IdentityHashMap<WheelRebuildRequest, WheelsFromAsamanSync.LocallyBuiltWheel> syncedWheels,
    ProgressListener listener) {
  private static final Message MISSING_SDIST_MESSAGE =
      Message.of(
          "the source distribution that the wheel was built from is not on the index",
          Hint.of("pass `--find-links` with the directory that has it"));

  private static final int MAX_DIFFERENCES_SHOWN = 20;

  IdentityHashMap<WheelRebuildRequest, WheelVerificationResult> verifyAll(
      List<WheelRebuildRequest> requests) throws InterruptedException {
    IdentityHashMap<WheelRebuildRequest, WheelVerificationResult> results = new IdentityHashMap<>();
    IdentityHashMap<WheelRebuildRequest, TrustedBuilderResults> builderResultsByRequest =
        new IdentityHashMap<>();
    Map<WheelRebuildRequest.BatchKey, List<WheelRebuildRequest>> batches = new LinkedHashMap<>();
    for (WheelRebuildRequest request : requests) {
      WheelWithBuildRecord wheel = request.wheel();
      Optional<WheelReproducibilityResult> earlierRebuild =
          Optional.ofNullable(syncedWheels.get(request))
              .flatMap(WheelsFromAsamanSync.LocallyBuiltWheel::rebuildResult);
      Optional<WheelToSdistComparisonResult> mismatch = findInputMismatch(request);
      if (mismatch.isPresent()) {
        results.put(
            request,
            createResult(request, mismatch.get(), LocalRebuildSummary.NONE, Optional.empty()));
        continue;
      }
      if (trustedBuilders.isPresent() && wheel.matchesRecordedHash()) {
        builderResultsByRequest.put(
            request,
            trustedBuilders.get().collectForBuiltWheel(wheel.record(), request.expected()));
      }
      earlierRebuild
          .map(rebuildResult ->
              combineWithBuilderResults(request, rebuildResult, builderResultsByRequest))
          .or(() ->
              Optional.ofNullable(builderResultsByRequest.get(request))
                  .flatMap(builderResults -> verifyFromAttestations(request, builderResults)))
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
            combineWithBuilderResults(
                request, rebuildResults.next().getFirst(), builderResultsByRequest));
      }
    }
    trustedBuilders
        .filter(_ -> !builderResultsByRequest.isEmpty())
        .ifPresent(TrustedBuilders::warnOfBuildersWithoutAttestations);
    return results;
  }

  private WheelVerificationResult combineWithBuilderResults(
      WheelRebuildRequest request,
      WheelReproducibilityResult rebuildResult,
      IdentityHashMap<WheelRebuildRequest, TrustedBuilderResults> builderResultsByRequest) {
    WheelVerificationResult result = toVerificationResult(request, rebuildResult);
    TrustedBuilderResults builderResults = builderResultsByRequest.get(request);
    return builderResults == null
        ? result
        : addBuilderDifferences(
            result.withBuilderAndLocalResults(builderResults),
            builderResults,
            request.wheel().wheel());
  }

  /// Returns a failure if the inputs recorded for the wheel's build contradict the user's
  /// requirements or settings.
  private Optional<WheelToSdistComparisonResult> findInputMismatch(WheelRebuildRequest request) {
    ExpectedBuildInputs expectedInputs = request.expected();
    WheelWithBuildRecord wheel = request.wheel();
    boolean isPinned = expectedInputs.isPinned();
    BuildRecord.Inputs inputs = wheel.record().inputs();
    List<BuildRecordComparison.Mismatch> mismatches =
        new ArrayList<>(expectedInputs.findMismatches(inputs));
    mismatches.addAll(expectedInputs.findOverriddenSettings(inputs));
    return expectedInputs
        .toProblem(wheel.wheel(), mismatches)
        .map(problem -> {
          List<String> details =
              ProblemFormatter.abbreviateLines(problem.differences(), MAX_DIFFERENCES_SHOWN);
          Message message = problem.message().withDetails(details);
          if (!isPinned && wheel.explicitlyNamed()) {
            throw AsamanException.badFile(wheel.wheel(), message);
          }
          return WheelToSdistComparisonResult.ofFailure(
              isPinned ? WheelMatchLevel.DIFFERS : WheelMatchLevel.UNKNOWN,
              isPinned && isInSyncedProject(request)
                  ? message
                      .withoutHints()
                      .withHints(Hint.of("delete " + wheel.wheel()), SyncedProjectHints.THEN_SYNC)
                  : message,
              List.of(VerificationResultCause.OTHER_INPUTS),
              problem.differences());
        })
        .or(() ->
            expectedInputs
                .findStaleSettings()
                .map(LocallyBuiltWheelVerifier::toStaleSettingsFailure));
  }

  private static WheelToSdistComparisonResult toStaleSettingsFailure(Problem problem) {
    return WheelToSdistComparisonResult.ofFailure(
        WheelMatchLevel.UNKNOWN, describe(problem), VerificationResultCause.OTHER_INPUTS);
  }

  /// Returns true if the wheel belongs to a project that uses `asaman sync`.
  private boolean isInSyncedProject(WheelRebuildRequest request) {
    // Check the settings too, because `syncedWheels` lacks a wheel that the user passed by its
    // path.
    return syncedWheels.containsKey(request)
        || !request.expected().installer().config().syncConfigs().isEmpty();
  }

  private static Message describe(Problem problem) {
    return ProblemFormatter.message(
        problem instanceof Problem.AtLine locatedProblem ? locatedProblem.problem() : problem);
  }

  /// Returns a result based on the attestations of trusted builders, or empty if the rebuild policy
  /// requires a local rebuild.
  private Optional<WheelVerificationResult> verifyFromAttestations(
      WheelRebuildRequest request, TrustedBuilderResults builderResults) {
    Hash sdistHash = Hash.sha256(request.wheel().record().inputs().sdist().sha256());
    boolean isKnownSdist =
        request
                .expected()
                .line()
                .filter(line -> line.pinsSdist() && line.hashes().contains(sdistHash))
                .isPresent()
            || (request.isFromIndex() && request.wheel().isSdistOnIndex(index));
    boolean skipsRebuild =
        rebuildPolicy == WhenToRebuildWheelLocally.NEVER
            || (rebuildPolicy == WhenToRebuildWheelLocally.MISSING
                && isKnownSdist
                && builderResults.reachesQuorum());
    if (!skipsRebuild) {
      return Optional.empty();
    }
    WheelToSdistComparisonResult outcome =
        isKnownSdist
            ? builderResults.toComparisonResult()
            : WheelToSdistComparisonResult.ofFailure(
                WheelMatchLevel.UNKNOWN, MISSING_SDIST_MESSAGE);
    return Optional.of(
        addBuilderDifferences(
            createResult(request, outcome, LocalRebuildSummary.NONE, Optional.empty())
                .withBuilderResults(builderResults),
            builderResults,
            request.wheel().wheel()));
  }

  private List<List<WheelReproducibilityResult>> rebuildBatch(List<WheelRebuildRequest> batch)
      throws InterruptedException {
    Map<Release, WheelWithBuildRecord> wheelsByRelease = new HashMap<>();
    for (WheelRebuildRequest request : batch) {
      Path file = request.wheel().wheel();
      WheelWithBuildRecord other = wheelsByRelease.put(request.wheel().release(), request.wheel());
      if (other != null) {
        throw AsamanException.badFile(
            file,
            Message.of("another wheel in this run has the same name and version")
                .withDetail("the other wheel: " + other.wheel())
                .withHints(
                    Hint.command("to verify this one separately, run", "asaman", "verify", file)));
      }
    }
    boolean usesSandbox = batch.getFirst().request().sandbox() != SandboxKind.NONE;
    return buildService.rebuild(
        batch,
        rebuilds ->
            new WheelReproducibilityVerifier(
                rebuilds, Set.of(), false, usesSandbox, wheelsByRelease, List.of(), listener),
        listener);
  }

  /// Returns the result with added findings that show how the trusted builders' wheels differ from
  /// the local wheel.
  private WheelVerificationResult addBuilderDifferences(
      WheelVerificationResult result, TrustedBuilderResults builderResults, Path localWheel) {
    List<VerificationFinding> findings = new ArrayList<>(result.wheelComparison().findings());
    for (TrustedBuilderResults.BuilderResult vote : builderResults.votes()) {
      trustedBuilders
          .flatMap(fetcher -> fetcher.downloadDifferingWheel(vote, buildService.store()))
          .ifPresent(digest -> findings.addAll(compareWheels(vote.builder(), digest, localWheel)));
    }
    return result.withWheelComparison(result.wheelComparison().withFindings(findings));
  }

  private List<VerificationFinding> compareWheels(
      String builderName, Digest builderWheelDigest, Path localWheel) {
    DiskCacheStore store = buildService.store();
    try (ScratchFolder scratchDirectory = store.createScratchFolder("other")) {
      Path builderWheel = scratchDirectory.resolve("other.whl");
      store.materialize(builderWheelDigest, builderWheel);
      ArchiveComparisonResult comparison = new ArchiveComparer().compare(builderWheel, localWheel);
      List<VerificationFinding> findings = new ArrayList<>();
      comparison.differences().stream()
          .collect(
              Collectors.groupingBy(
                  ArchiveDifference::member, LinkedHashMap::new, Collectors.toList()))
          .forEach((path, differences) ->
              findings.add(
                  new VerificationFinding(FindingType.OTHER_BUILDER, path, true, true, differences)
                      .withMessageDetail(new VerificationFindingDetail.BuilderName(builderName))));
      return List.copyOf(findings);
    } catch (AsamanException _) {
      return List.of(); // The builder's file is not a valid wheel, so there is nothing to compare.
    } catch (IOException e) {
      throw AsamanException.unreadable(localWheel, e);
    }
  }

  private WheelVerificationResult toVerificationResult(
      WheelRebuildRequest request, WheelReproducibilityResult rebuildResult) {
    boolean matchesRebuild =
        rebuildResult.isReproducible()
            && rebuildResult.sha256().equals(request.wheel().digest().hash());
    if (matchesRebuild && !request.wheel().matchesRecordedHash()) {
      return WheelVerificationResult.ofSyncOutputMismatch(
          DistributionFileId.of(request.wheel().name(), rebuildResult.sha256()),
          Message.of(
                  "the wheel's build record (.build.json) lists the wrong hash",
                  Hint.command("to write it again, run", "asaman", "sync"))
              .withDetail("the wheel itself matches its rebuild from source"));
    }
    return createResult(
        request,
        matchesRebuild
            ? WheelToSdistComparisonResult.of(
                WheelMatchLevel.MATCH, "", List.of(), rebuildResult.notes(), List.of())
            : explainFailure(request, rebuildResult),
        new LocalRebuildSummary(
            "",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            rebuildResult.rebuilds().size(),
            rebuildResult.duration()),
        rebuildResult.buildRecord().filter(_ -> matchesRebuild));
  }

  private WheelToSdistComparisonResult explainFailure(
      WheelRebuildRequest request, WheelReproducibilityResult rebuildResult) {
    if (TamperedWheelDetector.isTampered(request, rebuildResult)) {
      return TamperedWheelDetector.createTamperedResult(
          request.wheel(),
          rebuildResult,
          Optional.ofNullable(syncedWheels.get(request))
              .map(WheelsFromAsamanSync.LocallyBuiltWheel::hintsIfModified)
              .orElse(List.of()));
    }
    if (rebuildResult.problem().isPresent()) {
      Problem problem = rebuildResult.problem().get();
      Stream<String> errorLines =
          ProblemFormatter.messages(problem).stream()
              .flatMap(error -> error.withoutHints().lines().stream());
      return WheelToSdistComparisonResult.ofFailure(
          WheelMatchLevel.UNKNOWN,
          describe(problem),
          List.of(classifyFailure(problem)),
          Stream.concat(errorLines, rebuildResult.notes().stream()).toList());
    }
    List<String> causes =
        rebuildResult.causes().stream()
            .map(cause ->
                cause.cause()
                    + ": "
                    + NondeterminismFindingFormatter.formatDetail(cause)
                    + (cause.affectedMembers().isEmpty()
                        ? ""
                        : " (in " + String.join(", ", cause.affectedMembers()) + ")"))
            .toList();
    Message message =
        Message.of("the wheel does not match its rebuild")
            .withCause(
                causes.isEmpty()
                    ? "your lock file and settings produce " + rebuildResult.filename()
                    : causes.getFirst())
            .withDetails(
                TamperedWheelDetector.describeAddedContent(request.wheel(), rebuildResult).stream()
                    .toList())
            .withHints(
                Hint.of("find out why the builds differ before you install the wheel"),
                suggestStress(request));
    return WheelToSdistComparisonResult.ofFailure(
        WheelMatchLevel.DIFFERS,
        message,
        List.of(),
        Stream.concat(causes.stream(), rebuildResult.notes().stream()).toList());
  }

  /// Returns a hint to run `asaman stress`. That command takes no package name, so the hint passes
  /// the lock or requirements file, or else asks the user to pass the sdist.
  private static Hint suggestStress(WheelRebuildRequest request) {
    return request.inputs().stream()
        .map(InterpreterFilteredRequirements::path)
        .findFirst()
        .filter(_ -> request.expected().line().isPresent())
        .map(input -> Hint.command("to see if the build varies, run", "asaman", "stress", input))
        .orElse(
            Hint.of("to see if the build varies, pass its source distribution to `asaman stress`"));
  }

  private static VerificationResultCause classifyFailure(Problem problem) {
    return switch (problem) {
      case Problem.AtLine locatedProblem -> classifyFailure(locatedProblem.problem());
      case Problem.BuildDependencyFailed dependencyFailure ->
          classifyFailure(dependencyFailure.problem());
      case Problem.InvalidPin _, Problem.StaleLock _, Problem.HashMismatch _ ->
          VerificationResultCause.OTHER_INPUTS;
      case Problem.NotFound _ -> VerificationResultCause.NOT_IN_INDEX;
      default ->
          problem.isTransient()
              ? VerificationResultCause.NO_ANSWER
              : VerificationResultCause.BUILD_FAILS;
    };
  }

  private WheelVerificationResult createResult(
      WheelRebuildRequest request,
      WheelToSdistComparisonResult outcome,
      LocalRebuildSummary rebuildSummary,
      Optional<BuildRecord> rebuildRecord) {
    ExpectedBuildInputs expectedInputs = request.expected();
    BuildInputOrigin.LockStatus lockStatus =
        expectedInputs.lockedPins().isPresent()
            ? BuildInputOrigin.LockStatus.LOCK
            : expectedInputs.line().isPresent()
                ? BuildInputOrigin.LockStatus.SOURCE_ONLY
                : request.inputs().isEmpty()
                    ? BuildInputOrigin.LockStatus.NO_LOCK
                    : BuildInputOrigin.LockStatus.NOT_IN_LOCK;
    return WheelVerificationResult.of(
            DistributionFileId.of(expectedInputs.wheel(), request.wheel().digest().hash()), outcome)
        .withLocalRebuild(
            rebuildSummary.withProvenance(
                new BuildInputOrigin(
                    lockStatus,
                    expectedInputs.authoritativeFile().toString(),
                    new RecordedBuild(request.wheel()).unpinnedOptions(expectedInputs),
                    rebuildRecord,
                    Optional.empty())));
  }
}
