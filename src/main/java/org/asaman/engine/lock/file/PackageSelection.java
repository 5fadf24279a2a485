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
import org.asaman.formats.config.OnlyBinaryEntry;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.requirements.RequirementLine;

/// Selects which packages of a file such as `uv.lock` to use, and which of them to download instead
/// of build.
///
/// @param selection the chosen extras and dependency groups
/// @param onlyBinary the packages to download as wheels, in addition to `only-binary` in
///   `[tool.asaman]`
/// @param createdBy the command that writes the build lock
/// @param syncSettings the other options in `[tool.asaman.sync."FILE"]`, if that table exists
public record PackageSelection(
    GroupAndExtraSelection selection,
    Set<OnlyBinaryEntry> onlyBinary,
    LockCreatedByField createdBy,
    Optional<SyncSettings> syncSettings) {
  public static final PackageSelection DEFAULT =
      new PackageSelection(
          GroupAndExtraSelection.BUILD_DEFAULTS,
          Set.of(),
          LockCreatedByField.LOCK,
          Optional.empty());

  private static final String ONLY_BINARY_PREFIX = "--only-binary=";

  /// The lock options and output folder that the user configured in `[tool.asaman.sync."FILE"]`.
  ///
  /// @param lockOptions the Python versions, platforms and build mode that the build lock must
  ///   match
  /// @param output the folder for built wheels. Builds must not take their inputs from it
  public record SyncSettings(LockOptions lockOptions, Path output) {}

  /// Reads the extras, groups and `only-binary` packages chosen for `input`, such as `uv.lock`.
  /// They normally come from `[tool.asaman.sync."uv.lock"]`. Older versions of `asaman sync` saved
  /// them only in the build lock, so that is the fallback.
  public static PackageSelection readFor(Path input) {
    ProjectConfig settings =
        LockOptions.withLockedPythonOrder(UnixFileOwnership.readConfigBeside(input), input);
    return settings
        .findSyncConfig(input)
        .map(table -> of(table, settings))
        .or(() ->
            Optional.of(BuildLockFile.readSelection(BuildLockFile.pathFor(input)))
                .filter(lockedSelection ->
                    lockedSelection.createdBy == LockCreatedByField.EARLIER_SYNC))
        .orElse(DEFAULT);
  }

  public static PackageSelection of(SyncCommandConfig table, ProjectConfig settings) {
    return new PackageSelection(
        table.selection(),
        table.onlyBinary(),
        LockCreatedByField.SYNC,
        Optional.of(
            new SyncSettings(
                LockOptions.of(table, settings), settings.forInput(table.input()).output())));
  }

  /// Returns true if `asaman sync` manages the build lock.
  public boolean isSynced() {
    return createdBy != LockCreatedByField.LOCK;
  }

  public PackageSelection with(
      GroupAndExtraSelection newSelection, Set<OnlyBinaryEntry> newOnlyBinary) {
    return new PackageSelection(newSelection, newOnlyBinary, createdBy, syncSettings);
  }

  /// Parses options such as `--extra=db` and `--only-binary=numpy`. This is the inverse of
  /// [#options].
  static PackageSelection parse(List<String> options, LockCreatedByField createdBy) {
    return new PackageSelection(
        GroupAndExtraSelection.parse(
            options.stream().filter(option -> !option.startsWith(ONLY_BINARY_PREFIX)).toList()),
        options.stream()
            .filter(option -> option.startsWith(ONLY_BINARY_PREFIX))
            .map(option -> OnlyBinaryEntry.parse(option.substring(ONLY_BINARY_PREFIX.length())))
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

  /// Returns a copy that adds `only-binary` for each requirement that the given locks download
  /// instead of build.
  ///
  /// If a package is downloaded on ARM but built on x86-64, for example, its `only-binary` entry
  /// applies only to ARM.
  public PackageSelection withOnlyBinaryFrom(
      List<BuildLock> targets, List<RequirementLine> requirements) {
    Set<OnlyBinaryEntry> names = new TreeSet<>(onlyBinary);
    for (RequirementLine requirement : requirements) {
      List<BuildLock> binaryTargets =
          targets.stream()
              .filter(lock ->
                  lock.findPublishedWheel(requirement).isPresent()
                      && !usesPublishedWheel(requirement, ProjectConfig.NONE, lock.target()))
              .toList();
      boolean isBuiltOnOtherPlatform =
          targets.stream()
              .filter(lock ->
                  lock.requestedPackages().stream()
                      .anyMatch(entry -> entry.matchesName(requirement)))
              .anyMatch(lock ->
                  binaryTargets.stream()
                      .noneMatch(other -> other.target().platform() == lock.target().platform()));
      binaryTargets.forEach(lock ->
          names.add(
              new OnlyBinaryEntry(
                  requirement.project().orElseThrow(),
                  Optional.of(lock.target().platform().toString())
                      .filter(_ -> isBuiltOnOtherPlatform))));
    }
    return with(selection, names);
  }
}
