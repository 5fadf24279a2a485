package org.asaman.engine.plan.packagemanager;

import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexAuthPolicy;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.ConfiguredIndex.Role;
import org.asaman.formats.toml.TomlTableReader;

/// Reads uv's indexes: from variables, then the project's, the user's and the system's settings.
///
/// @param pip whether the settings of `uv pip` count too
/// @param script its `[tool.uv]`, if the lock is that of a script
public record UvIndexes(ManagerSettingsReader settings, boolean pip, Optional<TomlTableReader> script) {
  /// The indexes that `uv sync` uses for a project or script.
  public static UvIndexes forSync(ManagerSettingsReader settings, Optional<TomlTableReader> script) {
    return new UvIndexes(settings, /* pip= */ false, script);
  }

  /// The indexes that `uv pip` uses.
  public static UvIndexes forPip(ManagerSettingsReader settings) {
    return new UvIndexes(settings, /* pip= */ true, Optional.empty());
  }

  public List<ConfiguredIndex> read() {
    List<ConfiguredIndex> found = new ArrayList<>();
    found.addAll(variable("UV_INDEX", Role.EXTRA));
    found.addAll(variable("UV_DEFAULT_INDEX", Role.MAIN));
    found.addAll(variable("UV_EXTRA_INDEX_URL", Role.EXTRA));
    found.addAll(variable("UV_INDEX_URL", Role.MAIN));
    script.ifPresent(own -> found.addAll(indexes(own)));
    UvConfigFiles uv = new UvConfigFiles(settings);
    for (TomlTableReader file : uv.files(uv.own())) {
      if (pip) {
        file.tableIfAny("pip").ifPresent(table -> found.addAll(indexes(table)));
      }
      found.addAll(indexes(file));
    }
    List<TomlTableReader> projects =
        script
            .map(List::of)
            .orElseGet(() ->
                uv.projects().stream().map(folder -> ManagerSettingsReader.tool(folder, "uv")).toList());
    projects.forEach(project -> indexes(project).forEach(source -> found.add(source.loginOnly())));
    List<TomlTableReader> pins =
        projects.stream().flatMap(project -> project.tableIfAny("sources").stream()).toList();
    Set<String> names = new HashSet<>();
    List<ConfiguredIndex> sources = new ArrayList<>();
    Optional<ConfiguredIndex> main = Optional.empty();
    for (ConfiguredIndex source : found) {
      if (source.name().isEmpty() || names.add(source.name())) {
        // Only uv.lock tells whether the pin of an extra or a group applies.
        List<String> pinned =
            settings.pinned(
                pins,
                "index",
                source.name(),
                pin -> pip || !(pin.has("extra") || pin.has("group")));
        if (source.role() != Role.MAIN) {
          sources.add(source.pinning(pinned));
        } else if (main.isEmpty()) {
          main = Optional.of(source.pinning(pinned));
        } else {
          sources.add(source.loginOnly().pinning(pinned));
        }
      }
    }
    sources.add(main.orElse(ConfiguredIndex.FALLBACK));
    return sources;
  }

  private List<ConfiguredIndex> variable(String name, Role role) {
    return settings.variable(name).stream()
        .flatMap(value -> Stream.of(value.strip().split("\\s+")))
        .map(word -> {
          int equals = word.matches("[\\w.-]+=.*") ? word.indexOf('=') : -1;
          return source(
              word.substring(0, Math.max(0, equals)),
              ManagerSettingsReader.index(word.substring(equals + 1), Path.of(""), name),
              role);
        })
        .toList();
  }

  private List<ConfiguredIndex> indexes(TomlTableReader table) {
    Function<String, IndexUrl> address =
        url -> ManagerSettingsReader.index(url, Path.of(table.file()).resolveSibling(""), table.file());
    List<ConfiguredIndex> sources = new ArrayList<>();
    for (TomlTableReader entry : table.tables("index")) {
      Role role =
          entry.isTrue("default")
              ? Role.MAIN
              : entry.isTrue("explicit") ? Role.EXPLICIT : Role.EXTRA;
      boolean flat = entry.textIfAny("format").equals(Optional.of("flat"));
      IndexUrl index =
          ManagerSettingsReader.index(
              entry.text("url"), Path.of(table.file()).resolveSibling(""), table.file(), flat);
      sources.add(
          source(entry.textIfAny("name").orElse(""), index, role).with(IndexAuthPolicy.of(entry)));
    }
    table
        .texts("extra-index-url")
        .forEach(url -> sources.add(source("", address.apply(url), Role.EXTRA)));
    table
        .textIfAny("index-url")
        .ifPresent(url -> sources.add(source("", address.apply(url), Role.MAIN)));
    return sources;
  }

  private ConfiguredIndex source(String name, IndexUrl index, Role role) {
    return new ConfiguredIndex(
        name,
        Optional.of(
            index.withLogin(
                settings.variable("UV_INDEX_" + name + "_USERNAME"),
                settings.variable("UV_INDEX_" + name + "_PASSWORD"))),
        role);
  }
}
