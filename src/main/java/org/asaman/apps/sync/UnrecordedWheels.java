package org.asaman.apps.sync;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.process.ValueOrProblem;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.records.RecordedBuild;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;

/// Lets `asaman verify` prove a verified file without the wheels, or without their records. It gets
/// both from a build, into the cache. The usual check then takes that build as its rebuild.
final class UnrecordedWheels {
  private final BuildService service;
  private final SyncState state;
  private final Listener listener;
  private final Lazy<Indexes> indexes;
  private final Map<String, List<SyncedWheel>> made = new HashMap<>();
  private final Map<Release, Problem> problems = new HashMap<>();

  UnrecordedWheels(BuildService service, SyncState state, Listener listener) {
    this.service = service;
    this.state = state;
    this.listener = listener;
    this.indexes = new Lazy<>(state::indexes);
  }

  /// Why a release still has no wheel.
  Optional<Problem> problem(Release release) {
    return Optional.ofNullable(problems.get(release));
  }

  /// Gives the plan with the new wheels. One that the folder has stays in it, with the new record.
  SyncPlan complete(Predicate<PlannedWheel> wanted, Lazy<List<Interpreter>> pythons)
      throws InterruptedException {
    for (SyncTarget target : state.plan().targets()) {
      // Only now is it known which wheels of earlier Pythons fit this one too.
      List<PlannedWheel> open =
          state.with(state.plan(), made).of(target).stream()
              .filter(one -> one.step() != PlannedWheel.Step.SHARE && wanted.test(one))
              .toList();
      List<PlannedWheel> published =
          open.stream().filter(one -> one.published().isPresent()).toList();
      List<PlannedWheel> own = open.stream().filter(one -> one.published().isEmpty()).toList();
      keep(
          published,
          Parallel.fetch(published, one -> one.download(indexes.get(), service.store())));
      if (!own.isEmpty()) {
        keep(own, build(target, own, pythons.get()));
      }
    }
    return state.with(state.plan(), made);
  }

  private List<ValueOrProblem<SyncedWheel>> build(
      SyncTarget target, List<PlannedWheel> own, List<Interpreter> pythons)
      throws InterruptedException {
    String version = target.lock().interpreter().version();
    List<ValueOrProblem<RecordedWheel>> built =
        service.record(
            state
                .plan()
                .request()
                .build()
                .only(List.of(), List.of())
                .withPython(RecordedBuild.nearest(pythons, version, version).executable()),
            target.input(),
            own.stream().map(PlannedWheel::build).toList(),
            state.listed().all(),
            listener);
    List<ValueOrProblem<SyncedWheel>> wheels = new ArrayList<>();
    for (int i = 0; i < own.size(); i++) {
      Optional<SyncedWheel> present = own.get(i).wheel().filter(SyncedWheel::exists);
      wheels.add(
          new ValueOrProblem<>(
              built
                  .get(i)
                  .value()
                  .map(fresh ->
                      new SyncedWheel(
                          present.map(SyncedWheel::file).orElse(fresh.wheel()),
                          present.map(SyncedWheel::digest).orElse(fresh.digest()),
                          Optional.of(fresh.record()),
                          SyncedWheel.How.BUILT)),
              built.get(i).problem()));
    }
    return wheels;
  }

  private void keep(List<PlannedWheel> planned, List<ValueOrProblem<SyncedWheel>> results) {
    for (int i = 0; i < planned.size(); i++) {
      PlannedWheel one = planned.get(i);
      results
          .get(i)
          .value()
          .ifPresent(
              made.computeIfAbsent(one.target().python().minor(), _ -> new ArrayList<>())::add);
      results
          .get(i)
          .problem()
          .ifPresent(problem -> problems.put(one.release().orElseThrow(), problem));
    }
  }
}
