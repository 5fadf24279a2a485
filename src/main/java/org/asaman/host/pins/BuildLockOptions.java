package org.asaman.host.pins;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.config.SettingKey;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;

/// The options that apply to a whole build lock file.
///
/// @param pythons the Python versions in build order; empty if none is chosen yet
/// @param platforms the target platforms in build order. Pure Python wheels are built for the first
///   platform. The build machine's platform is sorted first, so that those wheels stay the same
///   when another platform is added
/// @param hermetic true to also pin Python, compilers and system libraries
/// @param fromSource true to build the build tools from source
public record BuildLockOptions(
    List<String> pythons,
    List<LinuxTargetPlatform> platforms,
    boolean hermetic,
    HermeticBuildRules rules,
    boolean fromSource) {
  /// The defaults of `asaman lock`.
  public static final BuildLockOptions DEFAULT =
      new BuildLockOptions(
          List.of(),
          List.of(),
          /* hermetic= */ false,
          HermeticBuildRules.FIRST,
          /* fromSource= */ false);

  private static final Pattern TOOLCHAIN_SPEC_PATTERN =
      Pattern.compile("\\n\\h*+spec\\h*+=\\h*+[\"']([^\"'\\n]++)");

  public BuildLockOptions {
    platforms =
        hermetic && !platforms.isEmpty()
            ? platforms.stream().distinct().sorted().toList()
            : List.of(LinuxTargetPlatform.BUILD_HOST);
  }

  /// Returns the default options that `asaman lock --hermetic` uses to create a new lock file.
  public static BuildLockOptions newHermetic(
      List<String> pythons, List<LinuxTargetPlatform> platforms) {
    return new BuildLockOptions(
        pythons,
        platforms,
        /* hermetic= */ true,
        HermeticBuildRules.NEWEST,
        /* fromSource= */ false);
  }

  /// Reads the lock options from a `[tool.asaman.sync."FILE"]` table. Throws if they are invalid.
  public static BuildLockOptions of(SyncCommandConfig table, ProjectConfig settings) {
    try {
      ProjectConfig config = settings.forInput(table.input());
      BuildLockOptions options =
          new BuildLockOptions(
              table.pythons().isEmpty() ? configuredPython(config) : table.pythons(),
              table.platforms().stream().map(LinuxTargetPlatform::parse).toList(),
              table.hermetic(),
              table.hermetic()
                  ? HermeticBuildRules.parse(Long.toString(table.buildRulesRevision()))
                  : HermeticBuildRules.FIRST,
              config.option(SettingKey.BUILD_DEPS).equals(Optional.of("source")));
      if (Set.copyOf(options.minorVersions()).size() < options.pythons.size()) {
        throw new IllegalArgumentException("`python` lists the same minor version twice");
      }
      for (OnlyBinaryOptionValue onlyBinary : table.onlyBinary()) {
        Optional<LinuxTargetPlatform> _ = onlyBinary.platform().map(LinuxTargetPlatform::parse);
      }
      if (!table.hermetic() && !table.platforms().isEmpty()) {
        throw new IllegalArgumentException("`platform` cannot be used with `hermetic = false`");
      }
      return options;
    } catch (IllegalArgumentException e) {
      String key = String.join(".", settings.settingsFile().keyPath("sync"));
      throw AsamanException.badFile(
          settings.file(),
          Message.of("invalid sync settings for " + table.name())
              .withCause(String.valueOf(e.getMessage()))
              .withHints(Hint.of("correct the table `[%s.\"%s\"]`".formatted(key, table.name()))));
    }
  }

  /// Returns a copy of the settings that lists the Python versions in the same order as the build
  /// lock.
  ///
  /// The order matters, because wheels such as `py3-none-any` are built only with the first
  /// version. Those wheels must not change when a TOML formatter sorts the user's list.
  public static ProjectConfig withLockedPythonOrder(ProjectConfig settings, Path input) {
    return settings
        .findSyncConfig(input)
        .filter(table -> table.pythons().size() > 1 && !table.inBuildOrder())
        .map(_ -> settings.withBuildOrder(input, scanLockedPythons(BuildLockPaths.pathFor(input))))
        .orElse(settings);
  }

  /// Returns the Python versions pinned in a build lock file, in the order in which they appear.
  ///
  /// Uses a regular expression instead of a TOML parser, so that `asaman sync` is fast when nothing
  /// has changed. At worst, a misread version makes asaman treat the file as outdated.
  private static List<String> scanLockedPythons(Path lock) {
    return TOOLCHAIN_SPEC_PATTERN
        .matcher(ProjectDependencyFiles.readText(lock))
        .results()
        .flatMap(match ->
            ExceptionTranslator.tryParse(() -> ToolchainSpec.parse(match.group(1))).stream())
        .filter(ToolchainSpec::isHermetic)
        .map(ToolchainSpec::python)
        .toList();
  }

  /// Returns the Python version set in `[tool.asaman]`, or an empty list if there is none.
  public static List<String> configuredPython(ProjectConfig config) {
    return config
        .option(SettingKey.PYTHON)
        .flatMap(program -> PythonVersionName.parseMinorVersion(program).filter(program::endsWith))
        .stream()
        .toList();
  }

  public List<String> minorVersions() {
    return pythons.stream().map(name -> PythonVersionName.of(name).minor()).toList();
  }

  public BuildLockOptions withPythons(List<String> versions) {
    return new BuildLockOptions(versions, platforms, hermetic, rules, fromSource);
  }

  public BuildLockOptions withPlatforms(List<LinuxTargetPlatform> newPlatforms) {
    return new BuildLockOptions(pythons, newPlatforms, hermetic, rules, fromSource);
  }

  /// Returns every combination of Python and platform, in build order.
  public List<PythonBuildTarget> targets() {
    return platforms.stream()
        .flatMap(platform ->
            minorVersions().stream().map(python -> new PythonBuildTarget(python, platform)))
        .toList();
  }

  /// Returns a copy that builds for the given Python versions, such as `3.12`.
  ///
  /// If one wheel works on several versions, the first of them in the list builds it. Added
  /// versions therefore go last, so that existing wheels do not change. The added versions are
  /// sorted oldest first, because an older Python's `abi3` wheels also work on newer Pythons.
  public BuildLockOptions withMinorVersions(List<String> versions) {
    return withPythons(
        Stream.concat(
                pythons.stream()
                    .filter(version -> versions.contains(PythonVersionName.of(version).minor())),
                versions.stream()
                    .filter(version -> !minorVersions().contains(version))
                    .sorted(PythonVersionName.OLDEST_FIRST))
            .toList());
  }

  /// Returns a copy with the Python versions sorted oldest first. The oldest Python then builds the
  /// pure Python and `abi3` wheels, and the newer ones reuse them.
  public BuildLockOptions oldestFirst() {
    return withPythons(pythons.stream().sorted(PythonVersionName.OLDEST_FIRST).toList());
  }

  @Override
  public String toString() {
    return "Python "
        + String.join(" and ", minorVersions())
        + LinuxTargetPlatform.messageSuffix(platforms)
        + (hermetic ? ", hermetic with build rules " + rules : ", not hermetic")
        + (fromSource ? ", with build tools from source" : "");
  }
}
