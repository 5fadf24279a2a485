package org.asaman.formats.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlTableReader;

/// The built-in settings for packages that need special configuration. They use the same format as
/// the user's `[packages.NAME]` tables, plus a `reason` key.
public final class BuiltInPackageSettings {
  private static final String ALLOWED_KEYS =
      "reason platform together environment config-settings libraries "
          + PackageSettings.keys(
              setting -> setting.stage() == PackageSettingDefinition.Stage.WHEEL);

  /// The default build settings that asaman ships for one package.
  ///
  /// @param allOrNothing if true, all of these defaults are skipped when the user's settings
  ///   conflict with any of them
  private record DefaultEntry(
      ProjectConfig.PackageEntry entry, String reason, boolean allOrNothing) {
    /// Returns true if the user's settings contradict these defaults in one of three ways:
    /// - Both set the same `config-settings` key.
    /// - The user turns off all libraries with `libraries = []`.
    /// - One side adds a library (`zlib`) that the other excludes (`!zlib`).
    boolean conflictsWith(PackageBuildConfig userConfig, InstallerBuildSettings installer) {
      Set<String> keys = entry.settings().configSettings().keySet();
      return !Collections.disjoint(keys, userConfig.configSettings().keySet())
          || !Collections.disjoint(keys, installer.configSettings().keySet())
          || userConfig
              .libraries()
              .filter(libraries ->
                  libraries.isEmpty() || libraries.stream().anyMatch(this::containsNegationOf))
              .isPresent();
    }

    private boolean containsNegationOf(String library) {
      String negation =
          (library.startsWith("!") ? "" : "!") + PackageBuildConfig.libraryName(library);
      return entry.settings().libraries().orElse(List.of()).contains(negation);
    }
  }

  private final List<DefaultEntry> defaults = new ArrayList<>();

  /// Parses the built-in settings for one platform.
  ///
  /// @param tomlTexts the contents of TOML files; later files extend earlier ones
  /// @param platform the target platform of the wheels
  public BuiltInPackageSettings(List<String> tomlTexts, String platform) {
    ConfigReader reader = new ConfigReader(Path.of(""));
    for (String text : tomlTexts) {
      TomlTableReader packages =
          TomlTableReader.parse("asaman's defaults", text).tableOrEmpty("packages");
      for (String key : packages.keys()) {
        TomlTableReader table = packages.table(key);
        if (!table.has("platform") || table.string("platform").equals(platform)) {
          defaults.add(
              new DefaultEntry(
                  reader.parsePackageEntry(packages, key, ALLOWED_KEYS),
                  table.string("reason"),
                  table.isTrue("together")));
        }
      }
    }
  }

  public PackageBuildConfig forRelease(Release release) {
    return mergeEntries(findApplicable(release), release);
  }

  /// Returns the built-in settings for a release, overridden by the user's settings.
  public PackageBuildConfig mergeWithUserConfig(
      PackageBuildConfig userConfig, InstallerBuildSettings installer, Release release) {
    Stream<DefaultEntry> entries =
        findApplicable(release)
            .filter(defaultEntry ->
                !defaultEntry.allOrNothing() || !defaultEntry.conflictsWith(userConfig, installer));
    return mergeEntries(entries, release)
        .withoutOverridden(userConfig, installer)
        .mergedWith(userConfig);
  }

  public List<String> reasons(Release release) {
    return findApplicable(release).map(DefaultEntry::reason).toList();
  }

  private Stream<DefaultEntry> findApplicable(Release release) {
    return defaults.stream()
        .filter(defaultEntry -> defaultEntry.entry().appliesTo(release.name(), release.version()));
  }

  private static PackageBuildConfig mergeEntries(Stream<DefaultEntry> entries, Release release) {
    String version = release.version().withoutLocal().toString();
    return entries
        .map(defaultEntry -> defaultEntry.entry().settings())
        .reduce(PackageBuildConfig.NONE, PackageBuildConfig::mergedWith)
        .mapLibraries(names -> names.map(name -> name.replace("VERSION", version)));
  }
}
