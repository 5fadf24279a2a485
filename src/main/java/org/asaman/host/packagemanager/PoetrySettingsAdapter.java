package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.ConfiguredPackageIndex.Role;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// Reads the index and build settings of Poetry.
final class PoetrySettingsAdapter implements PackageManagerSettingsAdapter {
  private static final List<String> PRIORITIES =
      List.of("default", "primary", "secondary", "supplemental", "explicit");

  /// Reads Poetry's package indexes (`[[tool.poetry.source]]`) and their credentials.
  @Override
  public List<ConfiguredPackageIndex> readIndexes(
      PackageManagerConfigReader settings, Supplier<IndexUrl> publicIndex) {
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
                          findCredential(settings, name, "username"),
                          findCredential(settings, name, "password")));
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

  @Override
  public ProjectCooldown readCooldown(Path input, PackageManagerConfigReader settings) {
    return PackageManagerConfigReader.readTomlIfExists(settings.folder().resolve("poetry.toml"))
        .map(file -> file.tableAt("solver"))
        .filter(solver -> solver.optionalNumber("min-release-age").orElse(0) > 0)
        .map(solver ->
            new ProjectCooldown(
                Duration.ofDays(
                    Math.min(solver.optionalNumber("min-release-age").orElseThrow(), 100_000)),
                solver.stringOrStrings("min-release-age-exclude").stream()
                    .flatMap(names -> Stream.of(names.split(",")))
                    .flatMap(name -> ProjectName.tryParse(name.strip()).stream())
                    .distinct()
                    .collect(Collectors.toMap(name -> name, _ -> Duration.ZERO))))
        .orElse(ProjectCooldown.DEFAULT);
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
    Hint hint = Hint.of("use asaman's `config-settings`, `only-binary` or `exclude-newer` instead");
    TrackedEnvironmentVariables.of(settings.environment())
        .matching("POETRY_(INSTALLER_(BUILD_CONFIG|ONLY_BINARY)|SOLVER_MIN_RELEASE).*")
        .forEach((name, _) -> ignoredSettings.warn("the environment", name, hint));
    List<Path> paths = new ArrayList<>(List.of(settings.folder().resolve("poetry.toml")));
    settings
        .userConfigFolder("pypoetry")
        .ifPresent(folder -> paths.add(folder.resolve("config.toml")));
    for (Path path : paths) {
      PackageManagerConfigReader.readTomlIfExists(path)
          .ifPresent(file -> checkConfigFile(file, ignoredSettings));
    }
  }

  private static void checkConfigFile(
      TomlTableReader file, UnsupportedSettingDetector ignoredSettings) {
    TomlTableReader installer = file.tableAt("installer");
    ignoredSettings.warnIfSet(
        installer,
        "build-config-settings",
        PackageSettingsFile.DEFAULT.packageHint(
            "to pass settings to a build backend",
            "PACKAGE",
            "config-settings",
            Map.of("KEY", "VALUE")));
    ignoredSettings.warnIfSet(
        installer, "only-binary", UnsupportedSettingDetector.ONLY_BINARY_HINT);
    ignoredSettings.warnIfSet(
        file.tableAt("solver"), "min-release-age", UnsupportedSettingDetector.EXCLUDE_NEWER_HINT);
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

  private static Optional<String> findCredential(
      PackageManagerConfigReader settings, String sourceName, String key) {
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
