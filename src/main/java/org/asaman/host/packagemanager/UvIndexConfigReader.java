package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.ConfiguredPackageIndex.Role;
import org.asaman.host.index.settings.IndexAuthPolicy;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Reads which package indexes uv is configured to use. Environment variables take precedence,
/// followed by the project, user and system settings.
///
/// @param includePipTables whether to also read the `[pip]` tables, which configure `uv pip`
/// @param script the `[tool.uv]` table of a PEP 723 script; empty for a normal project
public record UvIndexConfigReader(
    PackageManagerConfigReader settings,
    boolean includePipTables,
    Optional<TomlTableReader> script) {
  /// Returns a reader for the indexes that `uv sync` uses for a project or script.
  public static UvIndexConfigReader forSync(
      PackageManagerConfigReader settings, Optional<TomlTableReader> script) {
    return new UvIndexConfigReader(settings, /* includePipTables= */ false, script);
  }

  /// Returns a reader for the indexes that `uv pip` uses.
  public static UvIndexConfigReader forPip(PackageManagerConfigReader settings) {
    return new UvIndexConfigReader(settings, /* includePipTables= */ true, Optional.empty());
  }

  public List<ConfiguredPackageIndex> read() {
    List<ConfiguredPackageIndex> candidates = new ArrayList<>();
    candidates.addAll(readFromVariable("UV_INDEX", Role.EXTRA));
    candidates.addAll(readFromVariable("UV_DEFAULT_INDEX", Role.MAIN));
    candidates.addAll(readFromVariable("UV_EXTRA_INDEX_URL", Role.EXTRA));
    candidates.addAll(readFromVariable("UV_INDEX_URL", Role.MAIN));
    script.ifPresent(scriptTable -> candidates.addAll(readFromTable(scriptTable)));
    UvConfigFiles uvFiles = new UvConfigFiles(settings);
    for (TomlTableReader file : uvFiles.readAll(uvFiles.readProjectSettings())) {
      if (includePipTables) {
        file.optionalTable("pip").ifPresent(table -> candidates.addAll(readFromTable(table)));
      }
      candidates.addAll(readFromTable(file));
    }
    List<ConfiguredPackageIndex> own =
        readFromTable(script.orElseGet(uvFiles::readProjectSettings));
    candidates.stream()
        .filter(index -> !own.contains(index))
        .flatMap(index -> index.index().stream())
        .forEach(index -> UrlVariables.rememberTokens(index.url()));
    List<TomlTableReader> projects =
        script
            .map(List::of)
            .orElseGet(() ->
                uvFiles.workspaceProjects().stream()
                    .map(folder -> PackageManagerConfigReader.readToolTable(folder, "uv"))
                    .toList());
    projects.forEach(project ->
        readFromTable(project).forEach(index -> candidates.add(index.credentialsOnly())));
    List<TomlTableReader> sourceTables =
        projects.stream().flatMap(project -> project.optionalTable("sources").stream()).toList();
    Set<String> seenNames = new HashSet<>();
    List<ConfiguredPackageIndex> indexes = new ArrayList<>();
    Optional<ConfiguredPackageIndex> defaultIndex = Optional.empty();
    for (ConfiguredPackageIndex index : candidates) {
      if (index.name().isEmpty() || seenNames.add(index.name())) {
        // Find the packages that `[tool.uv.sources]` assigns to this index. An assignment that is
        // limited to an extra or group counts only for `uv pip`. `uv sync` does not need the
        // assignment, because `uv.lock` names each package's index.
        List<String> pinnedPackages =
            settings.findPinnedPackages(
                sourceTables,
                "index",
                index.name(),
                pin -> includePipTables || !(pin.has("extra") || pin.has("group")));
        if (index.role() != Role.MAIN) {
          indexes.add(index.withPinnedPackages(pinnedPackages));
        } else if (defaultIndex.isEmpty()) {
          defaultIndex = Optional.of(index.withPinnedPackages(pinnedPackages));
        } else {
          indexes.add(index.credentialsOnly().withPinnedPackages(pinnedPackages));
        }
      }
    }
    indexes.add(defaultIndex.orElse(ConfiguredPackageIndex.FALLBACK));
    return indexes;
  }

  private List<ConfiguredPackageIndex> readFromVariable(String name, Role role) {
    return settings.environmentVariable(name).stream()
        .flatMap(value -> Stream.of(value.strip().split("\\s+")))
        .map(entry -> {
          int separator = entry.matches("[\\w.-]+=.*") ? entry.indexOf('=') : -1;
          return createIndex(
              entry.substring(0, Math.max(0, separator)),
              PackageManagerConfigReader.parseIndexUrl(
                  entry.substring(separator + 1), Path.of(""), name),
              role);
        })
        .toList();
  }

  private List<ConfiguredPackageIndex> readFromTable(TomlTableReader table) {
    Path folder = Path.of(table.file()).resolveSibling("");
    Function<String, IndexUrl> parseUrl =
        url -> PackageManagerConfigReader.parseIndexUrl(url, folder, table.file());
    List<ConfiguredPackageIndex> indexes = new ArrayList<>();
    for (TomlTableReader entry : table.tables("index")) {
      Role role =
          entry.isTrue("default")
              ? Role.MAIN
              : entry.isTrue("explicit") ? Role.EXPLICIT : Role.EXTRA;
      boolean flat = entry.optionalString("format").equals(Optional.of("flat"));
      IndexUrl index =
          PackageManagerConfigReader.parseIndexUrl(entry.string("url"), folder, table.file(), flat);
      indexes.add(
          createIndex(entry.optionalString("name").orElse(""), index, role)
              .withAuthPolicy(IndexAuthPolicy.parse(entry)));
    }
    table
        .strings("extra-index-url")
        .forEach(url -> indexes.add(createIndex("", parseUrl.apply(url), Role.EXTRA)));
    table
        .optionalString("index-url")
        .ifPresent(url -> indexes.add(createIndex("", parseUrl.apply(url), Role.MAIN)));
    return indexes;
  }

  private ConfiguredPackageIndex createIndex(String name, IndexUrl index, Role role) {
    return new ConfiguredPackageIndex(
        name,
        Optional.of(
            index.withCredentials(
                settings.environmentVariable("UV_INDEX_" + name + "_USERNAME"),
                settings.environmentVariable("UV_INDEX_" + name + "_PASSWORD"))),
        role);
  }
}
