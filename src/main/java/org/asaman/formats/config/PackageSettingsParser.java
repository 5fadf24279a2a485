package org.asaman.formats.config;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.formats.wheel.WheelBuildTag;

/// Parses and validates one `[packages.NAME]` table of the user's settings file, such as
/// `asaman.toml`. Paths in the table are relative to that file.
public record PackageSettingsParser(TomlTableReader toml, ConfigReader reader) {
  private static final long MAX_PATCH_BYTES = 16L << 20;

  PackageBuildConfig parse() {
    PackageBuildConfig config =
        PackageBuildConfig.empty(PackageSettingsFile.withTable(toml.file()));
    for (PackageSettingDefinition<?> setting : PackageSettings.all()) {
      if (toml.has(setting.key())) {
        config = parseInto(config, setting);
      }
    }
    return config;
  }

  private <T> PackageBuildConfig parseInto(
      PackageBuildConfig config, PackageSettingDefinition<T> setting) {
    return config.with(setting, setting.parser().parse(this, setting.key()));
  }

  /// Returns the strings under `key` unchanged, after checking that each is a valid PEP 508
  /// requirement.
  List<String> parseRequirements(String key) {
    List<Requirement> _ = toml.parseEach(key, Requirement::parse);
    return toml.strings(key);
  }

  /// Like [#parseRequirements], but an entry may also be a table as in uv's
  /// `extra-build-dependencies`: `{ requirement = "numpy", match-runtime = true }`.
  List<String> parseExtraRequirements(String key) {
    return toml.mapStringsAndTables(
        key,
        text -> {
          Requirement _ = toml.parseValue(key, text, Requirement::parse);
          return text;
        },
        table -> parseRequirementTable(table).toString());
  }

  /// Returns the entries of `extra-build-requires` that have `match-runtime = true`.
  List<Requirement> parseRuntimeMatches() {
    return toml
        .<Optional<Requirement>>mapStringsAndTables(
            PackageSettings.EXTRA_BUILD_REQUIRES.key(),
            _ -> Optional.empty(),
            table ->
                Optional.of(parseRequirementTable(table))
                    .filter(_ -> table.isTrue("match-runtime")))
        .stream()
        .flatMap(Optional::stream)
        .toList();
  }

  private static Requirement parseRequirementTable(TomlTableReader table) {
    table.rejectUnknownKeys("requirement match-runtime");
    Requirement requirement = table.parseRequired("requirement", Requirement::parse);
    if (table.isTrue("match-runtime")
        && (!requirement.specifier().clauses().isEmpty() || requirement.url().isPresent())) {
      throw table.error(
          "requirement",
          "a requirement with `match-runtime = true` cannot have a version or a URL",
          Hint.of("write `requirement = \"" + requirement.name() + "\"`"));
    }
    return requirement;
  }

  SortedMap<String, String> parseEnvironment(String key) {
    TomlTableReader variables = toml.tableOrEmpty(key);
    SortedMap<String, String> environment = new TreeMap<>(variables.toStringMap());
    environment.forEach((name, value) -> {
      try {
        ConfigReader.validateVariable(name, value);
      } catch (IllegalArgumentException e) {
        throw variables.error(
            name, String.valueOf(e.getMessage()), Hint.of("remove it from `environment`"));
      }
    });
    return environment;
  }

  SortedMap<String, List<String>> parseConfigSettings(String key) {
    TomlTableReader values = toml.tableOrEmpty(key);
    SortedMap<String, List<String>> settings = new TreeMap<>();
    values.keys().forEach(name -> settings.put(name, values.stringOrStrings(name)));
    return settings;
  }

  /// Reads patches, each of which is a path, or a table with its `path` and the advisories that it
  /// `fixes`.
  List<PackageBuildConfig.Patch> parsePatches(String key) {
    return toml.mapStringsAndTables(
        key, name -> readPatch(name, List.of(), List.of()), this::parsePatch);
  }

  private PackageBuildConfig.Patch parsePatch(TomlTableReader table) {
    table.rejectUnknownKeys("path fixes allow-unused");
    return readPatch(
        table.string("path"),
        table.parseEach(
            "fixes",
            matching(
                "[A-Z][A-Za-z0-9]{1,20}(-[A-Za-z0-9:.]{1,40}){1,5}",
                "the ID of an advisory, such as \"CVE-2025-27516\"")),
        table.parseEach("allow-unused", PackageSettingsParser::parseUnusedPath));
  }

