package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.ConfiguredPackageIndex;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;

/// Reads the index and build settings of Poetry.
final class PoetrySettingsAdapter implements PackageManagerSettingsAdapter {

  @Override
  public List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
    return new PoetryIndexConfigReader(settings).read();
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return PackageManagerConfigReader.readToolTable(project, "poetry").has("source");
  }

  @Override
  public void warnAboutIgnoredSettings(
      PackageManagerConfigReader settings, UnsupportedSettingDetector ignoredSettings) {
    ignoredSettings.warnIfSet(
        PackageManagerConfigReader.readToolTable(settings.folder(), "poetry"),
        "build-constraints",
        UnsupportedSettingDetector.BUILD_REQUIRES_HINT);
    TrackedEnvironmentVariables.of(settings.environment())
        .matching("POETRY_(INSTALLER_(BUILD_CONFIG|ONLY_BINARY)|SOLVER_MIN_RELEASE).*")
        .keySet()
        .forEach(name ->
            ignoredSettings.warn(
                "the environment",
                name,
                Hint.of(
                    "use asaman's `config-settings`, `only-binary` or `exclude-newer` instead")));
    Stream.concat(
            Stream.of(settings.folder().resolve("poetry.toml")),
            settings
                .userConfigFolder("pypoetry")
                .map(folder -> folder.resolve("config.toml"))
                .stream())
        .flatMap(path -> PackageManagerConfigReader.readTomlIfExists(path).stream())
        .forEach(file -> {
          ignoredSettings.warnIfSet(
              file.tableAt("installer"),
              "build-config-settings",
              PackageSettingsFile.DEFAULT.packageHint(
                  "to pass settings to a build backend",
                  "PACKAGE",
                  "config-settings",
                  Map.of("KEY", "VALUE")));
          ignoredSettings.warnIfSet(
              file.tableAt("installer"),
              "only-binary",
              UnsupportedSettingDetector.ONLY_BINARY_HINT);
          ignoredSettings.warnIfSet(
              file.tableAt("solver"),
              "min-release-age",
              UnsupportedSettingDetector.EXCLUDE_NEWER_HINT);
        });
  }
}
