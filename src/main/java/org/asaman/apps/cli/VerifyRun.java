package org.asaman.apps.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.apps.report.ReportJson;
import org.asaman.engine.build.Parallel;
import org.asaman.engine.build.RecipeBuilds;
import org.asaman.engine.environment.WheelChoice;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.service.BuildService;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.evidence.Votes;
import org.asaman.proof.evidence.Witnesses;
import org.asaman.proof.verify.Cause;
import org.asaman.proof.verify.HostedWheels;
import org.asaman.proof.verify.Original;
import org.asaman.proof.verify.Pythons;
import org.asaman.proof.verify.Reproducer;
import org.asaman.proof.verify.Reproduction;
import org.asaman.proof.verify.Result;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Verifies wheels that others built, each once: a run that was ended goes on where it was.
///
/// @param conditions all that decides an answer beside the wheel
/// @param toolchain what else may decide one that is not good
record VerifyRun(
    Store store,
    Reproducer reproducer,
    String conditions,
    Supplier<String> toolchain,
    Optional<Witnesses> witnesses,
    Rebuild rebuild,
    boolean ignoresCache,
    Listener listener) {
  private static final JsonMapper JSON = JsonMapper.shared();

  /// The wheels of the user's indexes, as an installer for an interpreter chooses them.
  static HostedWheels hosted(
      BuildService service,
      BuildService.HostedBuilds builds,
      Interpreter interpreter,
      HostedWheels.Kind kind) {
    return new HostedWheels(
        service.store(), builds.index(), new WheelChoice(interpreter::tags), kind);
  }

  /// @param interpreter that the wheels are for
  /// @param ignoresCache whether it verifies again what was verified before
  static VerifyRun of(
      BuildService.HostedBuilds builds,
      Interpreter interpreter,
      HostedWheels hosted,
      int tries,
      Optional<Witnesses> witnesses,
      Rebuild rebuild,
      boolean ignoresCache,
      Listener listener) {
    RecipeBuilds first = builds.builds().getFirst();
    String conditions =
        builds.builds().stream().map(one -> one.interpreter().fingerprint()).toList()
            + String.join(
                " ",
                interpreter.fingerprint(),
                hosted.kind().toString(),
                tries + "",
                first.root().map(root -> root.digest()).toString(),
                builds.index().places().toString());
    return new VerifyRun(
        hosted.store(),
        new Reproducer(hosted.store(), hosted, new Pythons(builds.builds()), tries, listener),
        conditions,
        new Lazy<>(first::toolchain),
        witnesses,
        rebuild,
        ignoresCache,
        listener);
  }

  /// The answers, in the order of what was asked.
  List<JsonNode> run(List<Original> originals, int jobs) throws InterruptedException {
    listener.on(new Event.Planned(originals.size()));
    List<JsonNode> wheels = Parallel.build(jobs, originals, this::verify);
    witnesses.filter(_ -> !originals.isEmpty()).ifPresent(Witnesses::warnOfUseless);
    return wheels;
  }

  JsonNode verify(Original original) throws InterruptedException {
    if (witnesses.isEmpty()) {
      return rebuilt(original);
    }
    Optional<HostedWheels.Published> published = reproducer.hostedWheels().published(original);
    Votes votes = witnesses.get().on(published);
    if (published.isPresent()
        && (rebuild == Rebuild.NEVER || (rebuild == Rebuild.MISSING && votes.suffice()))) {
      listener.on(votes.result().finished(original.release().subject()));
      return attested(published.get(), votes);
    }
    if (rebuild == Rebuild.NEVER) {
      return ReportJson.verified(reproducer.withoutBuilds().reproduce(original));
    }
    JsonNode wheel = rebuilt(original);
    return ReportJson.counted(
        wheel, votes.with(VerifyReport.result(wheel), wheel.path("summary").asString()));
  }

  private JsonNode attested(HostedWheels.Published published, Votes votes) {
    JsonNode wheel = ReportJson.attested(published.wheel(), published.sha256(), votes);
    return reproducer
        .hostedWheels()
        .publisher(published.wheel())
        .map(publisher -> ReportJson.published(wheel, publisher))
        .orElse(wheel);
  }

  private JsonNode rebuilt(Original original) throws InterruptedException {
    Optional<String> question = question(original);
    Optional<JsonNode> before =
        question
            .filter(_ -> !ignoresCache)
            .flatMap(text ->
                store
                    .cached(key(text, true))
                    .or(() -> store.cached(key(text, false)))
                    .map(bytes -> JSON.readTree(new String(bytes, StandardCharsets.UTF_8))));
    if (before.isPresent()) {
      listener.on(VerifyReport.result(before.get()).finished(original.release().subject()));
      return before.get();
    }
    Reproduction found = reproducer.reproduce(original);
    JsonNode wheel = ReportJson.verified(found);
    boolean known =
        !(original instanceof Original.Listed(var _, var hashes, var _))
            || hashes.stream().anyMatch(hash -> hash.hex().equals(found.sha256()));
    if (known && !found.causes().contains(Cause.NO_ANSWER)) {
      boolean good = found.result().compareTo(Result.COMPILED) <= 0;
      question.ifPresent(
          text -> store.cache(key(text, good), wheel.toString().getBytes(StandardCharsets.UTF_8)));
    }
    return wheel;
  }

  /// What wheel is meant, if its bytes are known beforehand.
  private static Optional<String> question(Original original) {
    try {
      return switch (original) {
        case Original.Listed(var release, var hashes, var files) ->
            hashes.isEmpty()
                ? Optional.empty()
                : Optional.of(release + " " + hashes + " " + files.values());
        case Original.OnDisk(var path, var name) ->
            Optional.of(name.fileName() + " " + Digest.ofFile(path));
        case Original.ByRecipe _ -> Optional.empty();
      };
    } catch (IOException e) {
      throw AsamanException.unreadable(((Original.OnDisk) original).path(), e);
    }
  }

  /// What was good stays so; anything else is looked at again the next day, and when something was
  /// installed that it may have lacked.
  private Digest key(String question, boolean good) {
    return Digest.ofUtf8(
        String.join(
            "\n",
            "verify 4 " + Version.text(),
            conditions,
            question,
            good ? "" : LocalDate.now(ZoneOffset.UTC) + toolchain.get()));
  }
}
