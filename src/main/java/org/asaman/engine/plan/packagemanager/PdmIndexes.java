package org.asaman.engine.plan.packagemanager;

import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexAuthPolicy;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.ConfiguredIndex.Role;
import org.asaman.formats.toml.TomlTableReader;

/// Reads PDM's sources. Its configuration files fill in what the project leaves out.
public record PdmIndexes(ManagerSettingsReader settings) {
  private static final String DEFAULT = "pypi";

  public List<ConfiguredIndex> read() {
    LinkedHashMap<String, List<TomlTableReader>> byName = new LinkedHashMap<>();
    for (TomlTableReader source : ManagerSettingsReader.tool(settings.folder(), "pdm").tables("source")) {
      byName.put(source.text("name"), new ArrayList<>(List.of(source)));
    }
    Optional<Path> user =
        settings
            .variable("PDM_CONFIG_FILE")
            .map(Path::of)
            .or(() -> settings.userFolder("pdm").map(folder -> folder.resolve("config.toml")));
    List<TomlTableReader> files =
        Stream.concat(Stream.of(settings.folder().resolve("pdm.toml")), user.stream())
            .flatMap(file -> ManagerSettingsReader.file(file).stream())
            .map(file -> file.tableOrEmpty(DEFAULT))
            .toList();
    boolean stored =
        !settings
            .variable("PDM_IGNORE_STORED_INDEX")
            .map(value -> !value.matches("(?i)0|false|no"))
            .orElseGet(() ->
                files.stream()
                    .anyMatch(file ->
                        file.textOf(Set.of("ignore_stored_index"), Set.of())
                            .matches("(?is).*true.*")));
    if (stored && !byName.containsKey(DEFAULT)) {
      byName.putFirst(DEFAULT, new ArrayList<>());
    }
    for (TomlTableReader file : files) {
      for (String name : file.keys()) {
        if (file.isTable(name) && (stored || byName.containsKey(name))) {
          byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(file.table(name));
        }
      }
    }
    return byName.entrySet().stream()
        .map(entry -> source(entry.getKey(), entry.getValue(), files))
        .filter(source -> source.index().isPresent() || source.role() == Role.MAIN)
        .toList();
  }

  private ConfiguredIndex source(String name, List<TomlTableReader> tables, List<TomlTableReader> files) {
    boolean main = name.equals(DEFAULT);
    Function<String, Optional<String>> value =
        key ->
            ManagerSettingsReader.first(tables, key)
                .or(() ->
                    main
                        ? settings
                            .variable("PDM_PYPI_" + key)
                            .or(() -> ManagerSettingsReader.first(files, key))
                        : Optional.empty());
    Optional<IndexUrl> index =
        value
            .apply("url")
            .map(url ->
                settings.expand(url.replace("/${PROJECT_ROOT}", settings.folder().toString())))
            .map(url ->
                ManagerSettingsReader.index(
                        url,
                        settings.folder(),
                        "PDM's source " + name,
                        value.apply("type").equals(Optional.of("find_links")))
                    .withLogin(value.apply("username"), value.apply("password")));
    return new ConfiguredIndex(
        name,
        index,
        main ? Role.MAIN : Role.EXTRA,
        patterns(tables, "include_packages"),
        patterns(tables, "exclude_packages"),
        IndexAuthPolicy.USUAL);
  }

  private static Set<String> patterns(List<TomlTableReader> tables, String key) {
    return tables.stream()
        .filter(table -> table.has(key))
        .limit(1)
        .flatMap(table ->
            table
                .parsedAll(
                    key,
                    pattern -> {
                      var _ = ConfiguredIndex.glob(pattern); // refuses a broken pattern, with its line
                      return pattern;
                    })
                .stream())
        .collect(Collectors.toSet());
  }
}
