package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.engine.index.settings.ConfiguredPackageIndex;
import org.asaman.engine.index.settings.ConfiguredPackageIndex.Role;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;

/// Reads the index and build settings of Pipenv.
final class PipenvSettingsAdapter implements PackageManagerSettingsAdapter {

  /// Reads the package indexes from a Pipfile's `[[source]]` tables. The first one is the default
  /// for packages that do not specify an index.
  @Override
  public List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
    List<ConfiguredPackageIndex> sources =
        readPipfile(settings)
            .map(file -> readSources(file, settings, publicIndex))
            .orElse(List.of());
    return sources.isEmpty()
        ? List.of(new ConfiguredPackageIndex("pypi", mirror(settings), Role.MAIN))
        : sources;
  }

  private static List<ConfiguredPackageIndex> readSources(
      TomlTableReader file, PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
    List<TomlTableReader> groups =
        file.keys().stream().filter(file::isTable).map(file::table).toList();
    Role secondaryRole =
        file.tableOrEmpty("pipenv").isTrue("install_search_all_sources")
            ? Role.EXTRA
            : Role.EXPLICIT;
    List<ConfiguredPackageIndex> sources = new ArrayList<>();
    for (TomlTableReader entry : file.tables("source")) {
      String name = entry.optionalString("name").orElse("");
      String text =
          NetworkShares.requireAllowed(
              settings.expandVariables(entry.string("url")), settings.folder().resolve("Pipfile"));
      IndexUrl url = PackageManagerConfigReader.parseIndexUrl(text, settings.folder(), file.file());
      Optional<IndexUrl> index =
          url.equalsIgnoringCredentials(publicIndex.get()) ? mirror(settings) : Optional.of(url);
      sources.add(
          new ConfiguredPackageIndex(name, index, sources.isEmpty() ? Role.MAIN : secondaryRole)
              .withPinnedPackages(settings.findPinnedPackages(groups, "index", name)));
    }
    return sources;
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return FileAccessTracker.exists(project.resolve("Pipfile"));
  }

  @Override
  public Set<BuildSettingsKind> buildSettingsKinds() {
    return Set.of(BuildSettingsKind.PIP);
  }

  @Override
  public void warnAboutIgnoredSettings(
      PackageManagerConfigReader settings, UnsupportedSettingDetector ignoredSettings) {
    readPipfile(settings)
        .ifPresent(file ->
            ignoredSettings.warnIfSet(
                file.tableAt("pipenv"),
                "cool-down-period",
                UnsupportedSettingDetector.EXCLUDE_NEWER_HINT));
  }

  private static Optional<IndexUrl> mirror(PackageManagerConfigReader settings) {
    return settings
        .environmentVariable("PIPENV_PYPI_MIRROR")
        .map(url ->
            PackageManagerConfigReader.parseIndexUrl(url, settings.folder(), "PIPENV_PYPI_MIRROR"));
  }

  private static Optional<TomlTableReader> readPipfile(PackageManagerConfigReader settings) {
    return PackageManagerConfigReader.readTomlIfExists(settings.folder().resolve("Pipfile"));
  }
}
