package org.asaman.engine.index.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.snapshot.TrackedEnvironment;

/// The settings in pip's files and variables, merged in pip's order. pip need not be installed.
public final class PipSettings {
  private static final long MOST_BYTES = 1 << 20;
  private static final String VARIABLES = ":env:";
  private static final Pattern SECTION = Pattern.compile("\\[(.+)].*");
  private static final Pattern SETTING = Pattern.compile("([^=:]+)[=:](.*)");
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

  /// @param prefix `sys.prefix` of the interpreter, which may have a file of its own
  public PipSettings(Optional<Path> prefix, Map<String, String> environment) {
    this.environment = environment;
    files(prefix).stream()
        .map(FileSnapshot::track)
        .filter(file -> Files.isRegularFile(file) && Files.isReadable(file))
        .forEach(this::read);
    TrackedEnvironment.of(environment)
        .matching("PIP_.*")
        .forEach((name, value) ->
            values.put(new Key(VARIABLES, name.substring("PIP_".length())), value));
  }

  public static String fileName() {
    return OperatingSystem.current() == OperatingSystem.WINDOWS ? "pip.ini" : "pip.conf";
  }

  /// The value for `pip download` or, if that has none, for `pip install`.
  public Optional<String> text(String name) {
    return first(name, VARIABLES, "download", "global", "install");
  }

  public Optional<String> forInstall(String name) {
    return first(name, VARIABLES, "install", "global");
  }

  private Optional<String> first(String name, String... sections) {
    return Stream.of(sections)
        .map(section -> values.getOrDefault(new Key(section, name), "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  public List<String> words(String name) {
    return text(name).map(value -> List.of(value.split("\\s+"))).orElse(List.of());
  }

  public boolean flag(String name) {
    return text(name).filter(value -> value.matches("(?i)y|yes|t|true|on|1")).isPresent();
  }

  public Optional<Path> path(String name) {
    try {
      return text(name)
          .map(value ->
              value.startsWith("~/") ? home().resolve(value.substring(2)) : Path.of(value));
    } catch (InvalidPathException _) {
      throw invalid(name, "a path");
    }
  }

  public Optional<Double> number(String name) {
    try {
      return text(name).map(value -> new BigDecimal(value).doubleValue());
    } catch (NumberFormatException _) {
      throw invalid(name, "a number");
    }
  }

  private static AsamanException invalid(String name, String expected) {
    return AsamanException.usage(
        "pip's configuration: " + name + " is not " + expected,
        "write only the value, without quotes or a comment, in "
            + fileName()
            + " or the PIP_ variable");
  }

  /// Later files override earlier ones.
  private List<Path> files(Optional<Path> prefix) {
    Optional<Path> named = variable("PIP_CONFIG_FILE").map(Path::of);
    if (named.filter(file -> Set.of("/dev/null", "nul").contains(file.toString())).isPresent()) {
      return List.of();
    }
    List<Path> folders = new ArrayList<>(systemFolders());
    if (named.filter(Files::exists).isEmpty()) {
      folders.addAll(userFolders());
    }
    prefix.ifPresent(folders::add);
    return Stream.concat(folders.stream().map(folder -> folder.resolve(fileName())), named.stream())
        .toList();
  }

  private List<Path> systemFolders() {
    return switch (OperatingSystem.current()) {
      case LINUX ->
          Stream.concat(
                  Stream.of(variable("XDG_CONFIG_DIRS").orElse("/etc/xdg").split(":"))
                      .filter(folder -> !folder.isEmpty())
                      .map(folder -> Path.of(folder, "pip")),
                  Stream.of(Path.of("/etc")))
              .toList();
      case MACOS -> List.of(Path.of("/Library/Application Support/pip"));
      case WINDOWS ->
          variable("PROGRAMDATA").map(folder -> Path.of(folder, "pip")).stream().toList();
    };
  }

  private List<Path> userFolders() {
    Path config = home().resolve(".config");
    return switch (OperatingSystem.current()) {
      case LINUX ->
          List.of(
              home().resolve(".pip"),
              variable("XDG_CONFIG_HOME").map(Path::of).orElse(config).resolve("pip"));
      case MACOS -> {
        Path support = home().resolve("Library/Application Support/pip");
        yield List.of(
            home().resolve(".pip"), Files.isDirectory(support) ? support : config.resolve("pip"));
      }
      case WINDOWS ->
          List.of(
              home().resolve("pip"),
              variable("APPDATA").map(Path::of).orElse(home()).resolve("pip"));
    };
  }

  private Path home() {
    return OperatingSystem.current()
        .home(environment)
        .orElseGet(() -> Path.of(System.getProperty("user.home")));
  }

  private Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }

  /// Reads the dialect of Python's `configparser`: a line that is indented further continues a
  /// value.
  private void read(Path file) {
    Map<Key, StringBuilder> found = new HashMap<>();
    List<String> sections = new ArrayList<>();
    StringBuilder value = new StringBuilder();
    int valueIndent = Integer.MAX_VALUE;
    int number = 0;
    for (String line : lines(file)) {
      number++;
      String text = line.strip();
      if (text.isEmpty() || text.startsWith("#") || text.startsWith(";")) {
        continue;
      }
      int indent = line.length() - line.stripLeading().length();
      Matcher section = SECTION.matcher(text);
      Matcher setting = SETTING.matcher(text);
      if (indent > valueIndent) {
        value.append('\n').append(text);
      } else if (section.matches()) {
        sections.add(section.group(1));
        valueIndent = Integer.MAX_VALUE;
      } else if (setting.matches() && !sections.isEmpty()) {
        value = new StringBuilder(setting.group(2));
        valueIndent = indent;
        found.put(new Key(sections.getLast(), setting.group(1).strip()), value);
      } else {
        // The line may hold a password, so the message does not repeat it.
        throw new AsamanException(
            new Problem.BadPlace(
                file.toString(),
                number,
                0,
                "is neither a [section] nor a setting in one",
                "correct pip's configuration"));
      }
    }
    found.forEach((key, text) -> {
      if (key.section().equals("DEFAULT")) {
        sections.forEach(section -> values.put(new Key(section, key.name()), text.toString()));
      }
    });
    found.forEach((key, text) -> values.put(key, text.toString()));
  }

  private static List<String> lines(Path file) {
    try {
      if (Files.size(file) > MOST_BYTES) {
        throw AsamanException.badFile(file, "is larger than 1 MiB", "correct pip's configuration");
      }
      return new String(Files.readAllBytes(file), UTF_8)
          .replaceFirst("^\uFEFF", "")
          .replaceAll("[\u00A0\u2007\u202F]", " ") // Python counts no-break spaces as spaces
          .lines()
          .toList();
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }
}
