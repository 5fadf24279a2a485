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
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.OnlyBinaryEntry;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.requirements.RequirementLine;

/// Selects the packages to use from the application's lock, and those to download instead of build.
/// The component names reach the last-run cache key through `toString()`.
///
/// @param onlyBinary the packages that the sync table or the command line adds to the `only-binary`
///   setting
/// @param stated the other options stated in the project's sync table, if it has one
public record PackageSelection(
    GroupAndExtraSelection selection,
    Set<OnlyBinaryEntry> onlyBinary,
    LockAuthor author,
    Optional<Stated> stated) {
  public static final PackageSelection DEFAULT =
      new PackageSelection(
          GroupAndExtraSelection.BUILD_DEFAULTS, Set.of(), LockAuthor.LOCK, Optional.empty());

  private static final String ONLY_BINARY_PREFIX = "--only-binary=";

  /// The options that a sync table in the settings states besides the package selection.
  ///
  /// @param kind the options that the build lock must have
  /// @param output the wheel output folder, which must not supply any build input
  public record Stated(LockOptions kind, Path output) {}

  /// Reads the selection for an input file from its sync table in the settings. Without a table,
  /// falls back to the selection that an older `asaman sync` recorded in the build lock.
  public static PackageSelection readFor(Path input) {
    ProjectConfig settings = LockOptions.withLockedOrder(UnixFileOwnership.readConfigBeside(input), input);
    return settings
        .findSyncConfig(input)
        .map(table -> of(table, settings))
        .or(() ->
            Optional.of(BuildLockFile.readSelection(BuildLockFile.pathFor(input)))
                .filter(lockedSelection -> lockedSelection.author == LockAuthor.EARLIER_SYNC))
        .orElse(DEFAULT);
  }

  public static PackageSelection of(SyncCommandConfig table, ProjectConfig settings) {
    return new PackageSelection(
        table.selection(),
        table.onlyBinary(),
        LockAuthor.SYNC,
        Optional.of(
            new Stated(
                LockOptions.of(table, settings), settings.forInput(table.input()).output())));
  }

  /// Returns true if `asaman sync` manages the build lock.
  public boolean isSynced() {
    return author != LockAuthor.LOCK;
  }

  public PackageSelection with(GroupAndExtraSelection newSelection, Set<OnlyBinaryEntry> newOnlyBinary) {
    return new PackageSelection(newSelection, newOnlyBinary, author, stated);
  }

  /// Parses the command-line options that [#options] returns.
  static PackageSelection parse(List<String> options, LockAuthor author) {
    return new PackageSelection(
        GroupAndExtraSelection.parse(
            options.stream().filter(option -> !option.startsWith(ONLY_BINARY_PREFIX)).toList()),
        options.stream()
            .filter(option -> option.startsWith(ONLY_BINARY_PREFIX))
            .map(option -> OnlyBinaryEntry.parse(option.substring(ONLY_BINARY_PREFIX.length())))
            .collect(Collectors.toCollection(TreeSet::new)),
        author,
        Optional.empty());
  }

  /// Returns this selection as command-line options.
  public List<String> options() {
    return Stream.concat(
            selection.toOptions().stream(),
            onlyBinary.stream().sorted().map(name -> ONLY_BINARY_PREFIX + name))
        .toList();
  }

  /// Returns true if `only-binary` applies to the requirement on this target.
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

  /// Returns a copy with an `only-binary` entry for each requirement whose published wheel is
  /// pinned in `targets`. The entry is limited to a platform if another platform builds the
  /// package.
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
