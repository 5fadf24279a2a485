package org.asaman.engine.plan.buildrecord;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.InstallerSettingsTamperCheck;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.plan.BuildPinSource;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.SettingsOrderRestorer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;

/// The inputs that a wheel should have been built from, according to the user's lock files and
/// settings.
///
/// @param file the file that requires the wheel, such as `uv.lock`; `pyproject.toml` if none does
/// @param line the requirement in `file` that the wheel satisfies
/// @param lockedPins the wheel's entry in asaman's lock file
public record ExpectedBuildInputs(
    WheelName wheel,
    Path file,
    Optional<RequirementLine> line,
    Optional<BuildPinSource.Locked> lockedPins,
    InstallerConfig installer) {
  /// Returns the expected inputs for a dependency's wheel, by finding its requirement in `lines`
  /// and its entry in `lock`.
  public static ExpectedBuildInputs forDependency(
      WheelName wheel,
      Path file,
      List<RequirementLine> lines,
      Optional<BuildLock> lock,
      InstallerConfig installer) {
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
                    // The build lock has no entry for this wheel. Accept a requirement with the
                    // wheel's project name, unless a locked version already satisfies that
                    // requirement.
                    .orElseGet(() ->
                        requirement.project().equals(Optional.of(wheel.name()))
                            && entries.stream()
                                .noneMatch(lockEntry -> lockEntry.satisfies(requirement))))
            .min(
                Comparator.comparing(requirement ->
                    entry.filter(lockEntry -> lockEntry.satisfies(requirement)).isEmpty()));
    PinnedBuildInputsFile pinFile =
        PinnedBuildInputsFile.strict(
            BuildLockFile.pathFor(file), PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK);
    return new ExpectedBuildInputs(
        wheel,
        file,
        line,
        entry
            .filter(_ -> line.isPresent())
            .map(lockEntry -> new BuildPinSource.Locked(pinFile, lock.orElseThrow(), lockEntry)),
        installer);
  }

  /// Returns the expected build inputs of a wheel that is not among the project's dependencies. If
  /// it is the project's own wheel, the inputs are read from the build lock in `folder`.
  public static ExpectedBuildInputs forProjectFolder(
      Path folder, WheelName wheel, Optional<BuildRecord> record, InstallerConfig installer) {
    PinnedBuildInputsFile pinFile =
        PinnedBuildInputsFile.strict(
            BuildLockFile.pathForProject(folder), PinnedBuildInputsFile.Kind.PROJECT_LOCK);
    return new ExpectedBuildInputs(
        wheel,
        folder.resolve("pyproject.toml"),
        Optional.empty(),
        FirstPartyProjectDetector.readName(folder)
            .filter(wheel.name()::equals)
            .flatMap(_ -> BuildLockFile.readProject(folder))
            .map(lock -> lock.bestMatch(wheel, record))
            .filter(lock -> lock.canProduce(wheel))
            .map(lock -> new BuildPinSource.Locked(pinFile, lock, lock.projectEntry())),
        installer);
  }

  /// Returns a comparator for choosing which expected inputs to verify a wheel against. There can
  /// be one set of inputs per requirements file and Python.
  ///
  /// Prefers inputs with locked build tools, and then those with the fewest differences from the
  /// wheel's build record.
  public static Comparator<ExpectedBuildInputs> bestMatchFirst(Optional<BuildRecord> record) {
    return Comparator.comparing((ExpectedBuildInputs inputs) -> inputs.lockedPins().isEmpty())
        .thenComparing(inputs ->
            record
                .map(buildRecord -> inputs.findMismatches(buildRecord.inputs()).size())
                .orElse(0));
  }

  /// Returns the inputs in a build record that differ from the expected ones. A forged record can
  /// pass this check, so only a rebuild proves how a wheel was built.
  public List<BuildRecordComparison.Mismatch> findMismatches(BuildRecord.Inputs recorded) {
    return new BuildRecordComparison(this, recorded).findMismatches();
  }

  /// Returns the user's settings that the recorded build did not follow, such as a different
  /// `source-date-epoch`.
  public List<BuildRecordComparison.Mismatch> findOverriddenSettings(BuildRecord.Inputs recorded) {
    return new BuildRecordComparison(this, recorded).findOverriddenSettings();
  }

  /// Returns an error that lists the differences, or empty if there are none.
  public Optional<Problem.Outdated> toProblem(
      Path wheelFile, List<BuildRecordComparison.Mismatch> differences) {
    return Optional.of(differences)
        .filter(mismatches -> !mismatches.isEmpty())
        .map(mismatches ->
            new Problem.Outdated(
                wheelFile.toString(),
                isPinned()
                    ? "was not built from " + authoritativeFile()
                    : "was built with extra settings, or lacks yours",
                mismatches.stream().map(Object::toString).toList(),
                isPinned()
                    ? "delete it, and run asaman build"
                    : "run this in the project that it was built for"));
  }

  /// Returns true if the wheel is built from the user's own project, and that project has a build
  /// lock.
  public boolean isLocalProject() {
    return line.isEmpty() && lockedPins.isPresent();
  }

  /// Returns the file that decides how the wheel is built: asaman's lock if it lists the wheel, and
  /// otherwise the user's requirements or project file.
  public Path authoritativeFile() {
    return lockedPins.map(BuildPinSource.Locked::file).orElse(file);
  }

  /// Returns true if the wheel's package appears in the user's requirements or in the build lock.
  public boolean isPinned() {
    return line.isPresent() || lockedPins.isPresent();
  }

  /// Returns the user's settings for this package, merged over asaman's built-in defaults.
  ///
  /// There are several versions of the defaults. The version is taken from the build lock if there
  /// is one, and otherwise from the wheel's build record.
  PackageBuildConfig effectiveConfig(BuildRecord.Inputs recorded) {
    PackageBuildConfig userConfig = installer.config().forDependency(wheel.release(), line);
    PackageBuildConfig config =
        isLocalProject()
            ? userConfig
            : lockedPins
                .map(pins -> pins.lock().defaults())
                .orElseGet(
                    () -> recordedToolchain(recorded).orElse(ToolchainSpec.DEFAULT).defaults())
                .mergeWithUserConfig(userConfig, installerSettings(), wheel.release());
    return lockedPins
        .filter(_ -> !isLocalProject())
        .map(pins -> new SettingsOrderRestorer(pins.entry().settings()).applyTo(config))
        .orElse(config);
  }

  static HermeticBuildRules recordedRules(BuildRecord.Inputs recorded) {
    return recordedToolchain(recorded).map(ToolchainSpec::rules).orElse(HermeticBuildRules.FIRST);
  }

  static Optional<ToolchainSpec> recordedToolchain(BuildRecord.Inputs recorded) {
    // Treat a malformed toolchain spec as absent. The rebuild reports it as an error later.
    return recorded
        .pinnedToolchain()
        .flatMap(
            toolchain -> ExceptionTranslator.tryParse(() -> ToolchainSpec.parse(toolchain.spec())));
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
  /// The names come from the build lock. Without one, they come from the wheel's untrusted build
  /// record, so the rebuild later checks that the sdist uses them.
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
        InstallerSettingsTamperCheck.findMismatch(
            pins.pinFile(), pins.entry(), installer.forPackage(wheel.name())));
  }
}