  private static String parseUnusedPath(String text) {
    String path = text.replaceFirst("/$", "");
    if (path.contains("*") || !ArchiveMemberPaths.hasOnlyPlainSegments(path)) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a file or directory of the source, such as \"src/windows.c\"");
    }
    return path;
  }

  private PackageBuildConfig.Patch readPatch(
      String name, List<String> fixes, List<String> allowUnused) {
    Path file = toml.parseValue("patches", name, reader::resolvePath);
    try {
      if (!Files.isRegularFile(file)) {
        throw toml.error(
            "patches",
            "the patch '" + name + "' is " + (Files.exists(file) ? "not a file" : "missing"),
            Hint.of("check the path, which is relative to this settings file"));
      }
      if (Files.size(file) > MAX_PATCH_BYTES) {
        throw toml.error(
            "patches",
            "the patch '%s' is larger than %d MiB".formatted(name, MAX_PATCH_BYTES >> 20),
            Hint.of("split it into smaller patches"));
      }
      return PackageBuildConfig.Patch.of(name, file, fixes, allowUnused);
    } catch (IOException e) {
      throw toml.error(
          "patches",
          "the patch '" + name + "' cannot be read (" + ProblemFormatter.describe(e) + ")",
          Hint.of("check the file's permissions"));
    }
  }

  List<PackageBuildConfig.ExtraSource> parseSources(String key) {
    return toml.tables(key).stream().map(this::parseSource).toList();
  }

  private PackageBuildConfig.ExtraSource parseSource(TomlTableReader table) {
    table.rejectUnknownKeys("to url path hashes unpack");
    if (table.has("url") == table.has("path")) {
      throw table.error(
          "url",
          "each entry of `sources` must set exactly one of `url` and `path`",
          Hint.of("set `url` for a file to download, or `path` for a local file"));
    }
    URI url =
        table.has("url")
            ? table.httpUrl("url")
            : table.parseRequired("path", reader::resolvePath).toUri();
    List<Hash> hashes = table.hashes();
    if (hashes.stream().noneMatch(hash -> hash.algorithm().equals("sha256"))) {
      throw table.error(
          "hashes",
          "this entry of `sources` has no sha256 hash",
          Hint.of("add the file's hash as `hashes = { sha256 = \"...\" }`"));
    }
    return new PackageBuildConfig.ExtraSource(
        parseSourcePath(table, "to"), url, hashes, table.isTrue("unpack"));
  }

  String parseSourcePath(String key) {
    return parseSourcePath(toml, key);
  }

  private static String parseSourcePath(TomlTableReader table, String key) {
    String text = table.string(key);
    if (!ConfigReader.isSafeRelativePath(text)) {
      throw table.error(
          key,
          "'" + text + "' is not a path inside the package's source",
          Hint.of("use a relative path such as \"vendor/lib\", without `.` or `..` parts"));
    }
    return text;
  }

  List<String> parseLibraries(String key) {
    return toml.parseEach(key, PackageSettingsParser::validateLibrary);
  }

  /// Accepts only a package name with an optional version constraint, because conda's full syntax
  /// could also select a channel or a URL.
  private static String validateLibrary(String text) {
    if (text.length() > 200 || !text.matches("!?[a-z0-9][a-z0-9_.+-]*( ?[<>=!][\\w.*,<>=!]+)?")) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a conda-forge name such as \"libpq\" or \"libpq=17\"");
    }
    return text;
  }

  SortedMap<String, String> parseIncludedPaths(String key) {
    TomlTableReader table = toml.tableOrEmpty(key);
    SortedMap<String, String> paths = new TreeMap<>(table.toStringMap());
    paths.forEach((from, to) -> {
      if (!ConfigReader.isSafeRelativePath(from) || !ConfigReader.isSafeRelativePath(to)) {
        throw table.error(
            from,
            "paths in `include` must be relative, without `.` or `..` parts",
            Hint.of("write an entry such as `\"share/proj\" = \"pyproj/data\"`"));
      }
    });
    return paths;
  }

  List<String> parseSystemLibraries(String key) {
    return toml.parseEach(key, matching("\\w[\\w.+*-]{0,100}", "a library such as \"libodbc\""));
  }

  WheelBuildTag parseBuildTag(String key) {
    String description =
        "a build tag such as \"1\" or \"2_openssl\""
            + (toml.string(key).equals("auto")
                ? " (\"auto\" is valid only as a top-level setting)"
                : "");
    String regex = "(0|[1-9][0-9]{0,17})([a-z_][a-z0-9_]{0,40})?";
    return toml.parseRequired(key, matching(regex, description).andThen(WheelBuildTag::parse));
  }

  String parseBuildPython(String key) {
    return toml.parseRequired(
        key,
        matching("3\\.[1-9][0-9]", "a minor version of Python from 3.10 on, such as \"3.11\""));
  }

  List<String> parseModules(String key) {
    return toml.parseEach(
        key, matching("(?U)\\w{1,100}(\\.\\w{1,100}){0,20}", "a module such as \"lxml.etree\""));
  }

  /// Returns a parser that accepts only the texts that match `regex`.
  private static Function<String, String> matching(String regex, String description) {
    return text -> {
      if (!text.matches(regex)) {
        throw new IllegalArgumentException(
            "'" + DisplayTextSanitizer.truncate(text, 100) + "' is not " + description);
      }
      return text;
    };
  }
}
