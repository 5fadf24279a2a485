package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.engine.index.settings.ConfiguredPackageIndex;
import org.asaman.engine.index.settings.ConfiguredPackageIndex.Role;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.PackageManagerConfigReader;
import org.asaman.formats.toml.TomlTableReader;

/// Reads Poetry's package indexes (`[[tool.poetry.source]]`) and their credentials.
public record PoetryIndexConfigReader(PackageManagerConfigReader settings) {
  private static final List<String> PRIORITIES =
      List.of("default", "primary", "secondary", "supplemental", "explicit");

  public List<ConfiguredPackageIndex> read() {
    TomlTableReader poetry = PackageManagerConfigReader.readToolTable(settings.folder(), "poetry");
    List<TomlTableReader> groups =
        new ArrayList<>(
            List.of(poetry.tableOrEmpty("dependencies"), poetry.tableOrEmpty("dev-dependencies")));
    TomlTableReader namedGroups = poetry.tableOrEmpty("group");
    namedGroups
        .keys()
        .forEach(name -> groups.add(namedGroups.table(name).tableOrEmpty("dependencies")));
    List<ConfiguredPackageIndex> sources = new ArrayList<>();
    for (TomlTableReader entry :
        poetry.tables("source").stream()
            .sorted(Comparator.comparingInt(source -> PRIORITIES.indexOf(priority(source))))
            .toList()) {
      String name = entry.string("name");
      Role role =
          switch (priority(entry)) {
            case "default", "primary" -> Role.MAIN;
            case "explicit" -> Role.EXPLICIT;
            default -> Role.EXTRA;
          };
      Optional<IndexUrl> index =
          entry
              .optionalString("url")
              .map(url ->
                  PackageManagerConfigReader.parseIndexUrl(url, settings.folder(), entry.file())
                      .withCredentials(
                          findCredential(name, "username"), findCredential(name, "password")));
      sources.add(new ConfiguredPackageIndex(name, index, role));
    }
    if (sources.stream()
        .noneMatch(source -> source.role() == Role.MAIN || source.index().isEmpty())) {
      sources.addFirst(ConfiguredPackageIndex.FALLBACK);
    }
    return sources.stream()
        .map(source ->
            source.withPinnedPackages(settings.findPinnedPackages(groups, "source", source.name())))
        .toList();
  }

  private static String priority(TomlTableReader source) {
    return source
        .optionalString("priority")
        .orElse(
            source.isTrue("default")
                ? "default"
                : source.isTrue("secondary") ? "secondary" : "primary")
        .toLowerCase(Locale.ROOT);
  }

  private Optional<String> findCredential(String sourceName, String key) {
    List<Path> files = new ArrayList<>(List.of(settings.folder().resolve("poetry.toml")));
    settings
        .environmentVariable("POETRY_CONFIG_DIR")
        .map(Path::of)
        .or(() -> settings.userConfigFolder("pypoetry"))
        .ifPresent(folder ->
            files.addAll(List.of(folder.resolve("auth.toml"), folder.resolve("config.toml"))));
    return settings
        .environmentVariable("POETRY_HTTP_BASIC_" + sourceName + "_" + key)
        .or(() ->
            PackageManagerConfigReader.firstString(
                files.stream()
                    .flatMap(file -> PackageManagerConfigReader.readTomlIfExists(file).stream())
                    .map(file -> file.tableOrEmpty("http-basic").tableOrEmpty(sourceName))
                    .toList(),
                key));
  }
}
