package org.asaman.engine.lock.file;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.toolchain.platform.PythonBuildTarget;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.requirements.RequirementLine;

/// The user's choice of packages from a dependency file such as `uv.lock`.
///
/// @param onlyBinary the packages to download as wheels instead of building them. They are added to
///   the project's `only-binary` setting
/// @param createdBy whether `asaman lock` or `asaman sync` creates the build lock
public record PackageSelection(
    GroupAndExtraSelection selection,
    Set<OnlyBinaryOptionValue> onlyBinary,
    BuildLockCreatedBy createdBy,
    Optional<SyncSettings> syncSettings) {
  public static final PackageSelection DEFAULT =
      new PackageSelection(
          GroupAndExtraSelection.BUILD_DEFAULTS,
          Set.of(),
          BuildLockCreatedBy.LOCK,
          Optional.empty());

  private static final String ONLY_BINARY_PREFIX = "--only-binary=";

  /// The settings of `asaman sync` for one file, such as `uv.lock`.
  ///
  /// @param lockOptions the options for creating the build lock, such as Python versions and
  ///   platforms
  /// @param output the folder for built wheels, which must not be used as a package source
  public record SyncSettings(LockOptions lockOptions, Path output) {}

  /// Reads the user's choice of extras, groups and `only-binary` packages from
  /// `[tool.asaman.sync]`. If that table is missing, reads the choice from asaman's lock file,
  /// where older versions saved it.
  ///
  /// @param input the dependency file that the choice applies to, such as `uv.lock`
  public static PackageSelection readFor(Path input) {
    ProjectConfig settings =
        LockOptions.withLockedPythonOrder(UnixFileOwnership.readConfigBeside(input), input);
    return settings
        .findSyncConfig(input)
        .map(table -> of(table, settings))
        .or(() ->
            Optional.of(BuildLockFile.readSelection(BuildLockFile.pathFor(input)))
                .filter(lockedSelection ->
                    lockedSelection.createdBy == BuildLockCreatedBy.EARLIER_SYNC))
        .orElse(DEFAULT);
  }

  public static PackageSelection of(SyncCommandConfig table, ProjectConfig settings) {
    return new PackageSelection(
        table.selection(),
        table.onlyBinary(),
        BuildLockCreatedBy.SYNC,
        Optional.of(
            new SyncSettings(
                LockOptions.of(table, settings), settings.forInput(table.input()).output())));
  }

  /// Returns true if the build lock is maintained by `asaman sync` rather than by `asaman lock`.
  public boolean isSynced() {
    return createdBy != BuildLockCreatedBy.LOCK;
  }

  public PackageSelection with(
      GroupAndExtraSelection newSelection, Set<OnlyBinaryOptionValue> newOnlyBinary) {
    return new PackageSelection(newSelection, newOnlyBinary, createdBy, syncSettings);
  }

  /// Parses options such as `--extra=db` and `--only-binary=numpy`. This is the inverse of
  /// [#options].
  static PackageSelection parse(List<String> options, BuildLockCreatedBy createdBy) {
    return new PackageSelection(
        GroupAndExtraSelection.parse(
            options.stream().filter(option -> !option.startsWith(ONLY_BINARY_PREFIX)).toList()),
        options.stream()
            .filter(option -> option.startsWith(ONLY_BINARY_PREFIX))
            .map(option ->
                OnlyBinaryOptionValue.parse(option.substring(ONLY_BINARY_PREFIX.length())))
            .collect(Collectors.toCollection(TreeSet::new)),
        createdBy,
        Optional.empty());
  }

  /// Returns this selection as command-line options.
  public List<String> options() {
    return Stream.concat(
            selection.toOptions().stream(),
            onlyBinary.stream().sorted().map(name -> ONLY_BINARY_PREFIX + name))
        .toList();
  }

  /// Returns true if `only-binary` says to download this requirement's wheel, instead of building
  /// it, for the given Python and platform.
  public boolean usesPublishedWheel(
      RequirementLine requirement, ProjectConfig config, PythonBuildTarget target) {
    return requirement
        .project()
        .filter(name ->
            config.onlyBinary().contains(name)
                || onlyBinary.stream()
                    .anyMatch(entry -> entry.name().equals(name) && target.isCoveredBy(entry)))
        .isPresent();
  }

  /// Returns a copy whose `only-binary` list also includes each requirement that the build locks
  /// pin to a prebuilt wheel.
  ///
  /// A new entry can be limited to one platform. For example, a package may be prebuilt on ARM but
  /// built from source on x86-64. Its entry then applies only to ARM.
  public PackageSelection withOnlyBinaryFrom(
      List<BuildLock> buildLocks, List<RequirementLine> requirements) {
    Set<OnlyBinaryOptionValue> names = new TreeSet<>(onlyBinary);
    for (RequirementLine requirement : requirements) {
      List<BuildLock> binaryTargets =
          buildLocks.stream()
              .filter(lock ->
                  lock.findPublishedWheel(requirement).isPresent()
                      && !usesPublishedWheel(requirement, ProjectConfig.NONE, lock.target()))
              .toList();
      boolean isBuiltOnOtherPlatform =
          buildLocks.stream()
              .filter(lock ->
                  lock.requestedPackages().stream()
                      .anyMatch(entry -> entry.matchesName(requirement)))
              .anyMatch(lock ->
                  binaryTargets.stream()
                      .noneMatch(other -> other.target().platform() == lock.target().platform()));
      binaryTargets.forEach(lock ->
          names.add(
              new OnlyBinaryOptionValue(
                  requirement.project().orElseThrow(),
                  Optional.of(lock.target().platform().toString())
                      .filter(_ -> isBuiltOnOtherPlatform))));
    }
    return with(selection, names);
  }
}
