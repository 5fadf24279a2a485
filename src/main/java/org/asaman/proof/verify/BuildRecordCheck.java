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
import org.asaman.proof.compare.Comparer;
import org.asaman.proof.evidence.Witnesses;
import org.asaman.proof.input.SyncedWheels;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.NotRun;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.recipe.InputsUsed;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.stress.FindingText;
import org.asaman.proof.stress.Rebuilder;
import org.asaman.proof.stress.Verdict;

/// Verifies wheels that asaman built. The user's files decide what each is rebuilt from, and its
/// record must agree with them.
///
/// @param synced the wheels of a synced project, most of which are already rebuilt
record BuildRecordCheck(
    WheelBuildService service,
    PackageIndexClient index,
    Optional<Witnesses> witnesses,
    RebuildMode rebuild,
    IdentityHashMap<WheelRebuildRequest, SyncedWheels.Own> synced,
    ProgressListener progress) {
  private static final String NO_SOURCE =
      "the index lacks the source distribution that its build record names; pass the folder that"
          + " has it with --find-links";

  private static final int MOST_SHOWN = 20;

  IdentityHashMap<WheelRebuildRequest, VerificationResult> rebuild(List<WheelRebuildRequest> builds)
      throws InterruptedException {
    IdentityHashMap<WheelRebuildRequest, VerificationResult> results = new IdentityHashMap<>();
    IdentityHashMap<WheelRebuildRequest, Votes> votes = new IdentityHashMap<>();
    Map<WheelRebuildRequest.BatchKey, List<WheelRebuildRequest>> batches = new LinkedHashMap<>();
    for (WheelRebuildRequest build : builds) {
      WheelWithBuildRecord wheel = build.wheel();
      Optional<Verdict> finished =
          Optional.ofNullable(synced.get(build)).flatMap(SyncedWheels.Own::verdict);
      Optional<VerificationResult> settled =
          refusal(build)
              .map(outcome -> result(build, outcome, RebuildAttempt.NONE, Optional.empty()));
      if (settled.isEmpty() && witnesses.isPresent() && wheel.matchesRecordedHash()) {
        Votes said = witnesses.get().ask(Witnesses.Question.of(wheel.record(), build.expected()));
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
      Iterator<List<Verdict>> verdicts = verdicts(batch).iterator();
      for (WheelRebuildRequest build : batch) {
        results.put(build, withVotes(build, verdicts.next().getFirst(), votes));
      }
    }
    witnesses.filter(_ -> !votes.isEmpty()).ifPresent(Witnesses::warnOfUseless);
    return results;
  }

  private VerificationResult withVotes(
      WheelRebuildRequest build, Verdict verdict, IdentityHashMap<WheelRebuildRequest, Votes> all) {
    VerificationResult result = rebuilt(build, verdict);
    Votes votes = all.get(build);
    return votes == null
        ? result
        : compared(result.countedWith(votes), votes, build.wheel().wheel());
  }

  /// The outcome of a wheel whose record or lock contradicts the user's files.
  private static Optional<WheelOutcome> refusal(WheelRebuildRequest build) {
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
          return WheelOutcome.of(
              pinned ? Result.DIFFERS : Result.UNKNOWN,
              message.oneLine(),
              List.of(Cause.OTHER_INPUTS),
              problem.differences(),
              List.of());
        })
        .or(() ->
            expected
                .findStaleSettings()
                .map(problem ->
                    new NotRun(
                        ProblemFormatter.oneLine(problem),
                        List.of(Cause.OTHER_INPUTS),
                        List.of(),
                        List.of())));
  }

  /// What trusted builders signed, if that takes the place of a rebuild.
  private Optional<VerificationResult> signed(WheelRebuildRequest build, Votes said) {
    Hash sdist = Hash.sha256(build.wheel().record().inputs().sdist().sha256());
    boolean known =
        build
                .expected()
                .line()
                .filter(line -> line.pinsSdist() && line.hashes().contains(sdist))
                .isPresent()
            || (build.isFromIndex() && build.wheel().isSdistOnIndex(index));
    return rebuild == RebuildMode.NEVER
            || (rebuild == RebuildMode.MISSING && known && said.suffice())
        ? Optional.of(
            compared(
                result(
                        build,
                        known ? said.outcome() : new NotRun(NO_SOURCE),
                        RebuildAttempt.NONE,
                        Optional.empty())
                    .with(said),
                said,
                build.wheel().wheel()))
        : Optional.empty();
  }

  private List<List<Verdict>> verdicts(List<WheelRebuildRequest> batch)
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
        rebuilds -> new Rebuilder(rebuilds, Set.of(), false, sandbox, given, List.of(), progress),
        progress);
  }

  /// Shows how the wheels of builders differ that got another one.
  private VerificationResult compared(VerificationResult result, Votes votes, Path own) {
    VerificationResult compared = result;
    for (Votes.Vote vote : votes.votes()) {
      Optional<Digest> other = witnesses.flatMap(all -> all.other(vote, service.store()));
      if (other.isPresent()) {
        compared = compared(compared, own, vote.builder(), other.get());
      }
    }
    return compared;
  }

  private VerificationResult compared(
      VerificationResult result, Path own, String builder, Digest other) {
    DiskCacheStore store = service.store();
    try (ScratchFolder folder = store.createScratchFolder("other")) {
      Path theirs = folder.resolve("other.whl");
      store.materialize(other, theirs);
      Map<String, List<Difference>> byMember =
          new Comparer()
              .compare(theirs, own).differences().stream()
                  .collect(
                      Collectors.groupingBy(
                          Difference::member, LinkedHashMap::new, Collectors.toList()));
      List<Finding> all = new ArrayList<>(result.outcome().findings());
      byMember.forEach((path, lines) ->
          all.add(
              new Finding(Rule.OTHER_BUILDER, path, true, true, lines)
                  .naming(new Fact.Builder(builder))));
      return result.with(result.outcome().with(all));
    } catch (AsamanException _) {
      return result; // the builder published something that is no wheel
    } catch (IOException e) {
      throw AsamanException.unreadable(own, e);
    }
  }

  private VerificationResult rebuilt(WheelRebuildRequest build, Verdict verdict) {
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
                            + FindingText.detail(cause)
                            + (cause.members().isEmpty()
                                ? ""
                                : " (in " + String.join(", ", cause.members()) + ")"))
                    .toList());
    if (same && !build.wheel().matchesRecordedHash()) {
      return VerificationResult.notInPlan(
          Artifact.of(build.wheel().name(), verdict.sha256()),
          "its build record has another hash; run asaman sync");
    }
    return result(
        build,
        ChangedWheel.isShownBy(build, verdict)
            ? ChangedWheel.outcome(
                build.wheel(),
                verdict,
                Optional.ofNullable(synced.get(build)).map(SyncedWheels.Own::hint))
            : WheelOutcome.of(
                same
                    ? Result.MATCH
                    : verdict.problem().isPresent() ? Result.UNKNOWN : Result.DIFFERS,
                !detail.isEmpty()
                    ? detail.getFirst()
                        + ChangedWheel.addition(build.wheel(), verdict).map("; "::concat).orElse("")
                    : same ? "" : "your files give " + verdict.filename(),
                verdict.problem().map(BuildRecordCheck::cause).stream().toList(),
                Stream.concat(detail.stream(), verdict.notes().stream()).toList(),
                List.of()),
        new RebuildAttempt(
            "",
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            verdict.rebuilds().size(),
            verdict.time()),
        verdict.record().filter(_ -> same));
  }

  private static Cause cause(Problem problem) {
    return switch (problem) {
      case Problem.AtLine located -> cause(located.problem());
      case Problem.BuildDependencyFailed tool -> cause(tool.problem());
      case Problem.InvalidPin _, Problem.StaleLock _, Problem.HashMismatch _ -> Cause.OTHER_INPUTS;
      case Problem.NotFound _ -> Cause.NOT_IN_INDEX;
      default -> problem.isTransient() ? Cause.NO_ANSWER : Cause.BUILD_FAILS;
    };
  }

  private VerificationResult result(
      WheelRebuildRequest build,
      WheelOutcome outcome,
      RebuildAttempt attempt,
      Optional<BuildRecord> rebuilt) {
    ExpectedBuildInputs expected = build.expected();
    InputsUsed.Kind kind =
        expected.lockedPins().isPresent()
            ? InputsUsed.Kind.LOCK
            : expected.line().isPresent()
                ? InputsUsed.Kind.SOURCE_ONLY
                : build.inputs().isEmpty() ? InputsUsed.Kind.NO_LOCK : InputsUsed.Kind.NOT_IN_LOCK;
    return VerificationResult.of(
            Artifact.of(expected.wheel(), build.wheel().digest().hash()), outcome)
        .with(
            attempt.with(
                new InputsUsed(
                    kind,
                    expected.authoritativeFile().toString(),
                    build.wheel().unpinnedOptions(expected),
                    rebuilt,
                    Optional.empty())));
  }
}
