package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.formats.problem.Message;
import org.asaman.sync.plan.SyncPlan;

/// What the project's virtual environment holds, compared with the sync plan.
///
/// @param exists false if a sync would create the environment, or create it again
/// @param packages the installed and the missing packages, sorted by name
/// @param strayFiles the files of no package that a sync would delete or fail on, relative to
///   `site-packages`
/// @param configProblem the error that a sync would report about `pyvenv.cfg`
/// @param isGuardOutdated whether a sync would install, update or remove the guard
public record EnvironmentStatus(
    Path folder,
    boolean exists,
    List<PackageStatus> packages,
    List<String> strayFiles,
    Optional<Message> configProblem,
    boolean isGuardOutdated) {
  public EnvironmentStatus {
    packages = packages.stream().sorted(Comparator.comparing(PackageStatus::name)).toList();
  }

  /// Compares the environment with a plan, which may lack wheels. Changes no file.
  public static EnvironmentStatus of(SyncPlan plan, InstallTarget target, BuildPlanner planner)
      throws InterruptedException {
    target.requireNoConflict(plan);
    AvailableWheels wheels = AvailableWheels.of(plan, target);
    if (target.environment().exists() && !target.replacesEnvironment()) {
      return new EnvironmentInspector(plan, target, wheels, planner).inspect();
    }
    List<PackageStatus> missing =
        Stream.concat(
                wheels.listMissing(_ -> false),
                target.local().folders().stream().map(EnvironmentInspector::describeMissing))
            .toList();
    return new EnvironmentStatus(
        target.environment().folder(),
        /* exists= */ false,
        missing,
        List.of(),
        Optional.empty(),
        /* isGuardOutdated= */ false);
  }
}
