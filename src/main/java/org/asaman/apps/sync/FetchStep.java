package org.asaman.apps.sync;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.index.WheelPlace;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;

/// Fetches the missing wheels whose hashes the verified file lists, into the cache. That needs no
/// record, compiler or sandbox.
final class FetchStep {
  private static final int MOST_NAMED = 5;

  private final SyncState state;
  private final SyncRequest request;
  private final Store store;
  private final Listener log;
  private final Lazy<Indexes> indexes;
  private final List<WheelPlace> places;

  FetchStep(SyncState state, Listener log) {
    this.state = state;
    this.request = state.plan().request();
    this.store = state.planner().host().store();
    this.log = log;
    this.indexes = new Lazy<>(state::indexes);
    this.places =
        request.supply().places().stream()
            .map(address ->
                new WheelPlace(
                    address,
                    () -> indexes.get().configuration().get(),
                    state.planner().host().environment(),
                    store,
                    log))
            .toList();
  }

  /// Why one place did not give a wheel.
  private record Refusal(WheelPlace place, WheelPlace.Miss miss) {}

  private record Result(
      PlannedWheel planned, Optional<SyncedWheel> wheel, List<Refusal> refusals) {}

  /// Gives the state with the fetched wheels. With `--no-build`, it throws if any needs a build.
  SyncState run() throws InterruptedException {
    if (places.isEmpty() && request.supply().mayBuild()) {
      return state;
    }
    refuseBuilds(state.plan(), List.of(), List.of());
    Map<WheelPlace.Wanted, PlannedWheel> wanted = new LinkedHashMap<>();
    state
        .plan()
        .obtainable()
        .forEach(one ->
            state.listed().wanted(one, request).forEach(wheel -> wanted.putIfAbsent(wheel, one)));
    log.on(new Event.Stage("fetching wheels"));
    List<Result> results =
        Parallel.fetch(List.copyOf(wanted.entrySet()), one -> fetch(one.getValue(), one.getKey()));
    SyncState fetched =
        state.withOffers(results.stream().flatMap(one -> one.wheel().stream()).toList());
    Set<String> toBuild =
        fetched.plan().with(PlannedWheel.Step.BUILD).stream()
            .map(PlannedWheel::subject)
            .collect(Collectors.toCollection(TreeSet::new));
    List<String> reasons =
        reasons(results.stream().filter(one -> toBuild.contains(one.planned().subject())).toList());
    List<String> otherPins = new ArrayList<>(toBuild);
    otherPins.removeAll(wanted.values().stream().map(PlannedWheel::subject).toList());
    refuseBuilds(
        fetched.plan(),
        List.copyOf(toBuild),
        Stream.concat(
                reasons.stream(),
                otherPins.isEmpty() || places.isEmpty()
                    ? Stream.empty()
                    : Stream.of(
                        Wording.some(otherPins, MOST_NAMED)
                            + ": "
                            + request.verifiedFile()
                            + " has no hash for the present lock and settings"))
            .toList());
    reasons.forEach(reason -> log.on(new Event.Note("building " + reason)));
    return fetched;
  }

  /// The check of `--no-build`.
  static void refuseBuilds(SyncPlan plan, List<String> toBuild, List<String> reasons) {
    SyncRequest request = plan.request();
    if (request.supply().mayBuild()) {
      return;
    }
    if (!plan.lock().isEmpty()) {
      throw new AsamanException(
          new Problem.Outdated(
              request.lockFile().toString(),
              "is not up to date, and locking starts builds",
              plan.lock().stream().map(LockStatus.Difference::text).distinct().toList(),
              "run asaman sync without --no-build, and commit what it changes"));
    }
    if (!toBuild.isEmpty()) {
      throw new AsamanException(
          new Problem.Outdated(
              request.wheels().toString(),
              "lacks " + Wording.some(toBuild, MOST_NAMED) + ", and --no-build builds nothing",
              reasons,
              request.supply().hasPlaces()
                  ? "run asaman sync without --no-build, commit what it changes, and upload the wheels"
                  : "name the place of your wheels with --wheels-from"));
    }
  }

  private Result fetch(PlannedWheel planned, WheelPlace.Wanted wanted) throws InterruptedException {
    List<Refusal> refusals = new ArrayList<>();
    for (WheelPlace place : places) {
      switch (place.fetch(wanted)) {
        case WheelPlace.Miss miss -> refusals.add(new Refusal(place, miss));
        case WheelPlace.Found(String fileName, Digest content) -> {
          SyncedWheel wheel = SyncedWheel.stored(store, fileName, content, SyncedWheel.How.FETCHED);
          // Here the place chose the name, and a name says which Pythons install a wheel.
          if (wanted.fileName().isPresent() || wheel.hasItsName()) {
            return new Result(planned, Optional.of(wheel), List.of());
          }
          refusals.add(new Refusal(place, WheelPlace.Miss.ABSENT));
        }
      }
    }
    // If the index fails too, the step that builds reports it beside the other failures.
    return new Result(
        planned,
        planned.published().isPresent()
            ? planned.download(indexes.get(), store).value()
            : Optional.empty(),
        refusals);
  }

  /// A line for each place and reason.
  private static List<String> reasons(List<Result> results) {
    Map<Refusal, Set<String>> subjects = new LinkedHashMap<>();
    for (Result result : results) {
      result
          .refusals()
          .forEach(refusal ->
              subjects
                  .computeIfAbsent(refusal, _ -> new TreeSet<>())
                  .add(result.planned().subject()));
    }
    return subjects.entrySet().stream()
        .map(one ->
            Wording.some(List.copyOf(one.getValue()), MOST_NAMED) + ": " + text(one.getKey()))
        .toList();
  }

  private static String text(Refusal refusal) {
    String detail = refusal.miss().detail();
    return switch (refusal.miss().reason()) {
          case ABSENT -> "absent from ";
          case OTHER_HASH -> "another hash in ";
          case NO_LOGIN -> "no login for ";
          case NO_ANSWER -> "no answer from ";
        }
        + refusal.place()
        + (detail.isEmpty() ? "" : ": " + detail);
  }
}
