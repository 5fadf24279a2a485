package org.asaman.apps.sync;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.event.Listener;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.process.ValueOrProblem;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.records.RecordedBuild;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.LfsPointer;
import org.asaman.formats.requirements.Release;

/// Lets `asaman verify` prove a verified file without the wheels, or without their records. It gets
/// both from a build, into the cache. The usual check then takes that build as its rebuild.
final class UnrecordedWheels {
  private final BuildService service;
  private final SyncState state;
  private final boolean outsideGit;
  private final EarlierSync earlier;
  private final Listener listener;
  private final Lazy<Indexes> indexes;
  private final Map<PythonTarget, List<SyncedWheel>> made = new HashMap<>();
  private final Map<Release, Problem> problems = new HashMap<>();

  UnrecordedWheels(BuildService service, SyncState found, EarlierSync earlier, Listener listener) {
    this.service = service;
    this.outsideGit = isOutsideGit(found);
    this.state = outsideGit ? found.withOffers(onlyListed(found)) : found;
    this.earlier = earlier;
    this.listener = listener;
    this.indexes = new Lazy<>(state::indexes);
  }

  /// Whether the settings or the folder show that the wheels are not committed. A committed folder
  /// has records, and must be complete.
  static boolean isOutsideGit(SyncState state) {
    Path folder = state.plan().request().wheels();
    if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS) && !Files.isDirectory(folder)) {
      return false; // an installer could read links from such a file
    }
    return state.plan().request().source().settings().option("--wheels-from").isPresent()
        || state.present().all().stream().noneMatch(wheel -> WheelFolder.hasRecord(wheel.file()));
  }

  private static boolean lacksRecord(PlannedWheel one) {
    return one.wheel()
        .filter(wheel ->
            wheel.exists()
                && (one.published().isPresent()
                    || WheelFolder.hasRecord(wheel.file())
                    || LfsPointer.is(wheel.file())))
        .isEmpty();
  }

  /// The wheels that the verified file names, and that the folder lacks. `--since` needs no more of
  /// an unchanged one.
  private static List<SyncedWheel> onlyListed(SyncState state) {
    SyncRequest request = state.plan().request();
    return state.plan().obtainable().stream()
        .filter(one -> one.wheel().isEmpty())
        .flatMap(one -> state.listed().wanted(one, request).stream())
        .map(wheel ->
            new SyncedWheel(
                request.wheels().resolve(wheel.fileName().orElseThrow()),
                new Digest(wheel.hash().hex(), wheel.mostBytes()),
                Optional.empty(),
                SyncedWheel.How.LISTED))
        .toList();
  }

  SyncPlan plan() {
    return state.with(state.plan(), made);
  }

  boolean needsBuild(PlannedWheel one) {
    return one.step() != PlannedWheel.Step.SHARE
        && (outsideGit || one.wheel().isPresent())
        && lacksRecord(one)
        && !earlier.has(one, state.listed());
  }

  /// Whether it is a new build that takes the place of a missing wheel, and has none of its hashes.
  boolean isUnlisted(SyncedWheel wheel) {
    Release release = wheel.name().release();
    return wheel.how() == SyncedWheel.How.BUILT
        && state.present().of(release).noneMatch(one -> one.file().equals(wheel.file()))
        && state.listed().has(release)
        && !state.listed().has(wheel);
  }

  /// Why a release still has no wheel.
  Optional<Problem> problem(Release release) {
    return Optional.ofNullable(problems.get(release));
  }

  /// Gives the plan with the new wheels. One that the folder has stays in it, with the new record.
  SyncPlan complete(Lazy<List<Interpreter>> pythons) throws InterruptedException {
    for (SyncTarget target : state.plan().targets()) {
      // Only now is it known which wheels of earlier targets fit this one too.
      List<PlannedWheel> open = plan().of(target).stream().filter(this::needsBuild).toList();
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
    return plan();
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
          .ifPresent(made.computeIfAbsent(one.target().key(), _ -> new ArrayList<>())::add);
      results
          .get(i)
          .problem()
          .ifPresent(problem -> problems.put(one.release().orElseThrow(), problem));
    }
  }
}
