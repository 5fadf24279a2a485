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

/// Selects which packages of a file such as `uv.lock` to use, and which of them to download as
/// prebuilt wheels.
///
/// @param onlyBinary the packages to download, in addition to those in the project's `only-binary`
///   setting
/// @param createdBy the command that writes the build lock
/// @param syncSettings the user's settings for `asaman sync`, such as the output folder
public record PackageSelection(
    GroupAndExtraSelection selection,
    Set<OnlyBinaryEntry> onlyBinary,
    LockCreatorCommand createdBy,
    Optional<SyncSettings> syncSettings) {
  public static final PackageSelection DEFAULT =
      new PackageSelection(
          GroupAndExtraSelection.BUILD_DEFAULTS,
          Set.of(),
          LockCreatorCommand.LOCK,
          Optional.empty());

  private static final String ONLY_BINARY_PREFIX = "--only-binary=";

  /// The settings of `asaman sync` for one file, such as `uv.lock`.
  ///
  /// @param lockOptions the options for creating the build lock, such as Python versions and
  ///   platforms
  /// @param output the folder for built wheels, which must not be used as a package source
  public record SyncSettings(LockOptions lockOptions, Path output) {}

  /// Reads which extras, groups and `only-binary` packages the user chose for a file such as
  /// `uv.lock`.
  ///
  /// Looks in the `[tool.asaman.sync]` settings first. Falls back to the build lock, where older
  /// versions of asaman saved this choice.
  public static PackageSelection readFor(Path input) {
    ProjectConfig settings =
        LockOptions.withLockedPythonOrder(UnixFileOwnership.readConfigBeside(input), input);
    return settings
        .findSyncConfig(input)
        .map(table -> of(table, settings))
        .or(() ->
            Optional.of(BuildLockFile.readSelection(BuildLockFile.pathFor(input)))
                .filter(lockedSelection ->
                    lockedSelection.createdBy == LockCreatorCommand.EARLIER_SYNC))
        .orElse(DEFAULT);
  }

  public static PackageSelection of(SyncCommandConfig table, ProjectConfig settings) {
    return new PackageSelection(
        table.selection(),
        table.onlyBinary(),
        LockCreatorCommand.SYNC,
        Optional.of(
            new SyncSettings(
                LockOptions.of(table, settings), settings.forInput(table.input()).output())));
  }

  /// Returns true if `asaman sync` manages the build lock.
  public boolean isSynced() {
    return createdBy != LockCreatorCommand.LOCK;
  }

  public PackageSelection with(
      GroupAndExtraSelection newSelection, Set<OnlyBinaryEntry> newOnlyBinary) {
    return new PackageSelection(newSelection, newOnlyBinary, createdBy, syncSettings);
  }

  /// Parses options such as `--extra=db` and `--only-binary=numpy`. This is the inverse of
  /// [#options].
  static PackageSelection parse(List<String> options, LockCreatorCommand createdBy) {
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

  /// Returns a copy that marks a package as `only-binary` if a build lock pins a prebuilt wheel for
  /// it.
  ///
  /// If a package is prebuilt on ARM but built from source on x86-64, for example, it is marked
  /// only for ARM.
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
