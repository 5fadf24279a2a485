package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.engine.event.Event;
import org.asaman.engine.run.Outcome;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.config.SettingsFile;
import org.asaman.formats.problem.Advice;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlEdit;

/// `asaman sync --fix`: builds the packages that failed with asaman's advice, and writes the advice
/// that made one build and load. Until then, the changed settings exist only in memory.
final class FixSearch {
  /// Each piece costs a build.
  private static final int MOST_PIECES = 8;

  private final Path file;
  private final Attempts attempts;
  private final SyncLog log;
  private final Map<ProjectName, List<Advice>> tried = new TreeMap<>();
  private final Map<ProjectName, Outcome.Failed> hopeless = new TreeMap<>();

  /// Builds with other settings.
  interface Attempts {
    BuildStep.Result run(Config settings, Set<ProjectName> skipped) throws InterruptedException;
  }

  FixSearch(Path file, Attempts attempts, SyncLog log) {
    this.file = file;
    this.attempts = attempts;
    this.log = log;
  }

  static Optional<Advice> adviceFor(Outcome.Failed failed) {
    return failed.problem().innermost() instanceof Problem.BuildFailed build
            && failed.project().isPresent()
        ? build.advice()
        : Optional.empty();
  }

  /// Gives the last attempt, with the failures that remain.
  BuildStep.Result run(BuildStep.Result first) throws InterruptedException {
    BuildStep.Result last = first;
    List<Advice> used = List.of();
    while (follow(last.failures())) {
      used = all();
      last = attempts.run(ConfigReader.parse(file, text()), Set.copyOf(hopeless.keySet()));
    }
    Set<ProjectName> built = new HashSet<>();
    List<Outcome> outcomes = new ArrayList<>(hopeless.values());
    for (Outcome outcome : last.outcomes()) {
      if (outcome instanceof Outcome.Wheel wheel) {
        built.add(ProjectName.of(wheel.name()));
      }
      if (!(outcome instanceof Outcome.Failed failed && failed.project().isPresent())) {
        outcomes.add(outcome);
      }
    }
    tried.keySet().retainAll(built);
    write();
    // A lock must not pin settings that were dropped.
    return new BuildStep.Result(
        last.state(), last.plan(), used.equals(all()) ? last.lock() : Optional.empty(), outcomes);
  }

  /// Adds the new advice for each failure, and gives up the packages without any.
  ///
  /// @return whether there is something new to try
  private boolean follow(List<Outcome.Failed> failures) {
    Map<ProjectName, Outcome.Failed> open = new TreeMap<>();
    failures.forEach(failed ->
        failed
            .project()
            .filter(name -> !hopeless.containsKey(name))
            .ifPresent(name -> open.putIfAbsent(name, failed)));
    open.forEach((name, failed) -> {
      List<Advice> pieces = tried.computeIfAbsent(name, _ -> new ArrayList<>());
      Optional<Advice> next =
          adviceFor(failed)
              .filter(advice -> !pieces.contains(advice) && pieces.size() < MOST_PIECES);
      if (next.isPresent()) {
        pieces.add(next.get());
        log.on(new Event.Note(failed.subject() + ": trying again, as " + next.get().reason()));
        return;
      }
      hopeless.put(name, failed);
      tried.remove(name);
      if (!pieces.isEmpty()) {
        log.on(
            new Event.Note(
                failed.subject() + ": that was not enough, so its settings stay as they are"));
      }
    });
    return !hopeless.keySet().containsAll(open.keySet());
  }

  /// Two packages may fail for the same build tool.
  private List<Advice> all() {
    return tried.values().stream().flatMap(List::stream).distinct().toList();
  }

  private List<TomlEdit> edits() {
    return all().stream().map(new SettingsFile(file.toString(), true)::edit).toList();
  }

  private String text() {
    return TomlEdit.applyAll(edits(), file, SettingsUpdate.read(file));
  }

  private void write() {
    if (!tried.isEmpty()) {
      SettingsUpdate.save(file, text());
      log.memory().wrote(file);
      log.report(new SyncChange.Chosen(file, edits()));
    }
  }
}
