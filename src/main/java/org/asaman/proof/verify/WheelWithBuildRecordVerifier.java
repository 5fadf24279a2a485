package org.asaman.proof.verify;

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
import org.asaman.proof.compare.ArchiveComparer;
import org.asaman.proof.evidence.TrustedBuilderVoteCollector;
import org.asaman.proof.input.SyncedWheelsToVerify;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.CheckNotRunResult;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.LocalRebuildSummary;
import org.asaman.proof.recipe.UsedRebuildInputs;
import org.asaman.proof.stress.NondeterminismFindingFormatter;
import org.asaman.proof.stress.WheelReproducibilityResult;
import org.asaman.proof.stress.WheelReproducibilityVerifier;

/// Verifies wheels that asaman built. The user's files decide what each is rebuilt from, and its
/// record must agree with them.
///
/// @param synced the wheels of a synced project, most of which are already rebuilt
record WheelWithBuildRecordVerifier(
    WheelBuildService service,
    PackageIndexClient index,
    Optional<TrustedBuilderVoteCollector> witnesses,
    LocalRebuildPolicy rebuild,
    IdentityHashMap<WheelRebuildRequest, SyncedWheelsToVerify.Own> synced,
    ProgressListener progress) {
  private static final String NO_SOURCE =
      "the index lacks the source distribution that its build record names; pass the folder that"
          + " has it with --find-links";

  private static final int MOST_SHOWN = 20;

  IdentityHashMap<WheelRebuildRequest, WheelVerificationResult> rebuild(
      List<WheelRebuildRequest> builds) throws InterruptedException {
    IdentityHashMap<WheelRebuildRequest, WheelVerificationResult> results = new IdentityHashMap<>();
    IdentityHashMap<WheelRebuildRequest, TrustedBuilderVotes> votes = new IdentityHashMap<>();
    Map<WheelRebuildRequest.BatchKey, List<WheelRebuildRequest>> batches = new LinkedHashMap<>();
    for (WheelRebuildRequest build : builds) {
      WheelWithBuildRecord wheel = build.wheel();
      Optional<WheelReproducibilityResult> finished =
          Optional.ofNullable(synced.get(build)).flatMap(SyncedWheelsToVerify.Own::verdict);
      Optional<WheelVerificationResult> settled =
          refusal(build)
              .map(outcome -> result(build, outcome, LocalRebuildSummary.NONE, Optional.empty()));
      if (settled.isEmpty() && witnesses.isPresent() && wheel.matchesRecordedHash()) {
        TrustedBuilderVotes said =
            witnesses
                .get()
                .ask(TrustedBuilderVoteCollector.Question.of(wheel.record(), build.expected()));
        votes.put(build, said);
        settled = finished.isPresent() ? settled : signed(build, said);
      }
      settled
          .or(() -> finished.map(verdict -> withVotes(build, verdict, votes)))
          .ifPresentOrElse(
              result -> results.put(build, result),
              () -> batches.computeIfAbsent(build.batchKey(), _ -> new ArrayList<>()).add(build));
    }
    for (List<WheelRebuildRequest> batch : batches.values()) {
      Iterator<List<WheelReproducibilityResult>> verdicts = verdicts(batch).iterator();
      for (WheelRebuildRequest build : batch) {
        results.put(build, withVotes(build, verdicts.next().getFirst(), votes));
      }
    }
    witnesses.filter(_ -> !votes.isEmpty()).ifPresent(TrustedBuilderVoteCollector::warnOfUseless);
    return results;
  }

  private WheelVerificationResult withVotes(
      WheelRebuildRequest build,
      WheelReproducibilityResult verdict,
      IdentityHashMap<WheelRebuildRequest, TrustedBuilderVotes> all) {
    WheelVerificationResult result = rebuilt(build, verdict);
    TrustedBuilderVotes votes = all.get(build);
    return votes == null
        ? result
        : compared(result.countedWith(votes), votes, build.wheel().wheel());
  }

  /// The outcome of a wheel whose record or lock contradicts the user's files.
  private static Optional<WheelToSdistStageResult> refusal(WheelRebuildRequest build) {
    ExpectedBuildInputs expected = build.expected();
    WheelWithBuildRecord wheel = build.wheel();
    boolean pinned = expected.isPinned();
    BuildRecord.Inputs inputs = wheel.record().inputs();
    return expected
        .toProblem(
            wheel.wheel(),
            Stream.concat(
                    expected.findMismatches(inputs).stream(),
                    expected.findOverriddenSettings(inputs).stream())
                .toList())
        .map(problem -> {
          Message message =
              problem
                  .message()
                  .withCause(ProblemFormatter.abbreviateList(problem.differences(), MOST_SHOWN));
          if (!pinned && wheel.explicitlyNamed()) {
            throw AsamanException.badFile(wheel.wheel(), message);
          }
          return WheelToSdistStageResult.of(
              pinned ? WheelMatchLevel.DIFFERS : WheelMatchLevel.UNKNOWN,
              message.oneLine(),
              List.of(MismatchOrFailureCause.OTHER_INPUTS),
              problem.differences(),
              List.of());
        })
        .or(() ->
            expected
                .findStaleSettings()
                .map(problem ->
                    new CheckNotRunResult(
                        ProblemFormatter.oneLine(problem),
                        List.of(MismatchOrFailureCause.OTHER_INPUTS),
                        List.of(),
                        List.of())));
  }

  /// What trusted builders signed, if that takes the place of a rebuild.
  private Optional<WheelVerificationResult> signed(
      WheelRebuildRequest build, TrustedBuilderVotes said) {
    Hash sdist = Hash.sha256(build.wheel().record().inputs().sdist().sha256());
    boolean known =
        build
                .expected()
                .line()
                .filter(line -> line.pinsSdist() && line.hashes().contains(sdist))
                .isPresent()
            || (build.isFromIndex() && build.wheel().isSdistOnIndex(index));
    return rebuild == LocalRebuildPolicy.NEVER
            || (rebuild == LocalRebuildPolicy.MISSING && known && said.suffice())
        ? Optional.of(
            compared(
                result(
                        build,
                        known ? said.outcome() : new CheckNotRunResult(NO_SOURCE),
                        LocalRebuildSummary.NONE,
                        Optional.empty())
                    .with(said),
                said,
                build.wheel().wheel()))
        : Optional.empty();
  }

  private List<List<WheelReproducibilityResult>> verdicts(List<WheelRebuildRequest> batch)
      throws InterruptedException {
    Map<Release, WheelWithBuildRecord> given =
        batch.stream()
            .map(WheelRebuildRequest::wheel)
            .collect(
                Collectors.toMap(
                    WheelWithBuildRecord::release,
                    wheel -> wheel,
                    (_, other) -> {
                      throw AsamanException.badFile(
                          other.wheel(),
                          "is of the same version as another",
                          Hint.of("verify it alone"));
                    }));
    boolean sandbox = batch.getFirst().request().sandbox() != SandboxKind.NONE;
    return service.rebuild(
        batch,
        rebuilds ->
            new WheelReproducibilityVerifier(
                rebuilds, Set.of(), false, sandbox, given, List.of(), progress),
        progress);
  }

  /// Shows how the wheels of builders differ that got another one.
  private WheelVerificationResult compared(
      WheelVerificationResult result, TrustedBuilderVotes votes, Path own) {
    WheelVerificationResult compared = result;
    for (TrustedBuilderVotes.Vote vote : votes.votes()) {
      Optional<Digest> other = witnesses.flatMap(all -> all.other(vote, service.store()));
      if (other.isPresent()) {
        compared = compared(compared, own, vote.builder(), other.get());
      }
    }
    return compared;
  }

  private WheelVerificationResult compared(
      WheelVerificationResult result, Path own, String builder, Digest other) {
    DiskCacheStore store = service.store();
    try (ScratchFolder folder = store.createScratchFolder("other")) {
      Path theirs = folder.resolve("other.whl");
      store.materialize(other, theirs);
      Map<String, List<ArchiveDifference>> byMember =
          new ArchiveComparer()
              .compare(theirs, own).differences().stream()
                  .collect(
                      Collectors.groupingBy(
                          ArchiveDifference::member, LinkedHashMap::new, Collectors.toList()));
      List<VerificationFinding> all = new ArrayList<>(result.outcome().findings());
      byMember.forEach((path, lines) ->
          all.add(
              new VerificationFinding(FindingType.OTHER_BUILDER, path, true, true, lines)
                  .naming(new FindingHeadlineDetail.Builder(builder))));
      return result.with(result.outcome().with(all));
    } catch (AsamanException _) {
      return result; // the builder published something that is no wheel
    } catch (IOException e) {
      throw AsamanException.unreadable(own, e);
    }
  }

  private WheelVerificationResult rebuilt(
      WheelRebuildRequest build, WheelReproducibilityResult verdict) {
    boolean same =
        verdict.isReproducible() && verdict.sha256().equals(build.wheel().digest().hash());
    List<String> detail =
        verdict
            .problem()
            .map(problem ->
                ProblemFormatter.lines(
                    problem instanceof Problem.AtLine at ? at.problem() : problem))
            .orElseGet(() ->
                verdict.causes().stream()
                    .map(cause ->
                        cause.influence()
                            + ": "
                            + NondeterminismFindingFormatter.detail(cause)
                            + (cause.members().isEmpty()
                                ? ""
                                : " (in " + String.join(", ", cause.members()) + ")"))
                    .toList());
    if (same && !build.wheel().matchesRecordedHash()) {
      return WheelVerificationResult.notInPlan(
          DistributionFileId.of(build.wheel().name(), verdict.sha256()),
          "its build record has another hash; run asaman sync");
    }
    return result(
        build,
        TamperedWheelDetector.isShownBy(build, verdict)
            ? TamperedWheelDetector.outcome(
                build.wheel(),
                verdict,
                Optional.ofNullable(synced.get(build)).map(SyncedWheelsToVerify.Own::hint))
            : WheelToSdistStageResult.of(
                same
                    ? WheelMatchLevel.MATCH
                    : verdict.problem().isPresent()
                        ? WheelMatchLevel.UNKNOWN
                        : WheelMatchLevel.DIFFERS,
                !detail.isEmpty()
                    ? detail.getFirst()
                        + TamperedWheelDetector.addition(build.wheel(), verdict)
                            .map("; "::concat)
                            .orElse("")
                    : same ? "" : "your files give " + verdict.filename(),
                verdict.problem().map(WheelWithBuildRecordVerifier::cause).stream().toList(),
                Stream.concat(detail.stream(), verdict.notes().stream()).toList(),
                List.of()),
        new LocalRebuildSummary(
            "",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            verdict.rebuilds().size(),
            verdict.time()),
        verdict.record().filter(_ -> same));
  }

  private static MismatchOrFailureCause cause(Problem problem) {
    return switch (problem) {
      case Problem.AtLine located -> cause(located.problem());
      case Problem.BuildDependencyFailed tool -> cause(tool.problem());
      case Problem.InvalidPin _, Problem.StaleLock _, Problem.HashMismatch _ ->
          MismatchOrFailureCause.OTHER_INPUTS;
      case Problem.NotFound _ -> MismatchOrFailureCause.NOT_IN_INDEX;
      default ->
          problem.isTransient()
              ? MismatchOrFailureCause.NO_ANSWER
              : MismatchOrFailureCause.BUILD_FAILS;
    };
  }

  private WheelVerificationResult result(
      WheelRebuildRequest build,
      WheelToSdistStageResult outcome,
      LocalRebuildSummary attempt,
      Optional<BuildRecord> rebuilt) {
    ExpectedBuildInputs expected = build.expected();
    UsedRebuildInputs.Kind kind =
        expected.lockedPins().isPresent()
            ? UsedRebuildInputs.Kind.LOCK
            : expected.line().isPresent()
                ? UsedRebuildInputs.Kind.SOURCE_ONLY
                : build.inputs().isEmpty()
                    ? UsedRebuildInputs.Kind.NO_LOCK
                    : UsedRebuildInputs.Kind.NOT_IN_LOCK;
    return WheelVerificationResult.of(
            DistributionFileId.of(expected.wheel(), build.wheel().digest().hash()), outcome)
        .with(
            attempt.with(
                new UsedRebuildInputs(
                    kind,
                    expected.authoritativeFile().toString(),
                    build.wheel().unpinnedOptions(expected),
                    rebuilt,
                    Optional.empty())));
  }
}
