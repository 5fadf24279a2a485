package org.asaman.engine.index.settings;

import org.asaman.engine.index.http.Urls;
import java.nio.file.Files;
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
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.SecretEnvironmentVariables;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// The files and variables in which a project's installer finds its settings.
///
/// @param markers the values that decide whether a pin applies
public record ManagerSettingsReader(
    Path folder, Map<String, String> environment, Map<String, String> markers) {
  private static final long MOST_BYTES = 8 << 20;
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}|\\$(\\w+)");

  public static ManagerSettingsReader beside(
      Path input, Map<String, String> environment, Map<String, String> markers) {
    Path file = input.toAbsolutePath().normalize();
    return new ManagerSettingsReader(
        Objects.requireNonNullElse(file.getParent(), file), environment, markers);
  }

  public static Optional<TomlTableReader> file(Path path) {
    return Files.isRegularFile(FileSnapshot.track(path))
            || (Files.isSymbolicLink(path) && Files.notExists(path))
        ? Optional.of(TomlTableReader.readSettings(path, MOST_BYTES))
        : Optional.empty();
  }

  public static TomlTableReader tool(Path project, String name) {
    return file(project.resolve("pyproject.toml"))
        .orElseGet(() -> TomlTableReader.parse("", "", ""))
        .tableOrEmpty("tool")
        .tableOrEmpty(name);
  }

  /// The tables under a key that holds one, several, or a plain version.
  public static List<TomlTableReader> alternatives(TomlTableReader table, String key) {
    return table.isTable(key)
        ? List.of(table.table(key))
        : table.holdsTables(key) ? table.tables(key) : List.of();
  }

  /// The dependencies whose `key` names the index.
  public List<String> pinned(List<TomlTableReader> groups, String key, String index) {
    return pinned(groups, key, index, _ -> true);
  }

  public List<String> pinned(List<TomlTableReader> groups, String key, String index, Predicate<TomlTableReader> wanted) {
    return groups.stream()
        .flatMap(group ->
            group.keys().stream()
                .filter(name ->
                    alternatives(group, name).stream()
                        .filter(wanted)
                        .anyMatch(entry ->
                            entry.textIfAny(key).filter(index::equalsIgnoreCase).isPresent()
                                && applies(entry))))
        .map(name -> name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-"))
        .toList();
  }

  /// A marker about extras cannot be decided here, so its pin stays.
  public boolean applies(TomlTableReader pin) {
    return Stream.of("marker", "markers")
        .allMatch(key ->
            pin.parsedIfAny(
                    key,
                    text ->
                        text.isBlank()
                            || text.contains("extra")
                            || Marker.parse(text).evaluate(markers))
                .orElse(true));
  }

  public static Optional<String> first(List<TomlTableReader> tables, String key) {
    return tables.stream().flatMap(table -> table.textIfAny(key).stream()).findFirst();
  }

  public Optional<String> variable(String name) {
    return Optional.ofNullable(
            environment.get(name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_")))
        .filter(value -> !value.isBlank());
  }

  public Optional<Path> configHome() {
    return variable(
            OperatingSystem.current() == OperatingSystem.WINDOWS ? "APPDATA" : "XDG_CONFIG_HOME")
        .map(Path::of)
        .or(() -> variable("HOME").map(home -> Path.of(home, ".config")));
  }

  /// Where Poetry and PDM keep the user's settings.
  public Optional<Path> userFolder(String tool) {
    return (OperatingSystem.current() == OperatingSystem.MACOS
            ? variable("HOME").map(home -> Path.of(home, "Library/Application Support"))
            : configHome())
        .map(home -> home.resolve(tool));
  }

  /// Fills in variables. Values in the login are escaped.
  public String expand(String url) {
    return VARIABLE
        .matcher(url)
        .replaceAll(found -> {
          String value =
              SecretEnvironmentVariables.other(
                      environment, Objects.requireNonNullElse(found.group(1), found.group(2)))
                  .orElse(found.group());
          return Matcher.quoteReplacement(
              found.start() < url.lastIndexOf('@')
                  ? Urls.encode(value).replace("%3A", ":").replaceAll("%25(\\p{XDigit}{2})", "%$1")
                  : value);
        });
  }

  /// @param where the file or variable that holds the address
  public static IndexUrl index(String url, Path base, String where) {
    return index(url, base, where, /* flat= */ false);
  }

  public static IndexUrl index(String url, Path base, String where, boolean flat) {
    try {
      return new IndexUrl(Urls.parseUrlOrPath(url.contains(":") ? url : base.resolve(url).toString()), flat);
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.Usage(where + ": " + e.getMessage(), "correct the address of the index"), e);
    }
  }

  @Override
  public String toString() {
    return "settings in " + folder;
  }
}
