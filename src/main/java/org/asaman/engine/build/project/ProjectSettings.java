package org.asaman.engine.build.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BuildVariables;
import org.asaman.engine.host.files.Owners;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.config.PackageSetting;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.Table;

/// The settings for making a project's source distribution, before its version is known.
public final class ProjectSettings {

  private ProjectSettings() {}

  static PackageConfig forSdist(Path project, String directory, Map<String, String> caller) {
    Path file = project.resolve("pyproject.toml");
    Config config = Owners.settings(file);
    PackageConfig own =
        config.of(
            Optional.of(file)
                .filter(_ -> !config.entries().isEmpty())
                .filter(Files::isRegularFile)
                .flatMap(_ ->
                    Table.read(file, 1L << 20, "")
                        .tableOrEmpty("project")
                        .parsedIfAny("name", ProjectName::of))
                .orElse(SourcePackage.FOLDER.name()),
            SourcePackage.FOLDER.version());
    SortedMap<String, String> variables = new TreeMap<>(caller);
    variables
        .keySet()
        .removeIf(
            name -> !BuildVariables.VERSION_VARIABLES.contains(name.replaceFirst("_FOR_.*", "")));
    variables.putAll(own.environment());
    return own.only(PackageSetting.Stage.BUILD)
        .reset(PackageSettings.BUILD_REQUIRES)
        .reset(PackageSettings.EXTRA_BUILD_REQUIRES)
        .reset(PackageSettings.CONFIG_SETTINGS)
        .with(PackageSettings.ENVIRONMENT, variables)
        .with(PackageSettings.DIRECTORY, directory);
  }
}
