package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.Event;
import org.asaman.engine.load.LoadResult;
import org.asaman.engine.platform.Platform;
import org.asaman.engine.run.Outcome;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.config.SettingsFile;
import org.asaman.formats.problem.BuildAdvice;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlEdit;

/// `asaman sync --fix`: builds the packages that failed with asaman's advice, and writes the advice
/// that made one build and load. Until then, the changed settings exist only in memory.
final class FixSearch {
  /// Each piece costs a build.
  private static final int MOST_PIECES = 8;

  private final Path file;
  private final Attempts attempts;
  private final SyncLog log;
  private final Map<ProjectName, List<BuildAdvice>> tried = new TreeMap<>();
  private final Map<ProjectName, Outcome.Failed> hopeless = new TreeMap<>();
  private final Map<ProjectName, Platform> failedOn = new TreeMap<>();

  /// Builds with other settings.
  interface Attempts {
    BuildStep.Result run(Config settings, Set<ProjectName> skipped) throws InterruptedException;
  }

  FixSearch(Path file, Attempts attempts, SyncLog log) {
    this.file = file;
    this.attempts = attempts;
    this.log = log;
  }

  static Optional<BuildAdvice> adviceFor(Outcome.Failed failed) {
    return failed.problem().innermost() instanceof Problem.BuildFailed build
            && failed.project().isPresent()
        ? build.advice()
        : Optional.empty();
  }

  /// Gives the last attempt, with the failures that remain.
  BuildStep.Result run(BuildStep.Result first) throws InterruptedException {
    BuildStep.Result last = first;
    List<BuildAdvice> used = List.of();
    // The last attempt has exactly the advice that stays, so that its lock fits the settings.
    for (follow(failures(last)); !used.equals(all()); follow(failures(last))) {
      used = all();
      last = attempts.run(ConfigReader.parse(file, text(edits())), Set.copyOf(hopeless.keySet()));
    }
    if (!hopeless.isEmpty() || !last.failures().isEmpty()) {
      // Without a whole lock, a package may have had no build at all.
      tried.keySet().retainAll(withWheels(last));
    }
    write();
    List<Outcome> outcomes = new ArrayList<>(hopeless.values());
    last.outcomes().stream()
        .filter(one -> !(one instanceof Outcome.Failed failed && failed.project().isPresent()))
        .forEach(outcomes::add);
    return new BuildStep.Result(last.state(), last.plan(), last.lock(), outcomes, failedOn);
  }

  /// Outside a hermetic build, a wheel that does not load is only a warning. Advice that leads to
  /// one has failed all the same.
  private List<Outcome.Failed> failures(BuildStep.Result attempt) {
    failedOn.putAll(attempt.failedOn());
    List<Outcome.Failed> all = new ArrayList<>(attempt.failures());
    for (Outcome outcome : attempt.outcomes()) {
      if (outcome instanceof Outcome.Wheel wheel
          && tried.containsKey(ProjectName.of(wheel.name()))) {
        wheel
            .checks()
            .load()
            .filter(load -> load.status() == LoadResult.Status.FAILS)
            .ifPresent(load ->
                all.add(
                    new Outcome.Failed(
                        wheel.subject(),
                        Optional.of(ProjectName.of(wheel.name())),
                        new Problem.BuildFailed(
                            wheel.subject(),
                            "does not load: " + load.reason(),
                            List.of(),
                            "",
                            "",
                            load.advice()),
                        wheel.time(),
                        Optional.of(load))));
      }
    }
    return all;
  }

  private static Set<ProjectName> withWheels(BuildStep.Result attempt) {
    return Stream.concat(
            attempt.outcomes().stream()
                .flatMap(one ->
                    one instanceof Outcome.Wheel wheel
                        ? Stream.of(ProjectName.of(wheel.name()))
                        : Stream.empty()),
            attempt.plan().with(PlannedWheel.Step.KEEP).stream()
                .flatMap(one -> one.release().stream())
                .map(Release::name))
        .collect(Collectors.toSet());
  }

  /// Adds the new advice for each failure, and gives up the packages without any.
  private void follow(List<Outcome.Failed> failures) {
    Map<ProjectName, Outcome.Failed> open = new TreeMap<>();
    failures.forEach(failed ->
        failed
            .project()
            .filter(name -> !hopeless.containsKey(name))
            .ifPresent(name -> open.putIfAbsent(name, failed)));
    open.forEach((name, failed) -> {
      List<BuildAdvice> pieces = tried.computeIfAbsent(name, _ -> new ArrayList<>());
      Optional<BuildAdvice> next =
          adviceFor(failed)
              .filter(advice -> !pieces.contains(advice) && pieces.size() < MOST_PIECES);
      if (next.isPresent()) {
        pieces.add(next.get());
        log.on(new Event.Note(failed.subject() + ": trying again, as " + next.get().reason()));
        return;
      }
      hopeless.put(name, failed);
      tried.remove(name);
      if (!pieces.isEmpty() && !failed.problem().mayPass()) {
        log.on(
            new Event.Note(
                failed.subject() + ": that was not enough, so its settings stay as they are"));
      }
    });
  }

  /// Two packages may fail for the same build tool.
  private List<BuildAdvice> all() {
    return tried.values().stream().flatMap(List::stream).distinct().toList();
  }

  private List<TomlEdit> edits() {
    return all().stream().map(new SettingsFile(file.toString(), true)::edit).toList();
  }

  private String text(List<TomlEdit> edits) {
    return TomlEdit.applyAll(edits, file, SettingsUpdate.read(file));
  }

  private void write() {
    if (!tried.isEmpty()) {
      List<TomlEdit> edits = edits();
      SettingsUpdate.save(file, text(edits));
      log.memory().wrote(file);
      log.report(new SyncChange.Chosen(file, edits));
    }
  }
}
