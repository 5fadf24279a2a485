package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.ConfiguredPackageIndex.Role;
import org.asaman.host.index.settings.IndexAuthPolicy;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Reads the index and build settings of PDM.
final class PdmSettingsAdapter implements PackageManagerSettingsAdapter {
  private static final String DEFAULT_SOURCE_NAME = "pypi";

  /// Reads PDM's package indexes from `[[tool.pdm.source]]` in `pyproject.toml`. Index settings
  /// that are missing there come from `pdm.toml` and from the user's PDM `config.toml`.
  @Override
  public List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
    LinkedHashMap<String, List<TomlTableReader>> tablesByName = new LinkedHashMap<>();
    for (TomlTableReader source :
        PackageManagerConfigReader.readToolTable(settings.folder(), "pdm").tables("source")) {
      tablesByName.put(source.string("name"), new ArrayList<>(List.of(source)));
    }
    Optional<Path> userConfigFile =
        settings
            .environmentVariable("PDM_CONFIG_FILE")
            .map(Path::of)
            .or(() ->
                settings.userConfigFolder("pdm").map(folder -> folder.resolve("config.toml")));
    List<TomlTableReader> configTables =
        Stream.concat(Stream.of(settings.folder().resolve("pdm.toml")), userConfigFile.stream())
            .flatMap(file -> PackageManagerConfigReader.readTomlIfExists(file).stream())
            .map(file -> file.tableOrEmpty(DEFAULT_SOURCE_NAME))
            .toList();
    boolean useStoredIndexes =
        !settings
            .environmentVariable("PDM_IGNORE_STORED_INDEX")
            .map(value -> !value.matches("(?i)0|false|no"))
            .orElseGet(() ->
                configTables.stream()
                    .anyMatch(file ->
                        file.toToml(Set.of("ignore_stored_index"), Set.of())
                            .matches("(?is).*true.*")));
    if (useStoredIndexes && !tablesByName.containsKey(DEFAULT_SOURCE_NAME)) {
      tablesByName.putFirst(DEFAULT_SOURCE_NAME, new ArrayList<>());
    }
    for (TomlTableReader file : configTables) {
      for (String name : file.keys()) {
        if (file.isTable(name) && (useStoredIndexes || tablesByName.containsKey(name))) {
          tablesByName.computeIfAbsent(name, _ -> new ArrayList<>()).add(file.table(name));
        }
      }
    }
    return tablesByName.entrySet().stream()
        .map(entry -> parseIndex(settings, entry.getKey(), entry.getValue(), configTables))
        .filter(source -> source.index().isPresent() || source.role() == Role.MAIN)
        .toList();
  }

  @Override
  public ProjectCooldown readCooldown(Path input, PackageManagerConfigReader settings) {
    TomlTableReader resolution =
        PackageManagerConfigReader.readToolTable(settings.folder(), "pdm").tableAt("resolution");
    return ProjectCooldown.of(
        ProjectCooldown.readLimit(resolution, "exclude-newer")
            .or(() ->
                PackageManagerConfigReader.readTomlIfExists(settings.folder().resolve("pdm.toml"))
                    .flatMap(file ->
                        ProjectCooldown.readLimit(file.tableAt("strategy"), "exclude-newer"))),
        resolution.tableOrEmpty("exclude-newer-override"));
  }

  @Override
  public boolean declaresIndexes(Path project) {
    return PackageManagerConfigReader.readToolTable(project, "pdm").has("source");
  }

  @Override
  public void warnAboutIgnoredSettings(
      PackageManagerConfigReader settings, UnsupportedSettingDetector ignoredSettings) {
    TomlTableReader resolution =
        PackageManagerConfigReader.readToolTable(settings.folder(), "pdm").tableAt("resolution");
    ignoredSettings.warnIfSet(
        resolution, "exclude-newer", UnsupportedSettingDetector.EXCLUDE_NEWER_HINT);
    ignoredSettings.warnIfSet(
        resolution, "only-binary", UnsupportedSettingDetector.ONLY_BINARY_HINT);
  }

  private static ConfiguredPackageIndex parseIndex(
      PackageManagerConfigReader settings,
      String name,
      List<TomlTableReader> tables,
      List<TomlTableReader> configTables) {
    boolean isDefault = name.equals(DEFAULT_SOURCE_NAME);
    Function<String, Optional<String>> lookup =
        key ->
            PackageManagerConfigReader.firstString(tables, key)
                .or(() ->
                    isDefault
                        ? settings
                            .environmentVariable("PDM_PYPI_" + key)
                            .or(() -> PackageManagerConfigReader.firstString(configTables, key))
                        : Optional.empty());
    boolean isUrlFromProject =
        Stream.concat(tables.stream(), configTables.stream().filter(_ -> isDefault))
            .filter(table ->
                Stream.of("pyproject.toml", "pdm.toml")
                    .map(settings.folder()::resolve)
                    .anyMatch(Path.of(table.file())::equals))
            .anyMatch(table -> table.optionalString("url").equals(lookup.apply("url")));
    Optional<IndexUrl> index =
        lookup
            .apply("url")
            .map(url ->
                settings.expandVariables(
                    url.replace("/${PROJECT_ROOT}", settings.folder().toString())))
            .map(url ->
                isUrlFromProject ? NetworkShares.requireAllowed(url, settings.folder()) : url)
            .map(url ->
                PackageManagerConfigReader.parseIndexUrl(
                        url,
                        settings.folder(),
                        "PDM's source " + name,
                        lookup.apply("type").equals(Optional.of("find_links")))
                    .withCredentials(lookup.apply("username"), lookup.apply("password")));
    return new ConfiguredPackageIndex(
        name,
        index,
        isDefault ? Role.MAIN : Role.EXTRA,
        parsePackagePatterns(tables, "include_packages"),
        parsePackagePatterns(tables, "exclude_packages"),
        IndexAuthPolicy.DEFAULT);
  }

  private static Set<String> parsePackagePatterns(List<TomlTableReader> tables, String key) {
    return tables.stream()
        .filter(table -> table.has(key))
        .limit(1)
        .flatMap(table -> table.parseEach(key, PdmSettingsAdapter::requireValidGlob).stream())
        .collect(Collectors.toSet());
  }

  private static String requireValidGlob(String pattern) {
    // Compile the pattern now, so that an invalid one is reported with its line number.
    var _ = ConfiguredPackageIndex.compileGlob(pattern);
    return pattern;
  }
}
