package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.InstallerBuildSettings.Setting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// The build-related configuration of a project's installer, such as uv or pip.
///
/// @param globalSettings the settings that apply to all packages
/// @param projectCutoffs the `exclude-newer` dates from the project's `uv.toml` or `[tool.uv]`
///   table. Dates from environment variables and user or system settings are left out
/// @param userSettings the settings from outside the project, which no new build gets
/// @param requirements the project's dependencies
/// @param nonIndexSources the git, URL or path sources of packages. These packages must never be
///   fetched from an index
/// @param config the project's asaman settings, which also apply to build tools built from source
/// @param ignoredSettings the installer settings that asaman ignores
public record PackageManagerBuildConfig(
    List<Setting> globalSettings,
    List<Setting> projectCutoffs,
    SortedMap<ProjectName, List<Setting>> settingsByPackage,
    List<UserSetting> userSettings,
    List<RequirementLine> requirements,
    SortedMap<ProjectName, NonIndexSource> nonIndexSources,
    ProjectConfig config,
    List<UnsupportedSettingDetector.Warning> ignoredSettings,
    BuildProtections protections) {
  public static final PackageManagerBuildConfig NONE =
      new PackageManagerBuildConfig(
          List.of(),
          List.of(),
          new TreeMap<>(),
          List.of(),
          List.of(),
          new TreeMap<>(),
          ProjectConfig.NONE,
          List.of(),
          BuildProtections.NONE);

  /// The origin of a package that comes from git, a URL or a path instead of an index.
  ///
  /// @param declaredIn the setting or file that declares the origin, such as `[tool.uv.sources]`
  /// @param folder the package's folder, if it is a local project
  public record NonIndexSource(String declaredIn, Optional<Path> folder) {}

  /// A build setting from the user's own configuration. Its value may be a secret.
  ///
  /// @param project the package that it is for; empty for all packages
  public record UserSetting(Optional<ProjectName> project, Setting setting) {}

  /// Returns a warning for each ignored setting that could have changed the result.
  ///
  /// @param isBuilt tests whether this run builds a package. Settings for other packages get no
  ///   warning
  public List<Message> warnings(Predicate<ProjectName> isBuilt) {
    return ignoredSettings.stream()
        .filter(setting -> setting.matters(isBuilt))
        .map(UnsupportedSettingDetector.Warning::message)
        .distinct()
        .toList();
  }

  public InstallerBuildSettings forPackage(ProjectName name) {
    return new InstallerBuildSettings(
        Stream.concat(
                settingsByPackage.getOrDefault(name, List.of()).stream(), globalSettings.stream())
            .toList());
  }

  /// Returns the current settings to compare an entry of the build lock with. A lock of asaman
  /// 1.2.0 or older can hold settings from the user's own configuration. While the user still has
  /// them, they count as current, so that the entry gives the same wheel until it is renewed.
  public InstallerBuildSettings forLockedPackage(ProjectName name, InstallerBuildSettings locked) {
    List<Setting> settings = new ArrayList<>(forPackage(name).entries());
    for (UserSetting user : userSettings) {
      if (user.project().map(name::equals).orElse(true)
          && Collections.frequency(settings, user.setting())
              < Collections.frequency(locked.entries(), user.setting())) {
        settings.add(user.setting());
      }
    }
    return new InstallerBuildSettings(List.copyOf(settings));
  }

  public Optional<RequirementLine> findRequirement(ProjectName name) {
    return requirements.stream()
        .filter(requirement -> requirement.project().equals(Optional.of(name)))
        .findFirst();
  }

  /// Returns the one version that a requirement allows, if the application's lock states it.
  public static Optional<Version> exactVersion(RequirementLine line) {
    return switch (line.target()) {
      case RequirementTarget.Named(Requirement requirement) ->
          requirement.specifier().pinnedVersion();
      case RequirementTarget.Archive archive -> archive.version();
      case RequirementTarget.Git git -> git.version();
      default -> Optional.empty();
    };
  }

  /// Returns true if a build tool must be built from source, because `no-binary` lists it or the
  /// user has patches for it. This applies to both newly resolved and already locked tools.
  ///
  /// Patches do not count in two cases:
  /// - The tool is also a runtime dependency of the application. The patches are then meant for the
  ///   runtime copy.
  /// - The user passed `--build-deps=source`, which already applies the patches.
  public boolean needsSourceBuild(
      Release tool, InstallerBuildSettings settings, boolean buildsToolsFromSource) {
    return settings.isNoBinary(tool.name())
        || (!buildsToolsFromSource
            && findRequirement(tool.name()).isEmpty()
            && !config.forPackage(tool.name(), tool.version()).patches().isEmpty());
  }

  /// Returns a string for cache keys that changes whenever a pip or uv build setting changes. It
  /// includes the warnings, so that a cached run does not hide a new one.
  public String fingerprint() {
    return List.of(
            globalSettings,
            settingsByPackage,
            nonIndexSources,
            protections,
            warnings(_ -> true).stream().map(Message::oneLine).toList())
        .toString();
  }

  /// Returns a copy with the git, URL and path sources from a dependency's `[tool.uv.sources]`
  /// table added. A package with such a source is never downloaded from an index.
  public PackageManagerBuildConfig withSourcesOf(TomlTableReader pyproject) {
    TomlTableReader sources = pyproject.tableAt("tool.uv.sources");
    SortedMap<ProjectName, NonIndexSource> mergedSources = new TreeMap<>(nonIndexSources);
    sources.keys().stream()
        .filter(name ->
            PackageManagerConfigReader.dependencyTables(sources, name).stream()
                .anyMatch(source -> !source.has("index")))
        .forEach(name ->
            mergedSources.putIfAbsent(
                sources.parseValue(name, name, ProjectName::of),
                new NonIndexSource("its [tool.uv.sources]", Optional.empty())));
    return copyWith(requirements, mergedSources);
  }

  /// Returns a copy with another project's git, URL and path dependencies added.
  ///
  /// This is for projects that are built together. If one takes `foo` from git, the others must not
  /// download `foo` from an index.
  public PackageManagerBuildConfig withSourcesOf(PackageManagerBuildConfig other) {
    SortedMap<ProjectName, NonIndexSource> mergedSources = new TreeMap<>(other.nonIndexSources);
    mergedSources.putAll(nonIndexSources);
    Stream<RequirementLine> directRequirements =
        other.requirements.stream()
            .filter(requirement -> !(requirement.target() instanceof RequirementTarget.Named));
    return copyWith(
        Stream.concat(requirements.stream(), directRequirements).distinct().toList(),
        mergedSources);
  }

  /// Returns a copy that takes these build tools from their git commits, URLs or paths.
  public PackageManagerBuildConfig withSources(List<RequirementLine> tools, String declaredIn) {
    SortedMap<ProjectName, NonIndexSource> mergedSources = new TreeMap<>(nonIndexSources);
    tools.stream()
        .flatMap(line -> line.project().stream())
        .forEach(name -> mergedSources.put(name, new NonIndexSource(declaredIn, Optional.empty())));
    return copyWith(Stream.concat(tools.stream(), requirements.stream()).toList(), mergedSources);
  }

  private PackageManagerBuildConfig copyWith(
      List<RequirementLine> newRequirements, SortedMap<ProjectName, NonIndexSource> newSources) {
    return new PackageManagerBuildConfig(
        globalSettings,
        projectCutoffs,
        settingsByPackage,
        userSettings,
        newRequirements,
        newSources,
        config,
        ignoredSettings,
        protections);
  }
}
