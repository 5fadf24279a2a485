package org.asaman.host.index.settings;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.python.IniFile;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;
import org.asaman.formats.text.TextDecoder;
import org.asaman.host.process.OperatingSystem;

/// Reads pip's configuration files and `PIP_*` environment variables, with pip's order of
/// precedence. pip need not be installed.
public final class PipConfigReader {
  private static final long MAX_FILE_BYTES = 1 << 20;
  private static final String ENVIRONMENT_SECTION = ":env:";
  private static final Map<String, String> ALIASES =
      Map.of("default-timeout", "timeout", "pypi-url", "index-url");

  private record Key(String section, String name) {
    Key {
      name = name.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^--", "");
      name = ALIASES.getOrDefault(name, name);
    }
  }

  private final Map<Key, String> values = new HashMap<>();
  private final Map<String, String> environment;

  /// Reads pip's configuration files and the `PIP_*` environment variables.
  ///
  /// @param prefix the Python environment's folder (`sys.prefix`), which may contain a `pip.conf`
  public PipConfigReader(Optional<Path> prefix, Map<String, String> environment) {
    this.environment = environment;
    configFiles(prefix).stream()
        .filter(file -> InputFile.of(file).isRegularFile() && InputFile.of(file).isReadable())
        .map(PipConfigReader::readFile)
        .forEach(this::addValues);
    TrackedEnvironmentVariables.of(environment)
        .matching("PIP_.*")
        .forEach((name, value) ->
            values.put(new Key(ENVIRONMENT_SECTION, name.substring("PIP_".length())), value));
  }

  public static String configFileName() {
    return OperatingSystem.current() == OperatingSystem.WINDOWS ? "pip.ini" : "pip.conf";
  }

  /// Returns a pip setting. Looks in the environment variables first, and then in the `[download]`,
  /// `[global]` and `[install]` sections of pip's configuration.
  public Optional<String> value(String name) {
    return firstValue(name, ENVIRONMENT_SECTION, "download", "global", "install");
  }

  public Optional<String> installValue(String name) {
    return firstValue(name, ENVIRONMENT_SECTION, "install", "global");
  }

  /// Returns a setting's value in its `PIP_*` environment variable.
  public Optional<String> variableValue(String name) {
    return firstValue(name, ENVIRONMENT_SECTION);
  }

  /// Returns the value that pip's configuration files give a setting of `pip install`.
  public Optional<String> fileValue(String name) {
    return firstValue(name, "install", "global");
  }

  private Optional<String> firstValue(String name, String... sections) {
    return Stream.of(sections)
        .map(section -> values.getOrDefault(new Key(section, name), "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  public List<String> valueList(String name) {
    return value(name).map(value -> List.of(value.split("\\s+"))).orElse(List.of());
  }

  public boolean isEnabled(String name) {
    return value(name).filter(value -> value.matches("(?i)y|yes|t|true|on|1")).isPresent();
  }

  public Optional<Path> path(String name) {
    try {
      return value(name)
          .map(value ->
              value.startsWith("~/") ? home().resolve(value.substring(2)) : Path.of(value));
    } catch (InvalidPathException _) {
      throw invalidValue(name, "a path");
    }
  }

  public Optional<Double> number(String name) {
    try {
      return value(name).map(value -> new BigDecimal(value).doubleValue());
    } catch (NumberFormatException _) {
      throw invalidValue(name, "a number");
    }
  }

  private static AsamanException invalidValue(String name, String expected) {
    return AsamanException.usage(
        "invalid `" + name + "` in pip's configuration, expected " + expected,
        Hint.of(
            "write the value without quotes or a comment, in "
                + configFileName()
                + " or its `PIP_` variable"));
  }

  /// Returns the paths of pip's configuration files. Later files override earlier ones.
  private List<Path> configFiles(Optional<Path> prefix) {
    Optional<Path> explicitFile = environmentVariable("PIP_CONFIG_FILE").map(Path::of);
    if (explicitFile
        .filter(file -> Set.of("/dev/null", "nul").contains(file.toString()))
        .isPresent()) {
      return List.of();
    }
    List<Path> folders = new ArrayList<>(systemFolders());
    if (explicitFile.filter(FileAccessTracker::exists).isEmpty()) {
      folders.addAll(userFolders());
    }
    prefix.ifPresent(folders::add);
    return Stream.concat(
            folders.stream().map(folder -> folder.resolve(configFileName())), explicitFile.stream())
        .toList();
  }

  private List<Path> systemFolders() {
    return switch (OperatingSystem.current()) {
      case LINUX ->
          Stream.concat(
                  Stream.of(environmentVariable("XDG_CONFIG_DIRS").orElse("/etc/xdg").split(":"))
                      .filter(folder -> !folder.isEmpty())
                      .map(folder -> Path.of(folder, "pip")),
                  Stream.of(Path.of("/etc")))
              .toList();
      case MACOS -> List.of(Path.of("/Library/Application Support/pip"));
      case WINDOWS ->
          environmentVariable("PROGRAMDATA").map(folder -> Path.of(folder, "pip")).stream()
              .toList();
    };
  }

  private List<Path> userFolders() {
    Path config = home().resolve(".config");
    return switch (OperatingSystem.current()) {
      case LINUX ->
          List.of(
              home().resolve(".pip"),
              environmentVariable("XDG_CONFIG_HOME").map(Path::of).orElse(config).resolve("pip"));
      case MACOS -> {
        Path applicationSupport = home().resolve("Library/Application Support/pip");
        yield List.of(
            home().resolve(".pip"),
            Files.isDirectory(applicationSupport) ? applicationSupport : config.resolve("pip"));
      }
      case WINDOWS ->
          List.of(
              home().resolve("pip"),
              environmentVariable("APPDATA").map(Path::of).orElse(home()).resolve("pip"));
    };
  }

  private Path home() {
    return OperatingSystem.current()
        .home(environment)
        .orElseGet(() -> Path.of(System.getProperty("user.home")));
  }

  private Optional<String> environmentVariable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }

  /// Adds a file's values. As in Python's `configparser`, each section inherits from `[DEFAULT]`.
  private void addValues(IniFile file) {
    Map<String, String> defaults = file.sections().getOrDefault("DEFAULT", Map.of());
    file.sections()
        .forEach((section, options) -> {
          defaults.forEach((name, value) -> values.put(new Key(section, name), value));
          options.forEach((name, value) -> values.put(new Key(section, name), value));
        });
  }

  private static IniFile readFile(Path file) {
    try {
      byte[] content = InputFile.of(file).read((int) MAX_FILE_BYTES + 1);
      if (content.length > MAX_FILE_BYTES) {
        throw AsamanException.badFile(
            file,
            "pip's configuration file is larger than 1 MiB",
            Hint.of("shorten the file, or set `PIP_CONFIG_FILE` to another one"));
      }
      String text = TextDecoder.decode(content);
      // Replace non-breaking spaces, which pip's parser treats as whitespace but Java does not.
      return IniFile.parseOrThrow(text.replaceAll("[\u00A0\u2007\u202F]", " "));
    } catch (ParseException e) {
      throw new AsamanException(
          new Problem.InvalidInput(
              file.toString(),
              e.getErrorOffset(),
              0,
              String.valueOf(e.getMessage()),
              Hint.of("correct or remove this line of pip's configuration")));
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(
          file, String.valueOf(e.getMessage()), Hint.of("save it as UTF-8"));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }
}
