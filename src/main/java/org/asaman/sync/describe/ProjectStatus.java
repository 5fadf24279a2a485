package org.asaman.sync.describe;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.install.EnvironmentStatus;
import org.asaman.sync.install.InstallTarget;
import org.asaman.sync.install.PackageStatus;
import org.asaman.sync.install.ProjectEnvironment;
import org.asaman.sync.plan.PlanRestrictions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.CommandLineOptions;
import org.asaman.sync.read.ProjectReader;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.verifiedfile.CheckComment;

/// The result of `asaman status`: what is installed, and what a plain `asaman sync` has to do.
///
/// @param releases the locked releases for all Pythons and platforms, without local version labels
/// @param buildable the `only-binary` packages that are known to have an sdist
public record ProjectStatus(
    List<PendingWork> work,
    EnvironmentStatus environment,
    SortedMap<Release, CommitCheckStatus> releases,
    SortedSet<ProjectName> buildable) {
  /// Reads and plans the project as a sync does, but writes no file and uses no network.
  ///
  /// @param request the request of a sync without options
  public static ProjectStatus of(SyncRequest request, WheelBuildService engine)
      throws InterruptedException {
    // The notes and warnings are about what a sync does, so they are left to the sync.
    ProgressListener silent = _ -> {};
    BuildPlanner planner = engine.newPlanner(request.build(), silent);
    SyncPlan plan =
        SyncPlan.of(
            ProjectReader.read(
                new CommandLineOptions(
                    request,
                    planner,
                    new Lazy<>(
                        () -> ProjectEnvironment.find(request, planner.resources()).place()))));
    PlanRestrictions.requireAllowed(plan);
    EnvironmentStatus environment =
        EnvironmentStatus.of(plan, InstallTarget.of(plan, engine, silent).orElseThrow(), planner);

    SortedMap<Release, CommitCheckStatus> releases = new TreeMap<>();
    SortedSet<ProjectName> buildable = new TreeSet<>();
    for (PlannedWheel planned : plan.wheels()) {
      planned
          .expectedRelease()
          .ifPresent(release -> {
            Optional<CheckComment> comment = plan.project().listed().findCheckComment(release);
            releases.putIfAbsent(release.withoutLocal(), CommitCheckStatus.of(planned, comment));
            if (planned.published().isPresent() && hasSdist(planned.line(), comment)) {
              buildable.add(release.name());
            }
          });
    }
    return new ProjectStatus(
        new PendingWorkFinder(plan, planner).find(environment), environment, releases, buildable);
  }

  /// A requirements file has only bare hashes, so only the check comment can show an sdist there.
  private static boolean hasSdist(RequirementLine line, Optional<CheckComment> comment) {
    return line.files().isEmpty()
        ? comment.filter(found -> !Collections.disjoint(found.sdists(), line.hashes())).isPresent()
        : !line.sdistHashes().isEmpty();
  }

  public boolean isUpToDate() {
    return work.isEmpty();
  }

  /// Returns the commit check of the package's locked release, if it has one.
  public Optional<CommitCheckStatus> findCommitCheck(PackageStatus row) {
    return row.locked()
        .map(version ->
            releases.get(new Release(ProjectName.of(row.name()), version).withoutLocal()));
  }
}
