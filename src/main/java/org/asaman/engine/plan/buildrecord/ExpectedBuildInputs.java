package org.asaman.engine.plan.buildrecord;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.InstallerSettingsTamperCheck;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.SettingsOrderRestorer;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.wheel.WheelName;

/// The inputs that a wheel should have been built from, according to the user's locks and settings.
///
/// @param file the application's lock or requirements file, or else the user's `pyproject.toml`
/// @param line the requirement in `file` that the wheel satisfies
/// @param lockedPins the wheel's entry in the build lock
public record ExpectedBuildInputs(
    WheelName wheel,
    Path file,
    Optional<RequirementLine> line,
    Optional<PinSource.Locked> lockedPins,
    InstallerConfig installer) {
  /// Looks up a dependency's wheel in the requirements of `file` and in their build lock.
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
                SpecifierSet.pinnedTo(candidate.release().version()).contains(wheel.version()))
            .min(Comparator.comparing(candidate -> !candidate.release().equals(wheel.release())));
    Optional<RequirementLine> line =
        lines.stream()
            .filter(requirement ->
                requirement.target().allows(wheel.version())
                    && !(requirement.target() instanceof RequirementTarget.WorkspaceProject))
            .filter(requirement ->
                entry
                    .map(lockEntry -> lockEntry.matchesName(requirement))
                    // An unpinned requirement that has a lock entry matches only the locked
                    // version.
                    .orElseGet(() ->
                        requirement.project().equals(Optional.of(wheel.name()))
                            && entries.stream()
                                .noneMatch(lockEntry -> lockEntry.satisfies(requirement))))
            .min(
                Comparator.comparing(requirement ->
                    entry.filter(lockEntry -> lockEntry.satisfies(requirement)).isEmpty()));
    PinFile pinFile = PinFile.strict(BuildLockFile.pathFor(file), PinFile.Kind.REQUIREMENTS_LOCK);
    return new ExpectedBuildInputs(
        wheel,
        file,
        line,
        entry
            .filter(_ -> line.isPresent())
            .map(lockEntry -> new PinSource.Locked(pinFile, lock.orElseThrow(), lockEntry)),
        installer);
  }

  /// Returns the expected inputs of a wheel that is not a dependency. If the wheel belongs to the
  /// project in `folder`, that project's build lock pins its build tools.
  public static ExpectedBuildInputs forProjectFolder(
      Path folder, WheelName wheel, Optional<BuildRecord> record, InstallerConfig installer) {
    PinFile pinFile =
        PinFile.strict(BuildLockFile.pathForProject(folder), PinFile.Kind.PROJECT_LOCK);
    return new ExpectedBuildInputs(
        wheel,
        folder.resolve("pyproject.toml"),
        Optional.empty(),
        FirstPartyProjectDetector.readName(folder)
            .filter(wheel.name()::equals)
            .flatMap(_ -> BuildLockFile.readProject(folder))
            .map(lock -> lock.bestMatch(wheel, record))
            .filter(lock -> lock.canProduce(wheel))
            .map(lock -> new PinSource.Locked(pinFile, lock, lock.projectEntry())),
        installer);
  }

  /// Ranks the candidates when several files or Pythons list the same wheel. Candidates with a
  /// build lock come first, and ties go to the one with the fewest differences from the build
  /// record.
  public static Comparator<ExpectedBuildInputs> bestMatchFirst(Optional<BuildRecord> record) {
    return Comparator.comparing((ExpectedBuildInputs inputs) -> inputs.lockedPins().isEmpty())
        .thenComparing(inputs ->
            record
                .map(buildRecord -> inputs.findMismatches(buildRecord.inputs()).size())
                .orElse(0));
  }

  /// Returns the recorded inputs that differ from the expected ones, without building. An empty
  /// list means that the wheel was built from this lock, provided that its record is truthful,
  /// which only a rebuild can show.
  public List<BuildRecordComparison.Mismatch> findMismatches(BuildRecord.Inputs recorded) {
    return new BuildRecordComparison(this, recorded).findMismatches();
  }

  /// Returns the user's settings, such as `source-date-epoch`, that the builder overrode with an
  /// option.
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

  /// Returns true if the wheel belongs to the user's own project, and that project has a build
  /// lock. The project folder is then the wheel's source.
  public boolean isLocalProject() {
    return line.isEmpty() && lockedPins.isPresent();
  }

  /// Returns the build lock if it pins the wheel, and the user's input file otherwise.
  public Path authoritativeFile() {
    return lockedPins.map(PinSource.Locked::file).orElse(file);
  }

  /// Returns true if the user's requirements or build lock list the wheel.
  public boolean isPinned() {
    return line.isPresent() || lockedPins.isPresent();
  }

  /// Returns the user's package settings merged over asaman's defaults. The defaults depend on the
  /// build rules, which come from the lock or else from the build record.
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
    // A malformed toolchain can be ignored here, because the rebuild rejects such a record.
    return recorded
        .pinnedToolchain()
        .flatMap(
            toolchain -> ExceptionTranslator.tryParse(() -> ToolchainSpec.parse(toolchain.spec())));
  }

  /// Returns the pip or uv settings. Locked settings take precedence over the current ones.
  InstallerBuildSettings installerSettings() {
    return lockedPins
        .map(pins -> pins.entry().installer())
        .orElseGet(() -> installer.forPackage(wheel.name()));
  }

  SortedMap<String, String> environmentVariables(BuildRecord.Inputs recorded) {
    return PackageBuildConfig.mergeMaps(
        installerSettings().variables(), effectiveConfig(recorded).environment());
  }

  /// Returns the environment variables that enable optional extension modules in a hermetic build,
  /// such as `USE_CYTHON`. Without a lock they come from the build record, and the rebuild checks
  /// them against the source.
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
