package org.asaman.engine.build.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BuildEnvironmentVariables;
import org.asaman.engine.host.files.FileOwnership;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.config.PackageSetting;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;

/// The settings for making a project's source distribution, before its version is known.
public final class ProjectSdistSettings {

  private ProjectSdistSettings() {}

  static PackageConfig forSdist(Path project, String directory, Map<String, String> caller) {
    Path file = project.resolve("pyproject.toml");
    Config config = FileOwnership.settings(file);
    PackageConfig own =
        config.forPackage(
            Optional.of(file)
                .filter(_ -> !config.entries().isEmpty())
                .filter(Files::isRegularFile)
                .flatMap(_ ->
                    TomlTableReader.read(file, 1L << 20, "")
                        .tableOrEmpty("project")
                        .parsedIfAny("name", ProjectName::of))
                .orElse(SourcePackage.FOLDER.name()),
            SourcePackage.FOLDER.version());
    SortedMap<String, String> variables = new TreeMap<>(caller);
    variables
        .keySet()
        .removeIf(
            name -> !BuildEnvironmentVariables.VERSION_VARIABLES.contains(name.replaceFirst("_FOR_.*", "")));
    variables.putAll(own.environment());
    return own.filterByStage(PackageSetting.Stage.BUILD)
        .reset(PackageSettings.BUILD_REQUIRES)
        .reset(PackageSettings.EXTRA_BUILD_REQUIRES)
        .reset(PackageSettings.CONFIG_SETTINGS)
        .with(PackageSettings.ENVIRONMENT, variables)
        .with(PackageSettings.DIRECTORY, directory);
  }
}
