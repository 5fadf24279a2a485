package org.asaman.build.plan.buildrecord;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.lock.file.LockedSettingsTamperCheck;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.SettingsListSorter;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.project.WheelWithBuildRecord;

/// The inputs that a wheel should have been built from, according to the user's lock files and
/// settings.
///
/// @param file the dependency file that lists the package, such as `uv.lock`. Defaults to
///   `pyproject.toml`
/// @param line the package's requirement in that file
/// @param lockedPins the package's entry in the build lock
public record ExpectedBuildInputs(
    WheelName wheel,
    Path file,
    Optional<RequirementLine> line,
    Optional<PinnedVersionsOrigin.Locked> lockedPins,
    PackageManagerBuildConfig installer) {

  public ExpectedBuildInputs {
    lockedPins = lockedPins.map(PinnedVersionsOrigin.Locked::inBuilder);
  }

  /// Looks up how a dependency's wheel should have been built, according to the user's requirements
  /// and build lock.
  public static ExpectedBuildInputs forDependency(
      WheelName wheel,
      Path file,
      List<RequirementLine> lines,
      Optional<BuildLock> lock,
      PackageManagerBuildConfig installer) {
    List<LockedPackage> entries =
        lock.filter(buildLock -> buildLock.canProduce(wheel)).stream()
            .flatMap(buildLock -> buildLock.requestedPackages().stream())
            .filter(candidate -> candidate.release().name().equals(wheel.name()))
            .toList();
    Optional<LockedPackage> entry =
        entries.stream()
            .filter(candidate ->
                VersionSpecifierSet.pinnedTo(candidate.release().version())
                    .contains(wheel.version()))
            .min(Comparator.comparing(candidate -> !candidate.release().equals(wheel.release())));
    Optional<RequirementLine> line =
        lines.stream()
            .filter(requirement ->
                requirement.target().allows(wheel.version())
                    && !(requirement.target() instanceof RequirementTarget.WorkspaceProject))
            .filter(requirement ->
                entry
                    .map(lockEntry -> lockEntry.matchesName(requirement))
                    // The build lock file has no entry for this wheel, so match requirement lines
                    // by project name. Skip lines that are already locked to another version.
                    .orElseGet(() ->
                        requirement.project().equals(Optional.of(wheel.name()))
                            && entries.stream()
                                .noneMatch(lockEntry -> lockEntry.satisfies(requirement))))
            .min(
                Comparator.comparing(requirement ->
                    entry.filter(lockEntry -> lockEntry.satisfies(requirement)).isEmpty()));
    PinnedBuildInputsFile pinFile =
        PinnedBuildInputsFile.strict(
            BuildLockPaths.pathFor(file), PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK);
    return new ExpectedBuildInputs(
        wheel,
        file,
        line,
        entry
            .filter(_ -> line.isPresent())
            .map(lockEntry ->
                new PinnedVersionsOrigin.Locked(pinFile, lock.orElseThrow(), lockEntry)),
        installer);
  }

  /// Returns the inputs that a wheel of the local project in `folder` should have been built from.
  ///
  /// The pinned versions come from that project's build lock file. If the wheel belongs to a
  /// different project, the result has no pinned versions.
  public static ExpectedBuildInputs forProjectFolder(
      Path folder,
      WheelName wheel,
      Optional<BuildRecord> record,
      PackageManagerBuildConfig installer) {
    PinnedBuildInputsFile pinFile =
        PinnedBuildInputsFile.strict(
            BuildLockPaths.pathForProject(folder), PinnedBuildInputsFile.Kind.PROJECT_LOCK);
    return new ExpectedBuildInputs(
        wheel,
        folder.resolve("pyproject.toml"),
        Optional.empty(),
        FirstPartyProjectDetector.readName(folder)
            .filter(wheel.name()::equals)
            .flatMap(_ -> BuildLockFile.readProject(folder))
            .map(lock -> lock.bestMatch(wheel, record))
            .filter(lock -> lock.canProduce(wheel))
            .map(lock -> new PinnedVersionsOrigin.Locked(pinFile, lock, lock.projectEntry())),
        installer);
  }

  /// Returns a comparator for choosing which expected inputs to verify a wheel against. There are
  /// several candidates if a project has several requirements files or Python versions.
  ///
  /// Candidates whose build tools are pinned in a lock file come first. Ties go to the candidate
  /// that differs least from the wheel's `.build.json` file.
  public static Comparator<ExpectedBuildInputs> bestMatchFirst(Optional<BuildRecord> record) {
    return Comparator.comparing((ExpectedBuildInputs inputs) -> inputs.lockedPins().isEmpty())
        .thenComparing(inputs ->
            record
                .map(buildRecord -> inputs.findMismatches(buildRecord.inputs()).size())
                .orElse(0));
  }

  /// Compares these expected inputs with the inputs in a wheel's `.build.json` file, and returns
  /// the differences. That file can be forged, so a match does not prove how the wheel was built.
  public List<BuildRecordComparison.Mismatch> findMismatches(BuildRecord.Inputs recorded) {
    return new BuildRecordComparison(this, recorded).findMismatches();
  }

  /// Returns true if the build tools listed in a wheel's build record match the pins in the build
  /// lock.
  public boolean allowsTools(BuildRecord.Inputs recorded) {
    return new BuildRecordComparison(this, recorded).findToolMismatches().isEmpty();
  }

  /// Compares the settings that a wheel was built with against the user's settings. Returns the
  /// differences, such as a different `source-date-epoch`.
  public List<BuildRecordComparison.Mismatch> findOverriddenSettings(BuildRecord.Inputs recorded) {
    return new BuildRecordComparison(this, recorded).findOverriddenSettings();
  }

  /// Returns an error that lists how the wheel's actual build inputs differ from the expected ones.
  /// Returns empty if there are no differences.
  public Optional<Problem.Outdated> toProblem(
      Path wheelFile, List<BuildRecordComparison.Mismatch> differences) {
    return Optional.of(differences)
        .filter(mismatches -> !mismatches.isEmpty())
        .map(mismatches ->
            new Problem.Outdated(
                wheelFile.toString(),
                isPinned()
                    ? "the wheel was not built from " + authoritativeFile()
                    : "the wheel was built with different settings than yours",
                mismatches.stream().map(Object::toString).toList(),
                isPinned()
                    ? WheelWithBuildRecord.REBUILD_HINT
                    : Hint.of("run this command in the project that the wheel was built for")));
  }

  /// Returns true if the wheel is built from the user's own project, and that project has a build
  /// lock file.
  public boolean isLocalProjectWithLock() {
    return line.isEmpty() && lockedPins.isPresent();
  }

  /// Returns the file that specifies the wheel's build inputs. This is the build lock if the
  /// package is locked there. Otherwise it is the user's dependency file, such as
  /// `requirements.txt`.
  public Path authoritativeFile() {
    return lockedPins.map(PinnedVersionsOrigin.Locked::file).orElse(file);
  }

  /// Returns true if the wheel's package appears in the user's requirements or in the build lock.
  public boolean isPinned() {
    return line.isPresent() || lockedPins.isPresent();
  }

  /// Returns the user's settings for this package, merged with asaman's built-in defaults.
  ///
  /// The defaults change between asaman releases. A package in the build lock file gets the
  /// defaults from when it was locked. Any other package gets the defaults from when its wheel was
  /// built.
  PackageBuildConfig effectiveConfig(BuildRecord.Inputs recorded) {
    PackageBuildConfig userConfig = installer.config().forDependency(wheel.release(), line);
    PackageBuildConfig config =
        isLocalProjectWithLock()
            ? userConfig
            : lockedPins
                .map(pins -> pins.lock().defaults())
                .orElseGet(() ->
                    ToolchainSpec.recordedIn(recorded).orElse(ToolchainSpec.DEFAULT).defaults())
                .mergeWithUserConfig(userConfig, installerSettings(), wheel.release());
    return lockedPins
        .filter(_ -> !isLocalProjectWithLock())
        .map(pins -> new SettingsListSorter(pins.entry().settings()).applyTo(config))
        .orElseGet(() -> config.withPatchesAsLockedIn(recorded.buildSystem().settings()));
  }

  static HermeticBuildRules recordedRules(BuildRecord.Inputs recorded) {
    return ToolchainSpec.recordedIn(recorded)
        .map(ToolchainSpec::rules)
        .orElse(HermeticBuildRules.FIRST);
  }

  /// Returns the pip or uv settings that the build lock saved for this package. If the package is
  /// not locked, returns the user's current settings.
  InstallerBuildSettings installerSettings() {
    return lockedPins
        .map(pins -> pins.entry().installer())
        .orElseGet(() -> installer.forPackage(wheel.name()));
  }

  SortedMap<String, String> environmentVariables(BuildRecord.Inputs recorded) {
    return PackageBuildConfig.mergeMaps(
        installerSettings().variables(), effectiveConfig(recorded).environment());
  }

  /// Returns the names of environment variables that enable optional C extensions, such as
  /// `USE_CYTHON`.
  ///
  /// The names come from the build lock file if it lists the package. Otherwise they come from the
  /// wheel's untrusted `.build.json`, and the rebuild later checks them against the sdist.
  List<String> extensionFlags(BuildRecord.Inputs recorded) {
    return lockedPins
        .map(pins -> pins.entry().pins().switches())
        .orElseGet(() ->
            recorded.environment().keySet().stream()
                .filter(name ->
                    BuildRecordComparison.isHermetic(recorded)
                        && name.matches(PackagePins.SWITCH_REGEX)
                        && !environmentVariables(recorded).containsKey(name))
                .toList());
  }

  public Optional<Problem> findStaleSettings() {
    return lockedPins.flatMap(pins ->
        LockedSettingsTamperCheck.findMismatch(
            pins.pinFile(),
            pins.entry(),
            installer.forLockedPackage(wheel.name(), pins.entry().installer())));
  }
}
