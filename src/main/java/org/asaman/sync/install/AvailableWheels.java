package org.asaman.sync.install;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.formats.problem.SecretRedactor;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// The requirements to install, divided by whether the project already has their wheels.
///
/// @param ready the wheels that are up to date
/// @param pending the wheels that a sync must first build or download
record AvailableWheels(
    WheelsToInstall ready,
    List<PlannedWheel> pending,
    Map<ProjectName, PlannedWheel> pendingByName) {
  static AvailableWheels of(SyncPlan plan, InstallTarget target) {
    PythonInterpreter python = target.python();
    List<RequirementLine> lines = target.selectLines(plan);
    List<SyncTarget> targets = plan.project().targets();
    // The wheels of other Pythons and platforms matter only if the project has none for this one.
    List<PlannedWheel> candidates =
        targets.stream()
            .filter(other -> other.python().isCompatibleWith(LockedInterpreter.of(python)))
            .findFirst()
            .map(plan::wheels)
            .orElseGet(plan::wheels);
    Set<RequirementLine> selected = Set.copyOf(lines);
    Map<RequirementLine, PlannedWheel> pending = new LinkedHashMap<>();
    candidates.stream()
        .filter(planned -> plan.original(planned).isMissing() && selected.contains(planned.line()))
        .forEach(planned -> pending.putIfAbsent(planned.line(), plan.original(planned)));

    Map<ProjectName, PlannedWheel> byName = new HashMap<>();
    pending
        .values()
        .forEach(planned -> nameOf(planned).ifPresent(name -> byName.putIfAbsent(name, planned)));
    return new AvailableWheels(
        targets.stream().anyMatch(other -> other.status().isEmpty())
            ? new WheelsToInstall(Map.of())
            : target.selectWheels(
                plan, lines.stream().filter(line -> !pending.containsKey(line)).toList()),
        List.copyOf(pending.values()),
        byName);
  }

  Optional<PlannedWheel> findPending(ProjectName name) {
    return Optional.ofNullable(pendingByName.get(name));
  }

  /// Whether the sync is responsible for this package.
  boolean has(ProjectName name) {
    return ready.has(name) || findPending(name).isPresent();
  }

  /// Lists the packages that are not installed in any version.
  Stream<PackageStatus> listMissing(Predicate<ProjectName> isInstalled) {
    return Stream.concat(
        ready.files().stream()
            .map(WheelFile::release)
            .filter(release -> !isInstalled.test(release.name()))
            .map(release -> missing(release.name().value(), Optional.of(release))),
        pending.stream()
            .filter(planned -> nameOf(planned).filter(isInstalled).isEmpty())
            .map(planned ->
                missing(
                    nameOf(planned)
                        .map(ProjectName::value)
                        .orElseGet(() -> SecretRedactor.redact(planned.subject())),
                    planned.expectedRelease())));
  }

  private static PackageStatus missing(String name, Optional<Release> locked) {
    return new PackageStatus(
        name, Optional.empty(), locked.map(Release::version), PackageStatus.State.MISSING);
  }

  private static Optional<ProjectName> nameOf(PlannedWheel planned) {
    return planned.expectedRelease().map(Release::name).or(planned.line()::project);
  }
}
