package org.asaman.build.steps.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.build.buildenv.BuildEnvironmentVariables;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettingDefinition;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.files.SettingsFiles;

/// Reads the user's `[packages.NAME]` settings for building an sdist from a project folder.
///
/// Looking up those settings requires a package name and version. The real version is known only
/// after the build, so the lookup uses a placeholder version.
public final class SdistBuildSettingsReader {

  private SdistBuildSettingsReader() {}

  static PackageBuildConfig read(
      Path projectFolder, String directory, Map<String, String> hostEnvironment) {
    Path pyproject = projectFolder.resolve("pyproject.toml");
    ProjectConfig config = SettingsFiles.beside(pyproject);
    Release placeholder = SourcePackage.PLACEHOLDER_RELEASE;
    Optional<ProjectName> declaredName = Optional.empty();
    if (!config.packageEntries().isEmpty() && Files.isRegularFile(pyproject)) {
      TomlTableReader project = TomlTableReader.read(pyproject, 1L << 20).tableOrEmpty("project");
      declaredName = project.parseOptional("name", ProjectName::of);
    }
    PackageBuildConfig packageConfig =
        config.forPackage(declaredName.orElse(placeholder.name()), placeholder.version());
    SortedMap<String, String> variables = new TreeMap<>(hostEnvironment);
    variables
        .keySet()
        .removeIf(name ->
            !BuildEnvironmentVariables.VERSION_OVERRIDE_VARIABLES.contains(
                name.replaceFirst("_FOR_.*", "")));
    variables.putAll(packageConfig.environment());
    return packageConfig
        .filterByStage(PackageSettingDefinition.Stage.BUILD)
        .reset(PackageSettings.BUILD_REQUIRES)
        .reset(PackageSettings.EXTRA_BUILD_REQUIRES)
        .reset(PackageSettings.CONFIG_SETTINGS)
        .with(PackageSettings.ENVIRONMENT, variables)
        .with(PackageSettings.DIRECTORY, directory);
  }
}
