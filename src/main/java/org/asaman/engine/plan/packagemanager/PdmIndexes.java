package org.asaman.engine.plan.packagemanager;

import org.asaman.engine.index.settings.Index;
import org.asaman.engine.index.settings.IndexAccess;
import org.asaman.engine.index.settings.IndexSource;
import org.asaman.engine.index.settings.ToolSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.IndexSource.Role;
import org.asaman.formats.toml.Table;

/// Reads PDM's sources. Its configuration files fill in what the project leaves out.
public record PdmIndexes(ToolSettings settings) {
  private static final String DEFAULT = "pypi";

  public List<IndexSource> read() {
    LinkedHashMap<String, List<Table>> byName = new LinkedHashMap<>();
    for (Table source : ToolSettings.tool(settings.folder(), "pdm").tables("source")) {
      byName.put(source.text("name"), new ArrayList<>(List.of(source)));
    }
    Optional<Path> user =
        settings
            .variable("PDM_CONFIG_FILE")
            .map(Path::of)
            .or(() -> settings.userFolder("pdm").map(folder -> folder.resolve("config.toml")));
    List<Table> files =
        Stream.concat(Stream.of(settings.folder().resolve("pdm.toml")), user.stream())
            .flatMap(file -> ToolSettings.file(file).stream())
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
    for (Table file : files) {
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

  private IndexSource source(String name, List<Table> tables, List<Table> files) {
    boolean main = name.equals(DEFAULT);
    Function<String, Optional<String>> value =
        key ->
            ToolSettings.first(tables, key)
                .or(() ->
                    main
                        ? settings
                            .variable("PDM_PYPI_" + key)
                            .or(() -> ToolSettings.first(files, key))
                        : Optional.empty());
    Optional<Index> index =
        value
            .apply("url")
            .map(url ->
                settings.expand(url.replace("/${PROJECT_ROOT}", settings.folder().toString())))
            .map(url ->
                ToolSettings.index(
                        url,
                        settings.folder(),
                        "PDM's source " + name,
                        value.apply("type").equals(Optional.of("find_links")))
                    .withLogin(value.apply("username"), value.apply("password")));
    return new IndexSource(
        name,
        index,
        main ? Role.MAIN : Role.EXTRA,
        patterns(tables, "include_packages"),
        patterns(tables, "exclude_packages"),
        IndexAccess.USUAL);
  }

  private static Set<String> patterns(List<Table> tables, String key) {
    return tables.stream()
        .filter(table -> table.has(key))
        .limit(1)
        .flatMap(table ->
            table
                .parsedAll(
                    key,
                    pattern -> {
                      var _ = IndexSource.glob(pattern); // refuses a broken pattern, with its line
                      return pattern;
                    })
                .stream())
        .collect(Collectors.toSet());
  }
}
