package org.asaman.apps.sync;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.run.Outcome;
import org.asaman.engine.store.Resource;
import org.asaman.engine.store.Store;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Says what a run will do, and names its long compilations before they start.
final class WorkAhead implements Listener {
  private static final Set<ProjectName> KNOWN_AS_LONG =
      Resource.text(WorkAhead.class, "long-builds.txt")
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(ProjectName::of)
          .collect(Collectors.toSet());

  private final SyncPlan plan;
  private final Offers offers;
  private final Store store;
  private final Listener shown;
  private final Set<ProjectName> named = ConcurrentHashMap.newKeySet();

  WorkAhead(SyncPlan plan, Offers offers, Store store, Listener shown) {
    this.plan = plan;
    this.offers = offers;
    this.store = store;
    this.shown = shown;
  }

  /// Says nothing if no wheel is missing.
  void announce() throws InterruptedException {
    Map<String, PlannedWheel> packages = new TreeMap<>();
    plan.wheels()
        .forEach(wheel ->
            packages.merge(wheel.subject(), wheel, (one, other) -> one.isMissing() ? one : other));
    if (packages.values().stream().noneMatch(PlannedWheel::isMissing)) {
      return;
    }
    List<PlannedWheel> built =
        packages.values().stream().filter(one -> one.step() == PlannedWheel.Step.BUILD).toList();
    List<PlannedWheel> compiled =
        Parallel.fetch(built, one -> Optional.of(one).filter(offers::compiles)).stream()
            .flatMap(Optional::stream)
            .toList();
    long published =
        packages.values().stream().filter(one -> one.step() == PlannedWheel.Step.PUBLISHED).count();
    long fetched =
        packages.values().stream()
            .filter(
                one -> !one.isMissing() && one.wheel().orElseThrow().how() != SyncedWheel.How.KEPT)
            .count();
    shown.on(
        new Event.Overview(
            "%s: keeping %d%s, building %d (%d compiled)%s"
                .formatted(
                    Wording.count(packages.size(), "package"),
                    packages.size() - built.size() - published - fetched,
                    fetched == 0 ? "" : ", fetched " + fetched,
                    built.size(),
                    compiled.size(),
                    published == 0 ? "" : ", taking " + published + " as published")));
    name(
        compiled.stream()
            .filter(one -> store.cached(finished(one)).isEmpty())
            .flatMap(one -> one.line().project().stream())
            .filter(KNOWN_AS_LONG::contains)
            .toList());
  }

  /// A wheel that a failed run has finished is not compiled again.
  void remember(List<Outcome> outcomes) {
    Set<String> done =
        outcomes.stream()
            .filter(Outcome.Wheel.class::isInstance)
            .map(one -> ((Outcome.Wheel) one).name())
            .collect(Collectors.toSet());
    plan.with(PlannedWheel.Step.BUILD).stream()
        .filter(one ->
            one.line()
                .project()
                .filter(name -> named.contains(name) && done.contains(name.value()))
                .isPresent())
        .forEach(one -> store.cache(finished(one), finished(one)));
  }

  private static Digest finished(PlannedWheel wheel) {
    return Digest.ofUtf8("long build 1\n" + wheel.subject() + "\n" + wheel.target().key());
  }

  /// Names each other build that turns out to be long.
  @Override
  public void on(Event event) {
    if (event instanceof Event.LongBuild(Release release)) {
      name(List.of(release.name()));
    }
  }

  private void name(List<ProjectName> all) {
    List<ProjectName> names = all.stream().filter(named::add).toList();
    if (names.isEmpty()) {
      return;
    }
    // With --locked, the user has no say in the settings.
    List<String> option =
        Offers.option(
            names.stream()
                .map(OnlyBinary::of)
                .filter(name -> !plan.request().locked() && offers.fit(name))
                .toList());
    shown.on(
        new Event.Note(
            "compiling "
                + names.stream().map(ProjectName::value).collect(Collectors.joining(", "))
                + " may take minutes"
                + (option.isEmpty()
                    ? ""
                    : "; to take published wheels instead, press Ctrl-C and add:")));
    option.forEach(part -> shown.on(new Event.Detail(part)));
  }
}
