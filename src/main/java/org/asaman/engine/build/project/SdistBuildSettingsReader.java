package org.asaman.engine.build.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.buildenv.BuildEnvironmentVariables;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettingDefinition;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;

/// Reads the user's `[packages.NAME]` settings for building an sdist from a project folder.
///
/// Looking up those settings requires a package name and version. The real version is known only
/// after the build, so the lookup uses a placeholder version.
public final class SdistBuildSettingsReader {

  private SdistBuildSettingsReader() {}

  static PackageBuildConfig read(
      Path projectFolder, String directory, Map<String, String> hostEnvironment) {
    Path pyproject = projectFolder.resolve("pyproject.toml");
    ProjectConfig config = UnixFileOwnership.readConfigBeside(pyproject);
    PackageBuildConfig packageConfig =
        config.forPackage(
            Optional.of(pyproject)
                .filter(_ -> !config.packageEntries().isEmpty())
                .filter(Files::isRegularFile)
                .flatMap(_ ->
                    TomlTableReader.read(pyproject, 1L << 20)
                        .tableOrEmpty("project")
                        .parseOptional("name", ProjectName::of))
                .orElse(SourcePackage.PLACEHOLDER_RELEASE.name()),
            SourcePackage.PLACEHOLDER_RELEASE.version());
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
