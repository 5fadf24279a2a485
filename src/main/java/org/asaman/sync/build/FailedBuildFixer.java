package org.asaman.sync.build;

import static java.util.function.Predicate.not;
import static org.asaman.formats.problem.SuggestedBuildSettings.CARGO_LOCK_PATCH;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.steps.loadtest.WheelLoadResult;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.write.SettingsWriter;

/// Retries each failed build with the settings that its error suggests, for `--fix` and a first
/// sync. It saves those settings only if the package then builds and can be imported.
final class FailedBuildFixer {
  /// The maximum number of build attempts for one package.
  private static final int MOST_ATTEMPTS = 8;

  private final Path file;
  private final Attempts attempts;
  private final SyncLog log;
  private final Map<ProjectName, List<SuggestedBuildSettings>> tried = new TreeMap<>();
  private final Map<ProjectName, PackageBuildOutcome.Failed> givenUp = new TreeMap<>();
  private final Map<ProjectName, PythonBuildTarget> failedOn = new TreeMap<>();

  /// Builds the project again with changed settings, and skips the packages that failed for good.
  interface Attempts {
    BuildResults run(ProjectConfig settings, Map<ProjectName, PythonBuildTarget> failedOn)
        throws InterruptedException;
  }

  FailedBuildFixer(Path file, Attempts attempts, SyncLog log) {
    this.file = file;
    this.attempts = attempts;
    this.log = log;
  }

  static Optional<SuggestedBuildSettings> adviceFor(PackageBuildOutcome.Failed failed) {
    return suggestionFor(failed).filter(not(CARGO_LOCK_PATCH::equals));
  }

  static boolean needsCargoLockPatch(PackageBuildOutcome.Failed failed) {
    return suggestionFor(failed).equals(Optional.of(CARGO_LOCK_PATCH));
  }

  private static Optional<SuggestedBuildSettings> suggestionFor(PackageBuildOutcome.Failed failed) {
    if (failed.project().isEmpty()) {
      return Optional.empty();
    }
    return switch (failed.problem().rootCause()) {
      case Problem.BuildFailed build -> build.suggestedSettings();
      case Problem.IncompletePatch patch -> patch.suggestedSettings();
      default -> Optional.empty();
    };
  }

  /// Retries the failed builds until no suggested fix is left. Returns the last results.
  BuildResults run(BuildResults first) throws InterruptedException {
    BuildResults last = first;
    List<SuggestedBuildSettings> used = List.of();
    // Repeat until the last build has used exactly the settings that will be saved.
    for (follow(failures(last)); !used.equals(advice()); follow(failures(last))) {
      used = advice();
      Map<ProjectName, PythonBuildTarget> skipped = new HashMap<>(failedOn);
      skipped.keySet().retainAll(givenUp.keySet());
      last = attempts.run(settingsWith(edits()).asUnsavedEditOf(settingsWith(List.of())), skipped);
    }
    if (!givenUp.isEmpty() || !last.failures().isEmpty()) {
      // Save only the suggested settings that a successful build has tested.
      tried.keySet().retainAll(withWheels(last));
    }
    if (!tried.isEmpty()) {
      SettingsWriter.save(file, edits(), log);
    }
    List<PackageBuildOutcome> outcomes = new ArrayList<>(givenUp.values());
    last.outcomes().stream()
        .filter(outcome ->
            !(outcome instanceof PackageBuildOutcome.Failed failed && failed.project().isPresent()))
        .forEach(outcomes::add);
    return new BuildResults(last.plan(), outcomes, failedOn);
  }

  /// Returns the failed builds, and the wheels that a suggested fix built but that fail to import.
  private List<PackageBuildOutcome.Failed> failures(BuildResults attempt) {
    failedOn.putAll(attempt.failedOn());
    List<PackageBuildOutcome.Failed> all = new ArrayList<>(attempt.failures());
    for (PackageBuildOutcome.Wheel wheel : PackageBuildOutcome.builtWheels(attempt.outcomes())) {
      ProjectName name = ProjectName.of(wheel.name());
      Optional<WheelLoadResult> load =
          wheel.checks().load().filter(result -> result.status() == WheelLoadResult.Status.FAILS);
      if (tried.containsKey(name) && load.isPresent()) {
        Message message =
            Message.of("the built wheel cannot be imported").withCause(load.get().reason());
        Problem problem =
            new Problem.BuildFailed(wheel.subject(), message, List.of(), "", load.get().advice());
        all.add(
            new PackageBuildOutcome.Failed(
                wheel.subject(), Optional.of(name), problem, wheel.time(), load));
      }
    }
    return all;
  }

  private static Set<ProjectName> withWheels(BuildResults attempt) {
    return Stream.concat(
            PackageBuildOutcome.builtWheels(attempt.outcomes()).stream()
                .map(wheel -> ProjectName.of(wheel.name())),
            attempt.plan().wheels(PlannedWheel.Action.KEEP).stream()
                .flatMap(planned -> planned.release().stream())
                .map(Release::name))
        .collect(Collectors.toSet());
  }

  /// Queues the suggested fix of each failure for the next attempt, or gives up on the package.
  private void follow(List<PackageBuildOutcome.Failed> failures) {
    Map<ProjectName, PackageBuildOutcome.Failed> pending = new TreeMap<>();
    failures.forEach(
        failed -> failed.project().ifPresent(name -> pending.putIfAbsent(name, failed)));
    pending.keySet().removeAll(givenUp.keySet());
    pending.forEach((name, failed) -> {
      List<SuggestedBuildSettings> adviceSoFar =
          tried.computeIfAbsent(name, _ -> new ArrayList<>());
      Optional<SuggestedBuildSettings> next =
          adviceFor(failed)
              .filter(
                  advice -> !adviceSoFar.contains(advice) && adviceSoFar.size() < MOST_ATTEMPTS);
      if (next.isPresent()) {
        adviceSoFar.add(next.get());
        log.note(
            Message.of(failed.subject() + ": trying again with adjusted build settings")
                .withCause(next.get().reason()));
        PackageSettingsFile.formatSettings(next.get())
            .forEach(setting -> log.verbose(failed.subject() + ": trying " + setting));
        return;
      }
      givenUp.put(name, failed);
      tried.remove(name);
      if (!adviceSoFar.isEmpty() && !failed.problem().isTransient()) {
        log.note(
            Message.of(
                    failed.subject()
                        + ": the adjusted build settings did not help, and are not saved")
                .withDetails(
                    adviceSoFar.stream()
                        .flatMap(advice -> PackageSettingsFile.formatSettings(advice).stream())
                        .map("tried: "::concat)
                        .toList()));
      }
    });
  }

  /// Returns the suggested fixes so far, without duplicates: two packages may need the same one.
  private List<SuggestedBuildSettings> advice() {
    return tried.values().stream().flatMap(List::stream).distinct().toList();
  }

  private List<TomlEdit> edits() {
    List<TomlEdit> edits = new ArrayList<>();
    for (SuggestedBuildSettings advice : advice()) {
      edits.addAll(
          PackageSettingsFile.withTable(file.toString())
              .toEdits(advice, SettingsUpdate.edited(file, edits)));
    }
    return edits;
  }

  private ProjectConfig settingsWith(List<TomlEdit> edits) {
    return ConfigReader.parse(file, SettingsUpdate.edited(file, edits));
  }
}
