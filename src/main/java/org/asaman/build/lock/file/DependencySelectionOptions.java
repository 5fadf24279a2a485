package org.asaman.build.lock.file;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.project.InterpreterFilteredRequirements;

/// The user's choice of packages from a dependency file such as `uv.lock`.
///
/// @param onlyBinary the packages to download as wheels instead of building them, in addition to
///   those in the project's `only-binary` setting
/// @param createdBy the command (`asaman lock` or `asaman sync`) that writes `*.build.toml`. That
///   is asaman's own lock file, which pins the build tools for the chosen packages
public record DependencySelectionOptions(
    GroupAndExtraSelection selection,
    Set<OnlyBinaryOptionValue> onlyBinary,
    LockfileCreatorCommand createdBy,
    Optional<SyncSettings> syncSettings) {
  public static final DependencySelectionOptions DEFAULT =
      new DependencySelectionOptions(
          GroupAndExtraSelection.BUILD_DEFAULTS,
          Set.of(),
          LockfileCreatorCommand.LOCK,
          Optional.empty());

  private static final String ONLY_BINARY_PREFIX = "--only-binary=";

  /// The settings that `asaman sync` uses for one dependency file, such as `uv.lock`.
  ///
  /// @param lockOptions the options for creating the build lock file, such as Python versions and
  ///   platforms
  /// @param output the folder that receives the built wheels. asaman must not fetch packages from
  ///   this folder
  public record SyncSettings(BuildLockOptions lockOptions, Path output) {}

  public static DependencySelectionOptions of(SyncCommandConfig table, ProjectConfig settings) {
    return ofSync(
        table.selection(),
        table.onlyBinary(),
        BuildLockOptions.of(table, settings),
        settings.forInput(table.input()).output());
  }

  public static DependencySelectionOptions ofSync(
      GroupAndExtraSelection selection,
      Set<OnlyBinaryOptionValue> onlyBinary,
      BuildLockOptions lockOptions,
      Path output) {
    return new DependencySelectionOptions(
        selection,
        onlyBinary,
        LockfileCreatorCommand.SYNC,
        Optional.of(new SyncSettings(lockOptions, output)));
  }

  /// Returns true if the build lock is maintained by `asaman sync` rather than by `asaman lock`.
  public boolean isSynced() {
    return createdBy != LockfileCreatorCommand.LOCK;
  }

  public DependencySelectionOptions with(
      GroupAndExtraSelection newSelection, Set<OnlyBinaryOptionValue> newOnlyBinary) {
    return new DependencySelectionOptions(newSelection, newOnlyBinary, createdBy, syncSettings);
  }

  /// Parses options such as `--extra=db` and `--only-binary=numpy`. This is the inverse of
  /// [#options].
  static DependencySelectionOptions parse(List<String> options, LockfileCreatorCommand createdBy) {
    return new DependencySelectionOptions(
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

  /// Returns true if the user marked this package as `only-binary` for the given Python and
  /// platform. Its wheel is then downloaded instead of built.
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

  /// Returns a copy with more packages in its `only-binary` list. A package is added if the build
  /// lock file pins a prebuilt wheel for it.
  ///
  /// A package may be added for only some platforms. For example, if it is prebuilt on ARM but
  /// built from source on x86-64, it is added only for ARM.
  public DependencySelectionOptions withOnlyBinaryFrom(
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
      for (BuildLock lock : binaryTargets) {
        Optional<String> platform =
            Optional.of(lock.target().platform().toString()).filter(_ -> isBuiltOnOtherPlatform);
        names.add(new OnlyBinaryOptionValue(requirement.project().orElseThrow(), platform));
      }
    }
    return with(selection, names);
  }

  /// Returns true if the package is downloaded as a wheel instead of being built. Throws if the
  /// user also configured a patch for it, because patches apply only to source builds.
  public boolean downloadsWheel(
      InterpreterFilteredRequirements input, RequirementLine line, PythonBuildTarget target) {
    if (!usesPublishedWheel(line, input.config(), target)) {
      return false;
    }
    if (input.isPatched(line)) {
      ProjectName name = line.project().orElseThrow();
      Hint hint =
          new Hint.Advice(
              "remove the patch, or remove the package from `only-binary`",
              "remove the patch, or run `asaman sync --no-binary " + name + "`");
      throw AsamanException.badFile(
          input.config().file(),
          Message.of("cannot apply the patch for " + name, hint)
              .withCause(
                  "`only-binary` selects its published wheel, so it is not built from source"));
    }
    return true;
  }
}
