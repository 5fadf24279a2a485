package org.asaman.proof.verify;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.RecordedWheel;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.service.BuildRequest;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.store.Store;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.compare.Comparer;
import org.asaman.proof.evidence.Witnesses;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Difference;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.NotRun;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.recipe.RebuildAttempt;
import org.asaman.proof.stress.FindingText;
import org.asaman.proof.stress.Stress;
import org.asaman.proof.stress.Verdict;

/// Verifies wheels that asaman built, by the records beside them. A record may be a stranger's, so
/// that its source counts only if an index or folder of the user's has it.
record BuildRecordCheck(
    BuildService service,
    BuildRequest request,
    PackageIndex index,
    Optional<Witnesses> witnesses,
    RebuildMode rebuild,
    Listener progress) {
  private static final String NO_SOURCE =
      "the index lacks the source distribution that its build record names; pass the folder that"
          + " has it with --find-links";

  Map<RecordedWheel, VerificationResult> rebuild(List<RecordedWheel> wheels)
      throws InterruptedException {
    Map<RecordedWheel, VerificationResult> results = new HashMap<>();
    Map<RecordedWheel, Votes> votes = new HashMap<>();
    SortedMap<Long, Map<Optional<PinnedToolchain>, List<RecordedWheel>>> left = new TreeMap<>();
    for (RecordedWheel wheel : wheels) {
      witnesses.ifPresent(
          trusted -> votes.put(wheel, trusted.ask(Witnesses.Question.of(wheel.record()))));
      Votes said = votes.get(wheel);
      boolean published = said != null && wheel.isListed(index);
      if (said != null
          && rebuild != RebuildMode.ALWAYS
          && (rebuild == RebuildMode.NEVER || (published && said.suffice()))) {
        VerificationResult result =
            VerificationResult.of(
                    Artifact.of(
                        WheelName.parse(wheel.record().wheel().filename()), wheel.digest().hash()),
                    published ? said.outcome() : new NotRun(NO_SOURCE))
                .with(said);
        results.put(wheel, compared(result, said, wheel.wheel()));
      } else {
        left.computeIfAbsent(wheel.record().inputs().sourceDateEpoch(), _ -> new LinkedHashMap<>())
            .computeIfAbsent(wheel.job().toolchain(), _ -> new ArrayList<>())
            .add(wheel);
      }
    }
    for (var group : left.values().stream().flatMap(groups -> groups.values().stream()).toList()) {
      long epoch = group.getFirst().record().inputs().sourceDateEpoch();
      Stress again = new Stress(Set.of(), false, false, group);
      for (Verdict verdict :
          again.run(
              service,
              request.with(List.of(), request.settings().withEpoch(epoch)),
              false,
              progress)) {
        RecordedWheel wheel =
            group.stream()
                .filter(one -> Stress.isOf(one.release(), verdict))
                .findFirst()
                .orElseThrow();
        VerificationResult result = recorded(verdict, wheel.isPublished(index));
        Votes said = votes.get(wheel);
        results.put(
            wheel, said == null ? result : compared(result.countedWith(said), said, wheel.wheel()));
      }
    }
    witnesses.ifPresent(Witnesses::warnOfUseless);
    return results;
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
    Store store = service.store();
    Path folder = store.temporaryFolder("other");
    try {
      Path theirs = folder.resolve("other.whl");
      store.place(other, theirs, false);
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
    } finally {
      store.discard(folder);
    }
  }

  /// A wheel that was rebuilt as its build record says.
  ///
  /// @param published whether others than the record know its source distribution
  private static VerificationResult recorded(Verdict verdict, boolean published) {
    Result result =
        switch (verdict.result()) {
          case REPRODUCIBLE -> published ? Result.MATCH : Result.UNKNOWN;
          case DIFFERENT -> Result.DIFFERS;
          case UNBUILDABLE -> Result.UNKNOWN;
        };
    List<String> detail =
        verdict
            .problem()
            .map(Wording::lines)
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
    String summary = !detail.isEmpty() ? detail.getFirst() : published ? "" : NO_SOURCE;
    return VerificationResult.of(
            new Artifact(verdict.name(), verdict.version(), verdict.filename(), verdict.sha256()),
            WheelOutcome.of(
                result,
                summary,
                List.of(),
                Stream.concat(detail.stream(), verdict.notes().stream()).toList(),
                List.of()))
        .with(
            new RebuildAttempt(
                "",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                verdict.rebuilds().size(),
                verdict.time()));
  }
}
