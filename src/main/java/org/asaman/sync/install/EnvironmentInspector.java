package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.check.venv.VenvDifferences;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.LocalProjectFolder;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.FileFactCache;
import org.asaman.host.cache.RunInputs;
import org.asaman.host.cache.TreeSnapshot;
import org.asaman.sync.install.PackageStatus.State;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.UvSettings;
import org.asaman.sync.read.WheelFile;

/// Finds what [InstallStep] would change in an existing environment. It makes the same comparisons,
/// but changes no file and does not run the environment's Python.
final class EnvironmentInspector {
  private final SyncPlan plan;
  private final InstallTarget target;
  private final AvailableWheels wheels;
  private final SharedBuildResources host;
  private final VirtualEnvironment environment;
  private final InstallManifest manifest;
  private final LegacyEditables legacy;
  private final LocalPackages local;
  private final VenvDifferences drift;
  private final List<WheelFile> toInstall;
  private final WheelClaim claim;

  /// Whether the environment has a guard, which refuses even an identical copy of a wheel.
  private final boolean isGuarded;

  EnvironmentInspector(
      SyncPlan plan, InstallTarget target, AvailableWheels wheels, BuildPlanner planner)
      throws InterruptedException {
    this.plan = plan;
    this.target = target;
    this.wheels = wheels;
    this.host = planner.resources();
    Path folder = target.environment().folder();
    FileFactCache fileFacts = new FileFactCache(host.store(), "hashes", folder);
    this.environment = VirtualEnvironment.of(folder, TreeSnapshot.take(folder), fileFacts);
    this.manifest = new InstallManifest(environment.root(), plan.request().input());
    this.legacy = LegacyEditables.find(environment.sitePackages());
    this.local = target.local().withLegacy(legacy.projects());
    try (WheelHasher hasher = new WheelHasher(host.store())) {
      this.drift =
          VenvDifferences.compute(
              environment,
              hasher.readAll(wheels.ready().files()),
              plan.request().output(),
              target.python());
      this.claim =
          WheelClaim.of(
              environment,
              plan.project(),
              planner
                  .inputFiles()
                  .selectAllowingUnhashed(plan.request().input(), target.python().markers()),
              wheels.ready(),
              hasher);
    }
    fileFacts.save();
    this.isGuarded = !claim.guard().readState().get(GuardState.Field.SYNCED).isEmpty();
    this.toInstall = wheels.ready().toInstall(environment, drift);
  }

  EnvironmentStatus inspect() {
    List<Release> others =
        environment.releases().stream()
            .filter(release -> !wheels.has(release.name()) && !local.has(environment, release))
            .toList();
    List<Release> obsolete =
        new ExtraneousPackages(
                plan.request(), target.part(), plan.project().input(), target.python().markers())
            .toRemove(environment, others, manifest, target.environment().isProjectLocal());

    List<PackageStatus> packages = new ArrayList<>();
    for (Release release : environment.releases()) {
      State state;
      if (wheels.has(release.name())) {
        state = judgeDependency(release);
      } else if (others.contains(release)) {
        state = obsolete.contains(release) ? State.EXTRANEOUS : State.UNCHECKED;
      } else {
        state = judgeProject(release);
      }
      packages.add(
          new PackageStatus(
              release.name().value(),
              Optional.of(release.version()),
              findLocked(release.name()).map(Release::version),
              state));
    }
    Set<ProjectName> installed =
        environment.releases().stream().map(Release::name).collect(Collectors.toSet());
    wheels.listMissing(installed::contains).forEach(packages::add);
    local.folders().stream()
        .filter(folder ->
            environment.releases().stream().noneMatch(release -> isInstalledFrom(release, folder)))
        .map(EnvironmentInspector::describeMissing)
        .forEach(packages::add);

    return new EnvironmentStatus(
        environment.root(),
        /* exists= */ true,
        packages,
        listStrayFiles(),
        drift.configProblem().filter(_ -> !drift.hasKnownInterpreter()),
        claim.guard().isOutdated(claim.state()));
  }

  private Optional<WheelFile> findWheel(ProjectName name) {
    return Optional.ofNullable(wheels.ready().byName().get(name)).map(WheelsToInstall.Entry::wheel);
  }

