package org.asaman.sync.build;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.asaman.build.plan.BuildPlan;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.source.crates.CrateUpdate;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.sbom.WheelSbom;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.log.CratePatch;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Carries out `--upgrade NAME` for Rust crates, and `--fix` for an outdated `Cargo.lock`.
///
/// A package's `Cargo.lock` chooses its crates, and the build lock only repeats that choice. So the
/// upgrade is a patch of `Cargo.lock`, which people review like any other.
public record CrateUpgradeStep(WheelBuildService engine, ProgressListener listener) {
  private static final String PATCH_DIRECTORY = "patches";

  /// Returns a patch for each package in which a named crate can move. It writes nothing.
  public List<CratePatch> run(SyncPlan plan) throws InterruptedException {
    Set<ProjectName> names = plan.request().upgrade().upgrades();
    if (names.isEmpty()) {
      return List.of();
    }
    BuildPlanner planner = engine.newPlanner(plan.project().files(), listener);
    // The build lock does not know the crates of a package that is new to it.
    SyncPlan lockedPlan =
        plan.project().outdated().isEmpty() ? plan : new LockUpdater(engine, planner).tryLock(plan);
    if (lockedPlan.wheels().stream().anyMatch(planned -> planned.release().isEmpty())) {
      listener.warn(
          "`--upgrade` cannot look for Rust crates in packages that failed to lock",
          Hint.of("if you named a crate, run the command again after a sync has succeeded"));
    }
    Map<Release, PlannedWheel> packages = new TreeMap<>();
    for (PlannedWheel planned : lockedPlan.wheels()) {
      if (planned.entry().filter(entry -> entry.crates().hasAnyOf(names)).isPresent()) {
        packages.putIfAbsent(planned.lockedRelease(), planned);
      } else if (planned.published().isPresent()) {
        warnOfPublishedCrates(planned, names);
      }
    }
    List<CratePatch> patches = new ArrayList<>();
    for (PlannedWheel planned : packages.values()) {
      CrateUpdate update =
          engine.updateCrates(buildPlan(lockedPlan, planned, planner), names, planner);
      Consumer<Message> printer = update.patch().isEmpty() ? listener::warn : listener::note;
      Release release = planned.lockedRelease();
      update.heldBack().forEach(message -> printer.accept(message.at(release.displayName())));
      if (!update.patch().isEmpty()) {
        patches.add(createPatch(plan.request(), release, update));
      } else if (update.heldBack().isEmpty()) {
        listener.note(release.displayName() + " already has the newest release of the crate");
      }
    }
    return List.copyOf(patches);
  }

  /// Returns a patch for each package that failed because its `Cargo.lock` lacks crates that its
  /// manifests need. It writes nothing.
  List<CratePatch> completeLocks(BuildResults results) throws InterruptedException {
    SyncPlan plan = results.plan();
    Set<ProjectName> names =
        results.failures().stream()
            .filter(FailedBuildFixer::needsCargoLockPatch)
            .flatMap(failed -> failed.project().stream())
            .collect(Collectors.toSet());
    Map<Release, PlannedWheel> packages = new TreeMap<>();
    for (PlannedWheel planned : plan.wheels(PlannedWheel.Action.BUILD)) {
      if (planned.entry().isPresent() && names.contains(planned.lockedRelease().name())) {
        packages.putIfAbsent(planned.lockedRelease(), planned);
      }
    }
    List<CratePatch> patches = new ArrayList<>();
    for (PlannedWheel planned : packages.values()) {
      Release release = planned.lockedRelease();
      BuildPlanner planner = engine.newPlanner(plan.project().files(), listener);
      try {
        CrateUpdate update =
            engine.updateCrates(buildPlan(plan, planned, planner), Set.of(), planner);
        if (!update.patch().isEmpty()) {
          listener.note(
              Message.of(release.displayName() + ": trying again with a patch")
                  .withCause(SuggestedBuildSettings.CARGO_LOCK_PATCH.reason()));
          patches.add(createPatch(plan.request(), release, update));
        }
      } catch (AsamanException _) {
        // The error of the package's build is reported instead.
      }
    }
    return patches;
  }

  private void warnOfPublishedCrates(PlannedWheel planned, Set<ProjectName> names) {
    planned.wheel().filter(WheelFile::exists).stream()
        .flatMap(wheel -> WheelSbom.read(wheel.file()).components().stream())
        .filter(component ->
            component.hasPurlType("cargo") && LockedCrates.isAnyOf(component.name(), names))
        .forEach(crate ->
            listener.warn(
                Message.of("cannot upgrade the crate " + crate.name() + " " + crate.version())
                    .at(planned.lockedRelease().displayName())
                    .withCause("you use the published wheel of this package")
                    .withHints(
                        Hint.of(
                            "to build it from source, run this command again with `--no-binary %s`"
                                .formatted(planned.lockedRelease().name())))));
  }

  /// Returns the plan that builds only this package, as its Rust must be the one of that build.
  private static BuildPlan buildPlan(SyncPlan plan, PlannedWheel planned, BuildPlanner planner) {
    return planner.splitByPython(BuildStep.planSingleBuild(planner, plan, planned)).stream()
        .filter(part -> !part.packages().isEmpty())
        .findFirst()
        .orElseThrow();
  }

  private static CratePatch createPatch(SyncRequest request, Release release, CrateUpdate update) {
    Path settings = request.settingsPath();
    String crates =
        update.changes().stream()
            .filter(change -> LockedCrates.isAnyOf(change.name(), request.upgrade().upgrades()))
            .limit(3)
            .map(change -> "-" + change.name() + "-" + change.newVersion())
            .collect(Collectors.joining());
    String stem =
        (release.name() + "-" + release.version() + (crates.isEmpty() ? "-crates" : crates))
            .replaceAll("[^\\w.-]", "_");
    String name = PATCH_DIRECTORY + "/" + stem + ".patch";
    for (int number = 2;
        Files.exists(settings.resolveSibling(name), LinkOption.NOFOLLOW_LINKS);
        number++) {
      name = PATCH_DIRECTORY + "/" + stem + "-" + number + ".patch";
    }
    return new CratePatch(release, settings, name, update);
  }
}
