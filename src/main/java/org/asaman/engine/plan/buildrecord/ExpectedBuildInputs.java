package org.asaman.engine.plan.buildrecord;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.lock.file.LockedSettingsCheck;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.LockOrderSorter;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.wheel.WheelName;

/// What the user's own files say that a wheel is built from.
///
/// @param file the user's lock or requirements file, or else their `pyproject.toml`
/// @param line the line of that file that asks for the wheel
/// @param locked its entry in asaman's lock
public record ExpectedBuildInputs(
    WheelName wheel,
    Path file,
    Optional<RequirementLine> line,
    Optional<PinSource.Locked> locked,
    InstallerConfig installer) {
  /// For a dependency.
  public static ExpectedBuildInputs of(
      WheelName wheel,
      Path file,
      List<RequirementLine> lines,
      Optional<BuildLock> lock,
      InstallerConfig installer) {
    List<LockedPackage> entries =
        lock.filter(one -> one.canProduce(wheel)).stream()
            .flatMap(one -> one.requestedPackages().stream())
            .filter(one -> one.release().name().equals(wheel.name()))
            .toList();
    Optional<LockedPackage> entry =
        entries.stream()
            .filter(one -> SpecifierSet.pinnedTo(one.release().version()).contains(wheel.version()))
            .min(Comparator.comparing(one -> !one.release().equals(wheel.release())));
    Optional<RequirementLine> line =
        lines.stream()
            .filter(one ->
                one.target().allows(wheel.version())
                    && !(one.target() instanceof RequirementTarget.OwnProject))
            .filter(one ->
                entry
                    .map(found -> found.matchesName(one))
                    // A line without a version means the one that the lock has for it.
                    .orElseGet(() ->
                        one.project().equals(Optional.of(wheel.name()))
                            && entries.stream().noneMatch(other -> other.satisfies(one))))
            .min(Comparator.comparing(one -> entry.filter(found -> found.satisfies(one)).isEmpty()));
    PinFile pins = PinFile.strict(BuildLockFile.pathFor(file), PinFile.Kind.REQUIREMENTS_LOCK);
    return new ExpectedBuildInputs(
        wheel,
        file,
        line,
        entry
            .filter(_ -> line.isPresent())
            .map(found -> new PinSource.Locked(pins, lock.orElseThrow(), found)),
        installer);
  }

  /// For any other wheel. If it is one of the project in this folder, the project's lock pins its
  /// tools.
  public static ExpectedBuildInputs in(
      Path folder, WheelName wheel, Optional<BuildRecord> record, InstallerConfig installer) {
    PinFile pins = PinFile.strict(BuildLockFile.pathForProject(folder), PinFile.Kind.PROJECT_LOCK);
    return new ExpectedBuildInputs(
        wheel,
        folder.resolve("pyproject.toml"),
        Optional.empty(),
        LocalProjects.readName(folder)
            .filter(wheel.name()::equals)
            .flatMap(_ -> BuildLockFile.readProject(folder))
            .map(lock -> lock.bestMatch(wheel, record))
            .filter(lock -> lock.canProduce(wheel))
            .map(lock -> new PinSource.Locked(pins, lock, lock.projectEntry())),
        installer);
  }

  /// If several files or Pythons have a wheel, asaman's locks come first, and then those that its
  /// record fits.
  public static Comparator<ExpectedBuildInputs> bestFor(Optional<BuildRecord> record) {
    return Comparator.comparing((ExpectedBuildInputs one) -> one.locked().isEmpty())
        .thenComparing(
            one -> record.map(claim -> one.differences(claim.inputs()).size()).orElse(0));
  }

  /// Answers "was this wheel built from this lock?" without a build. It was if nothing differs, and
  /// if its record is true: only a rebuild shows that.
  public List<BuildRecordComparison.Mismatch> differences(BuildRecord.Inputs recorded) {
    return new BuildRecordComparison(this, recorded).mismatches();
  }

  /// The settings that an option of the builder overrode, such as `source-date-epoch`.
  public List<BuildRecordComparison.Mismatch> overriddenSettings(BuildRecord.Inputs recorded) {
    return new BuildRecordComparison(this, recorded).overriddenSettings();
  }

  /// The error for such differences, if there are any.
  public Optional<Problem.Outdated> problem(
      Path wheelFile, List<BuildRecordComparison.Mismatch> differences) {
    return Optional.of(differences)
        .filter(found -> !found.isEmpty())
        .map(found ->
            new Problem.Outdated(
                wheelFile.toString(),
                isPinned()
                    ? "was not built from " + deciding()
                    : "was built with extra settings, or lacks yours",
                found.stream().map(Object::toString).toList(),
                isPinned()
                    ? "delete it, and run asaman build"
                    : "run this in the project that it was built for"));
  }

  /// Whether it is a wheel of the user's own project, which has a lock. Then the project's folder
  /// is its source.
  public boolean isOfProject() {
    return line.isEmpty() && locked.isPresent();
  }

  /// The file that says the most about the wheel.
  public Path deciding() {
    return locked.map(PinSource.Locked::file).orElse(file);
  }

  /// Whether a lock of the user has the wheel.
  public boolean isPinned() {
    return line.isPresent() || locked.isPresent();
  }

  /// The user's settings over asaman's defaults. Without a lock, the record names the build rules.
  PackageConfig config(BuildRecord.Inputs recorded) {
    PackageConfig named = installer.config().forDependency(wheel.release(), line);
    PackageConfig config =
        isOfProject()
            ? named
            : locked
                .map(pins -> pins.lock().defaults())
                .orElseGet(() -> toolchain(recorded).orElse(ToolchainSpec.DEFAULT).defaults())
                .mergeWithUserConfig(named, settings(), wheel.release());
    return locked
        .filter(_ -> !isOfProject())
        .map(pins -> new LockOrderSorter(pins.entry().settings()).applyTo(config))
        .orElse(config);
  }

  static HermeticBuildRules rules(BuildRecord.Inputs recorded) {
    return toolchain(recorded).map(ToolchainSpec::rules).orElse(HermeticBuildRules.FIRST);
  }

  static Optional<ToolchainSpec> toolchain(BuildRecord.Inputs recorded) {
    // A rebuild refuses a record whose toolchain is malformed.
    return recorded
        .pinnedToolchain()
        .flatMap(pinned -> ExceptionTranslator.parse(() -> ToolchainSpec.parse(pinned.spec())));
  }

  /// The installer's settings. The lock decides, if there is one.
  InstallerSettings settings() {
    return locked.map(one -> one.entry().installer()).orElseGet(() -> installer.forPackage(wheel.name()));
  }

  SortedMap<String, String> variables(BuildRecord.Inputs recorded) {
    return PackageConfig.mergeMaps(settings().variables(), config(recorded).environment());
  }

  /// The switches of a hermetic build. Without a lock the record names them, and its rebuild checks
  /// them with the source.
  List<String> switches(BuildRecord.Inputs recorded) {
    return locked
        .map(one -> one.entry().pins().switches())
        .orElseGet(() ->
            recorded.environment().keySet().stream()
                .filter(name ->
                    BuildRecordComparison.isHermetic(recorded)
                        && name.matches(PackagePins.SWITCH_REGEX)
                        && !variables(recorded).containsKey(name))
                .toList());
  }

  public Optional<Problem> staleSettings() {
    return locked.flatMap(
        one -> LockedSettingsCheck.findMismatch(one.pinFile(), one.entry(), installer.forPackage(wheel.name())));
  }
}