  private Optional<Release> findLocked(ProjectName name) {
    return findWheel(name)
        .map(WheelFile::release)
        .or(() -> wheels.findPending(name).flatMap(PlannedWheel::expectedRelease));
  }

  /// Judges an installed package that the sync is responsible for.
  private State judgeDependency(Release release) {
    Optional<WheelFile> intact =
        findWheel(release.name()).filter(wheel -> !toInstall.contains(wheel));
    if (intact.isPresent() && (!isGuarded || isInstalledBySync(release))) {
      return intact.get().isOwn() ? State.BUILT : State.PUBLISHED;
    }
    if (environment.listInstalledFiles(release).isEmpty()) {
      // Without a `RECORD`, nothing shows who installed the package.
      return State.MODIFIED;
    }
    if (!isInstalledBySync(release)) {
      return State.FOREIGN;
    }
    if (findLocked(release.name()).filter(release::isBuildOf).isEmpty()) {
      return State.OUTDATED;
    }
    // Files that still match their own `RECORD` come from an earlier wheel of the same version.
    if (environment.listFilesIfUnmodified(release).isEmpty()
        || findWheel(release.name())
            .filter(wheel ->
                claim.guard().readState().wheels().containsValue(wheel.digest().hash())
                    && drift.findingsByRelease().containsKey(release))
            .isPresent()
        || drift.findingsByRelease().getOrDefault(release, List.of()).stream()
            .anyMatch(finding -> finding.type() == FindingType.INSTALLED_BYTECODE)) {
      return State.MODIFIED;
    }
    boolean isWheelStillListed =
        wheels
            .findPending(release.name())
            .filter(planned -> !plan.fetchable(planned).isEmpty())
            .isPresent();
    return isWheelStillListed ? State.UNKNOWN : State.OUTDATED;
  }

  private boolean isInstalledBySync(Release release) {
    return environment.distInfo(release).isInstalledByAsaman()
        || (!isGuarded
            && (manifest.isOurs(environment, release)
                || manifest.belongsToOtherInput(environment, release)));
  }

  /// Judges one of the user's own projects.
  private State judgeProject(Release release) {
    Optional<LocalProjectFolder> folder =
        local.folders().stream().filter(other -> isInstalledFrom(release, other)).findFirst();
    if (folder.isEmpty()) {
      return State.PROJECT;
    }
    if (!folder.equals(environment.findSourceDirectory(release))) {
      // The project is installed in editable mode but should not be, or the other way round.
      return State.OUTDATED;
    }
    if (manifest.isAltered(environment, drift, release)) {
      return State.MODIFIED;
    }
    LocalProjectInputs inputs =
        new LocalProjectInputs(
            folder.get(),
            host.environment(),
            manifest,
            new RunInputs(host.store(), host.environment()));
    UvSettings uv =
        new EnvironmentInstaller(host, target.environment(), target.python()).readUvSettings();
    return uv.reinstalls(release.name())
            || inputs.needsReinstall(environment, release)
            || inputs.hasChangedCacheKeys(environment, release)
        ? State.OUTDATED
        : State.PROJECT;
  }

  private boolean isInstalledFrom(Release release, LocalProjectFolder folder) {
    return environment
        .findSourceDirectory(release)
        .filter(source -> source.path().equals(folder.path()))
        .isPresent();
  }

  /// Describes one of the user's own projects that is not installed.
  static PackageStatus describeMissing(LocalProjectFolder folder) {
    String name =
        FirstPartyProjectDetector.readName(folder.path())
            .map(ProjectName::value)
            .orElseGet(folder.path()::toString);
    return new PackageStatus(name, Optional.empty(), Optional.empty(), State.MISSING);
  }

  /// Leaves out the files that a sync tolerates, and those that already count against a package.
  private List<String> listStrayFiles() {
    EnvironmentCleanup cleanup = new EnvironmentCleanup(environment, manifest);
    Set<VerificationFinding> ofPackages =
        drift.findingsByRelease().values().stream()
            .flatMap(List::stream)
            .collect(Collectors.toSet());
    return drift.strayFiles().stream()
        .filter(stray -> !ofPackages.contains(stray))
        .filter(stray ->
            cleanup.isLeftover(stray)
                || !(drift.strayDataFiles().contains(stray) || legacy.ownsFile(stray)))
        .map(VerificationFinding::path)
        .toList();
  }
}
