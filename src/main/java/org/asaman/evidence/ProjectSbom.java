package org.asaman.evidence;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.patch.PatchCheckReporter;
import org.asaman.build.steps.patch.PatchCheckResult;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.config.PackageBuildConfig.Patch;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.sync.Sync;
import org.asaman.sync.build.FetchStep;
import org.asaman.sync.build.PatchCheckRunner;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.render.GeneratedFiles;

/// Runs `asaman sbom`, which describes the wheels that a sync would install. It reads the locks and
/// the wheels. It builds a package only to check a security patch that no sync has checked.
///
/// @param pythons the minor versions to describe; empty for all locked versions
/// @param platforms the platforms to describe; empty for all locked platforms
public record ProjectSbom(
    WheelBuildService engine,
    ProgressListener listener,
    PackageInstallFilter part,
    List<String> pythons,
    List<LinuxTargetPlatform> platforms) {
  /// Returns the bill of materials. The request must have the mode `DESCRIBE`, and allow no build.
  public CycloneDxSbomGenerator describe(SyncRequest request) throws InterruptedException {
    if (!request.layout().isSynced()) {
      throw AsamanException.badFile(
          request.input(),
          "no wheels have been built for this file yet",
          request.syncHint("to build them, run", List.of()));
    }
    SyncPlan plan = Sync.plan(request, engine, listener);
    if (!plan.wheels().stream().allMatch(PlannedWheel::hasInstallerSettings)) {
      throw request.wouldChange(
          request.lockFile(), List.of("the build settings of your package manager changed"));
    }
    List<SyncTarget> targets = targets(plan);
    SyncPlan complete = withAllWheels(plan);
    GeneratedFiles.requireCurrentVerifiedFile(complete);
    List<PlannedWheel> wheels = new ArrayList<>();
    for (SyncTarget target : targets) {
      Predicate<RequirementLine> isInstalled =
          part.toPredicate(
              part.selectRequirements(
                  plan.project().input(),
                  plan.request().build().packages().selection(),
                  target.markers()));
      complete.wheels(target).stream()
          .filter(planned -> isInstalled.test(planned.line()))
          .map(complete::original)
          .forEach(wheels::add);
    }
    PatchCheckRunner patchCheck =
        new PatchCheckRunner(engine, engine.newPlanner(plan.project().files(), listener), complete);
    List<SbomWheelEntry> entries = new ArrayList<>();
    for (PlannedWheel planned : wheels.stream().distinct().toList()) {
      entries.add(
          LockedBuilds.describe(
              planned, planned.chosenWheel().hash(), findUnconfirmedFixes(planned, patchCheck)));
    }
    return new CycloneDxSbomGenerator(
        CycloneDxSbomGenerator.Application.fromPyproject(
            request.root(), String.valueOf(request.input().getFileName())),
        entries);
  }

  /// Returns the security advisories whose fix cannot be confirmed, because the patch that claims
  /// to fix them is not fully in the wheel, or cannot be checked.
  private Set<String> findUnconfirmedFixes(PlannedWheel planned, PatchCheckRunner patchCheck)
      throws InterruptedException {
    List<Patch> fixes =
        planned.patches().stream().filter(patch -> !patch.fixes().isEmpty()).toList();
    // Always check a patch with `allow-unused` again. An earlier sync would have accepted the wheel
    // even if that patch had no effect.
    boolean isCheckedByLock =
        fixes.stream().allMatch(patch -> patch.isCheckedByLock() && patch.allowUnused().isEmpty());
    if (fixes.isEmpty() || (isCheckedByLock && patchCheck.isListed(planned))) {
      return Set.of();
    }
    ValueOrProblem<PatchCheckResult> check = patchCheck.run(planned, /* mayBuild= */ true);
    Optional<Problem> _ =
        patchCheck.reporter(planned).report(check, PatchCheckReporter.Purpose.DESCRIBE);
    return fixes.stream()
        .filter(
            patch -> check.value().filter(result -> result.findingsOf(patch).isEmpty()).isEmpty())
        .flatMap(patch -> patch.fixes().stream())
        .collect(Collectors.toSet());
  }

  private List<SyncTarget> targets(SyncPlan plan) {
    BuildLockOptions kind = plan.request().kind();
    throwUsageIf(
        !kind.minorVersions().containsAll(pythons) || !kind.platforms().containsAll(platforms),
        "your wheels are only for Python "
            + String.join(", ", kind.minorVersions())
            + LinuxTargetPlatform.messageSuffix(kind.platforms()),
        Hint.of("choose among these with `--python` and `--platform`"),
        Hint.of("or first build the others, by passing the same options to `asaman sync`"));
    return plan.project().targets().stream()
        .filter(target -> pythons.isEmpty() || pythons.contains(target.key().python()))
        .filter(target -> platforms.isEmpty() || platforms.contains(target.key().platform()))
        .toList();
  }

  /// Downloads the wheels that the output folder lacks into the cache.
  private SyncPlan withAllWheels(SyncPlan plan) throws InterruptedException {
    List<String> reasons = List.of();
    try {
      SyncPlan fetched =
          new FetchStep(plan, engine.newPlanner(plan.project().files(), listener)).run();
      if (fetched.hasAllWheels()) {
        return fetched;
      }
    } catch (AsamanException e) {
      if (!(e.problem() instanceof Problem.Outdated missing)) {
        throw e;
      }
      reasons = missing.differences();
    }
    throw AsamanException.outdated(
        plan.request().output(),
        "the wheels of some locked packages are missing",
        reasons,
        plan.request().syncHint("to build them, run", List.of()),
        Hint.of("if your team hosts its built wheels, pass that URL to `--wheels-from`"));
  }
}
