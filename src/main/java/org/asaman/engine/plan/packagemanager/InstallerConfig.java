package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.InstallerSettings.Setting;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.toml.TomlTableReader;

/// The build-related configuration of a project's installer, such as uv or pip.
///
/// @param globalSettings the settings that apply to all packages
/// @param projectCutoffs the `exclude-newer` settings from the project's own files, without those
///   of the user, the system or the environment
/// @param requirements the requirements that the project installs
/// @param nonIndexSources the packages that must never be fetched from an index
/// @param config the project's asaman settings, which also apply to build tools that are built from
///   source
/// @param warnings one message for each installer setting that asaman does not apply
public record InstallerConfig(
    List<Setting> globalSettings,
    List<Setting> projectCutoffs,
    SortedMap<ProjectName, List<Setting>> settingsByPackage,
    List<RequirementLine> requirements,
    SortedMap<ProjectName, Place> nonIndexSources,
    Config config,
    List<String> warnings) {
  public static final InstallerConfig NONE =
      new InstallerConfig(
          List.of(),
          List.of(),
          new TreeMap<>(),
          List.of(),
          new TreeMap<>(),
          Config.NONE,
          List.of());

  /// The origin of a package that does not come from an index. The record and component names are
  /// part of a cache key.
  ///
  /// @param namedBy the setting or file that declares the origin
  /// @param folder the package's folder, if it is a local project
  public record Place(String namedBy, Optional<Path> folder) {}

  public InstallerSettings forPackage(ProjectName name) {
    return new InstallerSettings(
        Stream.concat(
                settingsByPackage.getOrDefault(name, List.of()).stream(), globalSettings.stream())
            .toList());
  }

  public Optional<RequirementLine> findRequirement(ProjectName name) {
    return requirements.stream()
        .filter(requirement -> requirement.project().equals(Optional.of(name)))
        .findFirst();
  }

  /// Returns true if a build tool must be built from its sdist, because `no-binary` lists it or the
  /// settings patch it. Both the resolver and every lock must follow this rule.
  ///
  /// A patch for one of the project's dependencies does not apply to a build tool of the same name.
  ///
  /// @param fromSource whether all build tools are built from source, so that every patch applies
  ///   anyway
  public boolean needsSourceBuild(Release tool, InstallerSettings settings, boolean fromSource) {
    return settings.isNoBinary(tool.name())
        || (!fromSource
            && findRequirement(tool.name()).isEmpty()
            && !config.forPackage(tool.name(), tool.version()).patches().isEmpty());
  }

  /// Returns a string for cache keys that changes whenever an installer setting changes.
  public String fingerprint() {
    return List.of(globalSettings, settingsByPackage, nonIndexSources, warnings).toString();
  }

  /// Returns a copy that adds the non-index entries of a dependency's `[tool.uv.sources]`, so that
  /// those packages are never fetched from an index either.
  public InstallerConfig withSourcesOf(TomlTableReader pyproject) {
    TomlTableReader sources = pyproject.tableAt("tool.uv.sources");
    SortedMap<ProjectName, Place> mergedSources = new TreeMap<>(nonIndexSources);
    sources.keys().stream()
        .filter(name ->
            ManagerSettingsReader.dependencyTables(sources, name).stream()
                .anyMatch(source -> !source.has("index")))
        .forEach(name ->
            mergedSources.putIfAbsent(
                sources.parseValue(name, name, ProjectName::of),
                new Place("its [tool.uv.sources]", Optional.empty())));
    return new InstallerConfig(
        globalSettings,
        projectCutoffs,
        settingsByPackage,
        requirements,
        mergedSources,
        config,
        warnings);
  }

  /// Returns a copy that adds the non-index sources and the URL, git and path requirements of
  /// another input file or project in the same run.
  public InstallerConfig withSourcesOf(InstallerConfig other) {
    SortedMap<ProjectName, Place> mergedSources = new TreeMap<>(other.nonIndexSources);
    mergedSources.putAll(nonIndexSources);
    Stream<RequirementLine> directRequirements =
        other.requirements.stream()
            .filter(requirement -> !(requirement.target() instanceof RequirementTarget.Named));
    return new InstallerConfig(
        globalSettings,
        projectCutoffs,
        settingsByPackage,
        Stream.concat(requirements.stream(), directRequirements).distinct().toList(),
        mergedSources,
        config,
        warnings);
  }
}
