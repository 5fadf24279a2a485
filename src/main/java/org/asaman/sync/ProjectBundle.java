package org.asaman.sync;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.lock.bundle.OfflineBundle;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.sync.build.BuildStep;
import org.asaman.sync.build.BundleCheck;
import org.asaman.sync.check.OwnToolCheck;
import org.asaman.sync.check.WithdrawnReleaseCheck;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SavedOptions;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;

/// `asaman bundle` in a synced project: packs what a sync into an empty folder downloads, for every
/// target. It builds nothing.
public record ProjectBundle(WheelBuildService engine, ProgressListener progress) {
  /// Writes the bundle, and returns the digests of its files by their path there.
  ///
  /// @param options the general options, such as the index
  public SortedMap<String, Digest> write(ProjectLayout layout, BuildRequest options, Path output)
      throws InterruptedException {
    ProgressListener listener = ProgressListener.withoutRepeats(progress);
    SyncProject project =
        ProjectReader.read(
            SavedOptions.of(
                layout,
                options.withRequirementsAndSettings(
                    List.of(), options.settings().withOutput(layout.output())),
                SyncRequest.Mode.DESCRIBE,
                engine.environment(),
                new Lazy<>(() ->
                    engine
                        .newPlanner(options, listener)
                        .findVerificationPythons(options)
                        .getFirst())));
    if (!project.outdated().isEmpty()) {
      throw project.request().wouldChange(project.request().lockFile(), project.lockDifferences());
    }
    SyncPlan plan = SyncPlan.of(project.withWheels(_ -> false));
    BundleCheck.findObstacles(plan.wheels()).forEach(listener::warn);
    warnOfLocalTools(plan, listener);

    BuildPlanner planner = engine.newPlanner(project.files(), listener);
    SortedMap<String, Digest> files = new TreeMap<>();
    for (SyncTarget target : project.targets()) {
      files.putAll(fetchInputs(plan, target, planner));
    }
    requireListedTools(plan, planner);
    files.putAll(fetchOwnTools(project, planner));
    OfflineBundle.write(
        output,
        project.committedLock().orElseThrow(),
        files,
        project.request().build().settings().epoch(),
        engine.store());
    return files;
  }

  /// Throws unless the index lists each pinned build dependency, or the user has accepted that it
  /// does not. An offline verification cannot ask, so the bundle's hash must vouch for the pins.
  private static void requireListedTools(SyncPlan plan, BuildPlanner planner)
      throws InterruptedException {
    VerificationPolicy policy = plan.request().readPolicy();
    WithdrawnReleaseCheck.Result pins =
        new WithdrawnReleaseCheck(plan, _ -> false, policy, planner.listener())
            .run(plan.wheels(), plan.project().indexesOfBuilds(planner));
    Optional<WheelVerificationResult> stop =
        Stream.of(
                pins.errors().stream(),
                plan.wheels().stream().flatMap(planned -> pins.findUnlistedTools(planned).stream()),
                new OwnToolCheck(plan.project(), planner)
                        .run(plan.project().committedLock().orElseThrow().projects(), _ -> false)
                        .stream())
            .flatMap(stops -> stops)
            .filter(result -> policy.evaluate(result).fails())
            .findFirst();
    if (stop.isPresent()) {
      throw AsamanException.badFile(
          plan.request().lockFile(), stop.get().wheelComparison().explanation().orElseThrow());
    }
  }

  private SortedMap<String, Digest> fetchOwnTools(SyncProject project, BuildPlanner planner) {
    PackageIndexClient index = project.indexesOfBuilds(planner).toolIndex();
    SortedMap<String, Digest> files = new TreeMap<>();
    for (OwnProjectPins pins : project.committedLock().orElseThrow().projects()) {
      pins.listFiles()
          .forEach((tool, toolFiles) -> {
            for (DistributionFile file : toolFiles) {
              Digest content = index.downloadPinned(tool.name(), file, engine.store());
              String folder = file.isWheel() ? "wheels" : "sdists";
              files.put(OfflineBundle.memberPath(folder, file.filename(), content), content);
            }
          });
    }
    return files;
  }

  private static void warnOfLocalTools(SyncPlan plan, ProgressListener listener) {
    for (PlannedWheel planned : plan.wheels()) {
      for (Release tool : planned.entry().map(LockedPackage::buildRequirements).orElse(List.of())) {
        PackageManagerBuildConfig.NonIndexSource source =
            planned.target().input().installer().nonIndexSources().get(tool.name());
        if (source != null && source.folder().isPresent()) {
          listener.warn(
              Message.of("the bundle has no build dependencies for " + tool.displayName())
                  .withCause(
                      "this build tool is built from a local directory, so no lock pins them")
                  .withHints(
                      Hint.of("if it has any, depend on an sdist or a git commit of it instead")));
        }
      }
    }
  }

  private SortedMap<String, Digest> fetchInputs(
      SyncPlan plan, SyncTarget target, BuildPlanner planner) throws InterruptedException {
    List<PlannedWheel> wheels = plan.wheels(target);
    List<Release> builtReleases =
        wheels.stream()
            .filter(planned -> planned.entry().isPresent())
            .map(PlannedWheel::lockedRelease)
            .toList();

    return engine.fetchInputs(
        BuildStep.planBuilds(planner, plan, target, wheels),
        target.lock().restrictTo(builtReleases),
        plan.project().files().lockOf(plan.request().input()).file(),
        planner);
  }
}
