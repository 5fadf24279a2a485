package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.formats.applock.PipenvManifest;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.ConfiguredPackageIndex.Role;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Reads the index and build settings of Pipenv.
final class PipenvSettingsAdapter implements PackageManagerSettingsAdapter {

  /// Reads the package indexes from the manifest's `source` tables. The first one is the default
  /// for packages that do not specify an index.
  @Override
  public List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
    List<ConfiguredPackageIndex> sources =
        PipenvManifest.readIn(settings.folder())
            .map(manifest -> readSources(manifest, settings, publicIndex))
            .orElse(List.of());
    return sources.isEmpty()
        ? List.of(new ConfiguredPackageIndex("pypi", mirror(settings), Role.MAIN))
        : sources;
  }

  private static List<ConfiguredPackageIndex> readSources(
      PipenvManifest manifest,
      PackageManagerConfigReader settings,
      Supplier<IndexUrl> publicIndex) {
    Role secondaryRole =
        manifest.settings().isTrue("install_search_all_sources") ? Role.EXTRA : Role.EXPLICIT;
    List<ConfiguredPackageIndex> sources = new ArrayList<>();
    for (TomlTableReader entry : manifest.sources()) {
      String name = entry.optionalString("name").orElse("");
      String text =
          NetworkShares.requireAllowed(
              settings.expandVariables(entry.string("url")), Path.of(entry.file()));
      IndexUrl url =
          PackageManagerConfigReader.parseIndexUrl(text, settings.folder(), entry.file());
      Optional<IndexUrl> index =
          url.equalsIgnoringCredentials(publicIndex.get()) ? mirror(settings) : Optional.of(url);
      sources.add(
          new ConfiguredPackageIndex(name, index, sources.isEmpty() ? Role.MAIN : secondaryRole)
              .withPinnedPackages(
                  settings.findPinnedPackages(manifest.packageTables(), "index", name)));
    }
    return sources;
  }

  @Override
  public ProjectCooldown readCooldown(Path input, PackageManagerConfigReader settings) {
    return PipenvManifest.readIn(settings.folder())
        .flatMap(manifest -> manifest.settings().optionalString("cool-down-period"))
        .flatMap(DependencyCooldown::parseDuration)
        .filter(Duration::isPositive)
        .map(period -> new ProjectCooldown(period, Map.of()))
        .orElse(ProjectCooldown.DEFAULT);
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return FileAccessTracker.exists(project.resolve("Pipfile"))
        || PackageManagerConfigReader.readToolTable(project, "pipenv").has("source");
  }

  @Override
  public Set<BuildSettingsKind> buildSettingsKinds() {
    return Set.of(BuildSettingsKind.PIP);
  }

  @Override
  public void warnAboutIgnoredSettings(
      PackageManagerConfigReader settings, UnsupportedSettingDetector ignoredSettings) {
    PipenvManifest.readIn(settings.folder())
        .ifPresent(manifest ->
            ignoredSettings.warnIfSet(
                manifest.settings(),
                "cool-down-period",
                UnsupportedSettingDetector.EXCLUDE_NEWER_HINT));
  }

  private static Optional<IndexUrl> mirror(PackageManagerConfigReader settings) {
    return settings
        .environmentVariable("PIPENV_PYPI_MIRROR")
        .map(url ->
            PackageManagerConfigReader.parseIndexUrl(url, settings.folder(), "PIPENV_PYPI_MIRROR"));
  }
}
