package org.asaman.host.index.settings;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.SecretEnvironmentVariableFilter;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.http.Urls;
import org.asaman.host.process.OperatingSystem;

/// Reads the configuration files and environment variables of a project's package manager, such as
/// uv or Poetry.
///
/// @param markerEnvironment the values of PEP 508 markers such as `sys_platform`. Settings can use
///   markers to choose a package's index
public record PackageManagerConfigReader(
    Path folder, Map<String, String> environment, Map<String, String> markerEnvironment) {
  private static final long MAX_FILE_BYTES = 8 << 20;
  private static final Pattern VARIABLE_PATTERN = Pattern.compile("\\$\\{(\\w+)}|\\$(\\w+)");

  public static PackageManagerConfigReader forInputFile(
      Path input, Map<String, String> environment, Map<String, String> markerEnvironment) {
    Path file = input.toAbsolutePath().normalize();
    return new PackageManagerConfigReader(
        Objects.requireNonNullElse(file.getParent(), file), environment, markerEnvironment);
  }

  public static Optional<TomlTableReader> readTomlIfExists(Path path) {
    InputFile file = InputFile.of(path);
    return file.isRegularFile() || (file.isSymlink() && file.isMissing())
        ? Optional.of(TomlTableReader.read(path, MAX_FILE_BYTES))
        : Optional.empty();
  }

  public static TomlTableReader readToolTable(Path project, String name) {
    return readTomlIfExists(project.resolve("pyproject.toml"))
        .orElseGet(() -> TomlTableReader.parse("", ""))
        .tableOrEmpty("tool")
        .tableOrEmpty(name)
        .rejectNetworkShares();
  }

  /// Returns a dependency's TOML value as a list of tables. The value may be one table or an array
  /// of tables. A plain version string, as in `foo = "1"`, gives an empty list.
  public static List<TomlTableReader> dependencyTables(TomlTableReader table, String key) {
    return table.isTable(key)
        ? List.of(table.table(key))
        : table.isArrayOfTables(key) ? table.tables(key) : List.of();
  }

  /// Returns the normalized names of the packages that are pinned to the given index. For example,
  /// `foo = { source = "internal" }` pins `foo` to the index named `internal`.
  ///
  /// @param key the TOML key that holds the index name, such as `source`
  public List<String> findPinnedPackages(
      List<TomlTableReader> groups, String key, String indexName) {
    return findPinnedPackages(groups, key, indexName, _ -> true);
  }

  public List<String> findPinnedPackages(
      List<TomlTableReader> groups,
      String key,
      String indexName,
      Predicate<TomlTableReader> filter) {
    Predicate<TomlTableReader> isPinned =
        filter
            .and(entry -> entry.optionalString(key).filter(indexName::equalsIgnoreCase).isPresent())
            .and(this::matchesMarkers);
    return groups.stream()
        .flatMap(group ->
            group.keys().stream()
                .filter(name -> dependencyTables(group, name).stream().anyMatch(isPinned)))
        .map(name -> name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-"))
        .toList();
  }

  /// Returns true if a dependency's TOML entry has no environment marker, or one that matches. A
  /// marker that mentions `extra` counts as a match, because the selected extras are not known
  /// here.
  public boolean matchesMarkers(TomlTableReader pin) {
    return Stream.of("marker", "markers")
        .allMatch(key ->
            pin.parseOptional(
                    key,
                    text ->
                        text.isBlank()
                            || text.contains("extra")
                            || Marker.parse(text).evaluate(markerEnvironment))
                .orElse(true));
  }

  public static Optional<String> firstString(List<TomlTableReader> tables, String key) {
    return tables.stream().flatMap(table -> table.optionalString(key).stream()).findFirst();
  }

  public Optional<String> environmentVariable(String name) {
    return Optional.ofNullable(
            environment.get(name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_")))
        .filter(value -> !value.isBlank());
  }

  public Optional<Path> configHome() {
    return xdgFolder("XDG_CONFIG_HOME", ".config");
  }

  /// Returns the folder named by the environment variable `variable`, or by `APPDATA` on Windows.
  /// If that is unset, returns `homeSubfolder` of the home folder.
  public Optional<Path> xdgFolder(String variable, String homeSubfolder) {
    return environmentVariable(OperatingSystem.isWindows() ? "APPDATA" : variable)
        .map(Path::of)
        .or(() -> environmentVariable("HOME").map(home -> Path.of(home, homeSubfolder)));
  }

  /// Returns the folder that holds the user-level settings of Poetry or PDM.
  public Optional<Path> userConfigFolder(String tool) {
    return (OperatingSystem.current() == OperatingSystem.MACOS
            ? environmentVariable("HOME").map(home -> Path.of(home, "Library/Application Support"))
            : configHome())
        .map(home -> home.resolve(tool));
  }

  /// Expands the environment variables `$NAME` and `${NAME}` in a URL. A value that lands in the
  /// URL's user name or password is percent-encoded.
  public String expandVariables(String url) {
    UrlVariables.remember(url.replaceAll("\\$(\\w+)", "\\${$1}"), this::substituteVariables);
    return substituteVariables(url);
  }

  private String substituteVariables(String url) {
    return VARIABLE_PATTERN
        .matcher(url)
        .replaceAll(match -> {
          String value =
              SecretEnvironmentVariableFilter.getUnlessSecret(
                      environment, Objects.requireNonNullElse(match.group(1), match.group(2)))
                  .orElse(match.group());
          return Matcher.quoteReplacement(
              match.start() < url.lastIndexOf('@')
                  ? Urls.encode(value).replace("%3A", ":").replaceAll("%25(\\p{XDigit}{2})", "%$1")
                  : value);
        });
  }

  /// Parses an index URL, or a path relative to `base`.
  ///
  /// @param location the file or environment variable that set the URL, for error messages
  public static IndexUrl parseIndexUrl(String url, Path base, String location) {
    return parseIndexUrl(url, base, location, /* flat= */ false);
  }

  public static IndexUrl parseIndexUrl(String url, Path base, String location, boolean flat) {
    try {
      return new IndexUrl(
          Urls.parseUrlOrPath(url.contains(":") ? url : base.resolve(url).toString()), flat);
    } catch (IllegalArgumentException e) {
      throw AsamanException.usage(
          Message.of(
                  "invalid index URL",
                  Hint.of("use a URL such as https://example.org/simple, or a local path"))
              .at(location)
              .withCause(String.valueOf(e.getMessage())),
          e);
    }
  }

  @Override
  public String toString() {
    return "settings in " + folder;
  }
}
