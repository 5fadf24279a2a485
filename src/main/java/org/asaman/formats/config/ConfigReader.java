package org.asaman.formats.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.project.ProjectRootFinder;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.toml.TomlTableReader;

/// Reads a project's settings from `asaman.toml`, or from `[tool.asaman]` in `pyproject.toml`.
///
/// @param folder the folder against which relative paths in the settings are resolved
public record ConfigReader(Path folder) {
  static final String ASAMAN_TOML = "asaman.toml";
  static final String PYPROJECT_TOML = "pyproject.toml";
  private static final long MAX_FILE_BYTES = 4L << 20;
  private static final long MAX_TIMEOUT_SECONDS = 31_536_000;
  private static final Hint BUILDER_KEY_HINT =
      Hint.of("ask the builder for the public key that `asaman key show` prints");
  private static final Hint PACKAGE_TABLE_HINT =
      Hint.of("name the table like `packages.lxml` or `packages.\"lxml==5.3.0\"`");

  private static final String TOP_LEVEL_KEYS =
      "packages seed allow-binary only-binary remote verify trust sync python timeout guard allow-in-archives "
          + Stream.of(SettingKey.values())
              .filter(key -> key != SettingKey.NO_HERMETIC && key.type != SettingKey.Type.SPECIAL)
              .map(SettingKey::key)
              .collect(Collectors.joining(" "));

  /// The keys of `[tool.asaman]` in `pyproject.toml` that configure the build backend
  /// `asaman.backend`.
  private static final List<String> BACKEND_KEYS = List.of("backend", "backend-path");

  private static final String PYPROJECT_KEYS =
      TOP_LEVEL_KEYS + " " + String.join(" ", BACKEND_KEYS);

  /// The environment variables that users may not set for a build. asaman controls them to keep
  /// builds and their paths reproducible.
  private static final Set<String> RESERVED_VARIABLES =
      Set.of("PATH", "HOME", "TMPDIR", "SOURCE_DATE_EPOCH", "PYTHONHASHSEED", "PWD");

  private static final Pattern VARIABLE_NAME_PATTERN = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

  /// Reads the asaman settings for a dependency file, such as `uv.lock`.
  ///
  /// For `script.py.lock`, an inline `[tool.asaman]` table in `script.py` wins. Otherwise the
  /// settings come from the dependency file's folder. If that folder has no `pyproject.toml` or
  /// `asaman.toml`, the enclosing project's settings apply, provided that they list the file under
  /// `[tool.asaman.sync]`.
  ///
  /// @param ownershipCheck called before a settings file is used; throws if its owner is untrusted
  public static ProjectConfig readForInput(Path dependencyFile, Consumer<Path> ownershipCheck) {
    Path folder = dependencyFile.resolveSibling("");
    Optional<InlineScriptMetadata> script =
        InlineScriptMetadata.readForLock(dependencyFile)
            .filter(candidate -> candidate.metadata().tableAt("tool").has("asaman"));
    if (script.isPresent()) {
      ownershipCheck.accept(script.get().file());
      ProjectConfig inlineConfig =
          new ConfigReader(folder)
              .read(script.get().metadata().tableAt("tool.asaman"), TOP_LEVEL_KEYS);
      return inlineConfig.withOptionsAndSyncConfigs(
          inlineConfig.options(),
          readEnclosingProjectConfig(dependencyFile, ownershipCheck)
              .map(ProjectConfig::syncConfigs)
              .orElse(List.of()));
    }
    return ProjectRootFinder.settingsFolder(dependencyFile).equals(folder)
        ? readFromFolder(folder, ownershipCheck)
        : readEnclosingProjectConfig(dependencyFile, ownershipCheck)
            .orElseGet(() -> readFromFolder(folder, ownershipCheck));
  }

  /// Reads the settings of the project that contains `requirementsFile`. The settings apply only if
  /// they list that file under `[tool.asaman.sync]`. Returns empty otherwise.
  private static Optional<ProjectConfig> readEnclosingProjectConfig(
      Path requirementsFile, Consumer<Path> ownershipCheck) {
    try {
      return Optional.of(
              readFromFolder(ProjectRootFinder.settingsFolder(requirementsFile), ownershipCheck))
          .filter(rootConfig -> rootConfig.findSyncConfig(requirementsFile).isPresent());
    } catch (AsamanException _) {
      // Ignore invalid settings in the enclosing project. The commands that need them, such as
      // `asaman sync`, report the error themselves.
      return Optional.empty();
    }
  }

  /// Reads the settings file in `folder`. Returns empty settings if there is none.
  public static ProjectConfig readFromFolder(Path folder, Consumer<Path> ownershipCheck) {
    Path asamanToml = folder.resolve(ASAMAN_TOML);
    Path pyproject = folder.resolve(PYPROJECT_TOML);
    Optional<TomlTableReader> pyprojectTable =
        mayContainSettings(pyproject, ownershipCheck)
            ? TomlTableReader.read(pyproject, MAX_FILE_BYTES)
                .optionalTable("tool")
                .flatMap(toolTable -> toolTable.optionalTable("asaman"))
                .filter(table -> table.keys().isEmpty() || !BACKEND_KEYS.containsAll(table.keys()))
            : Optional.empty();
    if (!InputFile.of(asamanToml).hasEntry()) {
      return pyprojectTable
          .map(table -> new ConfigReader(folder).read(table, PYPROJECT_KEYS))
          .orElseGet(() -> ProjectConfig.empty(pyproject.toString()));
    }
    if (pyprojectTable.isPresent()) {
      throw new LineLocation(pyproject.toString(), pyprojectTable.get().line())
          .error(
              "found settings in both `[tool.asaman]` and " + asamanToml,
              Hint.of("move all settings into one of them, and remove the other"));
    }
    ownershipCheck.accept(asamanToml);
    return new ConfigReader(folder)
        .read(TomlTableReader.read(asamanToml, MAX_FILE_BYTES), TOP_LEVEL_KEYS);
  }

  /// Parses `text` as if it were the content of the settings file `file`.
  public static ProjectConfig parse(Path file, String text) {
    ConfigReader reader = new ConfigReader(file.resolveSibling(""));
    TomlTableReader root = TomlTableReader.parse(file.toString(), text);
    return file.endsWith(ASAMAN_TOML)
        ? reader.read(root, TOP_LEVEL_KEYS)
        : reader.read(root.tableAt("tool.asaman"), PYPROJECT_KEYS);
  }

  /// Returns true if a `pyproject.toml` may contain asaman settings, based on a search for the word
  /// "asaman".
  ///
  /// @param ownershipCheck throws if another user may have planted the file. It is skipped for
  ///   files without the word, because asaman ignores them anyway
  private static boolean mayContainSettings(Path pyproject, Consumer<Path> ownershipCheck) {
    InputFile file = InputFile.of(pyproject);
    if (!file.isRegularFile()) {
      return file.isSymlink();
    }
    byte[] bytes = ExceptionTranslator.read(pyproject, () -> file.read((int) MAX_FILE_BYTES + 1));
    // Removing NUL bytes lets the search find "asaman" in a UTF-16 file too.
    if (bytes.length <= MAX_FILE_BYTES
        && !new String(bytes, ISO_8859_1).replace("\0", "").contains("asaman")) {
      return false;
    }
    ownershipCheck.accept(pyproject);
    return true;
  }

  private ProjectConfig read(TomlTableReader table, String allowedKeys) {
    table.rejectNetworkShares("environment", "config-settings").rejectUnknownKeys(allowedKeys);
    TomlTableReader packages = table.tableOrEmpty("packages");
    TomlTableReader sync = table.tableOrEmpty("sync");
    return new ProjectConfig(
        table.file(),
        packages.keys().stream()
            .map(key -> parsePackageEntry(packages, key, PackageSettings.keys(_ -> true)))
            .toList(),
        new TreeSet<>(table.parseEach("seed", ProjectName::of)),
        new TreeSet<>(table.parseEach("allow-binary", ProjectName::of)),
        new TreeSet<>(table.parseEach("only-binary", ProjectName::of)),
        new VerificationConfigReader(folder).read(table.tableOrEmpty("verify"), sync),
        table.optionalTable("trust").map(this::parseTrust),
        Stream.concat(parseOptions(table).stream(), parsePythonOption(table).stream()).toList(),
        table.optionalTable("remote").map(this::parseRemote),
        sync.keys().stream()
            .map(name -> SyncCommandConfig.read(folder, sync, name, this::parseOptions))
            .toList(),
        !table.has("guard") || table.isTrue("guard"),
        table.parseEach("allow-in-archives", PathGlob::new));
  }

  private List<OptionSetting> parseOptions(TomlTableReader table) {
    List<OptionSetting> options = new ArrayList<>();
    Optional<String> _ =
        table.parseOptional("build-deps", text -> parseChoice(text, List.of("binary", "source")));
    Optional<String> _ = table.parseOptional("build-tag", ConfigReader::validateProjectBuildTag);
    for (SettingKey key : SettingKey.values()) {
      if (table.has(key.key())) {
        readValues(table, key).forEach(value -> options.add(new OptionSetting(key, value)));
      }
    }
    if (table.has("hermetic") && !table.isTrue("hermetic")) {
      options.add(new OptionSetting(SettingKey.NO_HERMETIC, ""));
    }
    parseTimeout(table)
        .ifPresent(timeout ->
            options.add(new OptionSetting(SettingKey.TIMEOUT, Long.toString(timeout.toSeconds()))));
    return options;
  }

  private List<String> readValues(TomlTableReader table, SettingKey key) {
    return switch (key.type) {
      case TEXT -> List.of(table.string(key.key()));
      case LOCATION ->
          table.stringOrStrings(key.key()).stream().map(this::resolveUrlOrPath).toList();
      case FLAG -> table.isTrue(key.key()) ? List.of("") : List.of();
      case SPECIAL -> List.of();
    };
  }

  private static String validateProjectBuildTag(String text) {
    if (!text.equals("auto")) {
      throw new IllegalArgumentException(
          "expected \"auto\", not '" + text + "' (other build tags can be set only per package)");
    }
    return text;
  }

  private static Optional<OptionSetting> parsePythonOption(TomlTableReader table) {
    Optional<String> python = table.optionalString("python");
    if (python.isPresent() && !python.get().matches("[A-Za-z0-9.]+")) {
      throw table.error(
          "python",
          "`python` must be the name of a program, not '" + python.get() + "'",
          Hint.of("use a name without a directory, such as `python = \"python3.15\"`"));
    }
    return python.map(name -> new OptionSetting(SettingKey.PYTHON, name));
  }

  /// Returns a URL unchanged, and resolves a path against the folder of the settings file.
  private String resolveUrlOrPath(String text) {
    return text.contains("://") ? text : folder.resolve(text).toString();
  }

  private TrustedBuildersConfig parseTrust(TomlTableReader table) {
    table.rejectUnknownKeys("quorum builder");
    List<TrustedBuildersConfig.TrustedBuilder> builders = new ArrayList<>();
    Set<String> seenNamesAndKeys = new HashSet<>();
    for (TomlTableReader builderTable : table.tables("builder")) {
      boolean revoked = builderTable.isTrue("revoked");
      TrustedBuildersConfig.TrustedBuilder builder = parseBuilder(builderTable, revoked);
      if (!revoked && !seenNamesAndKeys.add(builder.name())) {
        throw builderTable.error(
            "name",
            "two trusted builders are named '" + builder.name() + "'",
            Hint.of("rename one, or merge them into one entry whose `key` is a list"));
      }
      for (VerifyingKey key : builder.keys()) {
        if (!seenNamesAndKeys.add(key.toString())) {
          throw builderTable.error(
              "key",
              "the same key is listed twice among the trusted builders",
              Hint.of("remove the duplicate key from the builder '" + builder.name() + "'"));
        }
      }
      if (!revoked) {
        builders.add(builder);
      }
    }
    // The quorum is how many builders must agree on a wheel. This machine counts as one more
    // builder, because it can rebuild the wheel itself.
    int maxQuorum = builders.size() + 1;
    Hint quorumHint = Hint.of("set it to the number of builders that must agree on a wheel");
    long quorum =
        table
            .optionalNumber("quorum")
            .orElseThrow(
                () -> table.error("quorum", "the `trust` table has no `quorum`", quorumHint));
    if (quorum < 1 || quorum > maxQuorum) {
      throw table.error("quorum", "`quorum` must be a number from 1 to " + maxQuorum, quorumHint);
    }
    return new TrustedBuildersConfig((int) quorum, builders);
  }

  private TrustedBuildersConfig.TrustedBuilder parseBuilder(
      TomlTableReader table, boolean revoked) {
    table.rejectUnknownKeys("name key evidence format from until projects revoked");
    List<VerifyingKey> keys = new ArrayList<>();
    for (String line : table.stringOrStrings("key")) {
      try {
        keys.add(VerifyingKey.parse(line));
      } catch (IllegalArgumentException e) {
        throw table.error("key", "'key': " + e.getMessage(), BUILDER_KEY_HINT);
      }
    }
    if (keys.isEmpty()) {
      throw table.error("key", "the trusted builder has no `key`", BUILDER_KEY_HINT);
    }
    return new TrustedBuildersConfig.TrustedBuilder(
        table.parseRequired("name", ConfigReader::validateBuilderName),
        keys,
        revoked ? "" : parseEvidenceLocation(table),
        table
            .parseOptional("format", text -> parseChoice(text, List.of("asaman", "oss-rebuild")))
            .filter("oss-rebuild"::equals)
            .isPresent(),
        table.optionalInstant("from"),
        table.optionalInstant("until"),
        Set.copyOf(table.parseEach("projects", ProjectName::of)));
  }

  private String parseEvidenceLocation(TomlTableReader table) {
    String text = table.string("evidence");
    return text.contains("://") ? table.httpUrl("evidence").toString() : resolveUrlOrPath(text);
  }

  private static String validateBuilderName(String text) {
    if (!text.matches("[\\w. -]{1,60}")) {
      throw new IllegalArgumentException(
          "expected 1 to 60 letters, digits, dots, spaces or dashes, not '" + text + "'");
    }
    if (text.equalsIgnoreCase(TrustedBuildersConfig.LOCAL_BUILDER_NAME)) {
      throw new IllegalArgumentException("'" + text + "' is reserved for local rebuilds");
    }
    return text;
  }

  /// Returns the choice whose `toString()` equals `text`, or throws if there is none.
  static <T> T parseChoice(String text, List<T> choices) {
    List<String> names = choices.stream().map(Object::toString).toList();
    if (!names.contains(text)) {
      throw new IllegalArgumentException(
          "invalid value '" + text + "', expected one of: " + String.join(", ", names));
    }
    return choices.get(names.indexOf(text));
  }

  private RemoteExecutionConfig parseRemote(TomlTableReader table) {
    table.rejectUnknownKeys("address cache headers properties ca cert key jobs");
    if (table.has("address") == table.has("cache")) {
      throw table.error(
          "address",
          "the `remote` table must set exactly one of `address` and `cache`",
          Hint.of("set `address` to build on a server, or `cache` to only share build results"));
    }
    return new RemoteExecutionConfig(
        table.file() + ":" + table.line(),
        table.optionalString("address"),
        table.optionalString("cache"),
        new TreeMap<>(table.tableOrEmpty("headers").toStringMap()),
        new TreeMap<>(table.tableOrEmpty("properties").toStringMap()),
        table.parseOptional("ca", this::resolvePath),
        table.parseOptional("cert", this::resolvePath),
        table.parseOptional("key", this::resolvePath),
        table.optionalNumber("jobs"));
  }

  /// Parses one `[packages.NAME]` table.
  ///
  /// @param allowedKeys the keys that the table may contain, separated by spaces
  ProjectConfig.PackageEntry parsePackageEntry(
      TomlTableReader packages, String key, String allowedKeys) {
    Requirement requirement =
        ExceptionTranslator.parse(
            () -> Requirement.parse(key),
            reason -> packages.error(key, reason, PACKAGE_TABLE_HINT));
    if (!requirement.extras().isEmpty()
        || requirement.marker().isPresent()
        || requirement.url().isPresent()) {
      throw packages.error(
          key, "'" + key + "' cannot have extras, a marker or a URL here", PACKAGE_TABLE_HINT);
    }
    TomlTableReader table = packages.table(key);
    table.rejectUnknownKeys(allowedKeys);
    PackageSettingsParser parser = new PackageSettingsParser(table, this);
    return new ProjectConfig.PackageEntry(
        requirement.name(), requirement.specifier(), parser.parse(), parser.parseRuntimeMatches());
  }

  /// Throws IllegalArgumentException if an environment variable for a build is malformed or
  /// reserved by asaman.
  static void validateVariable(String name, String value) {
    if (!VARIABLE_NAME_PATTERN.matcher(name).matches()) {
      throw new IllegalArgumentException("'" + name + "' is not a valid environment variable name");
    }
    if (RESERVED_VARIABLES.contains(name)) {
      throw new IllegalArgumentException(
          "cannot set " + name + ", which asaman keeps the same in every build");
    }
    if (value.indexOf('\0') >= 0) {
      throw new IllegalArgumentException("the value of " + name + " contains a NUL character");
    }
  }

  static Optional<Duration> parseTimeout(TomlTableReader table) {
    OptionalLong seconds = table.optionalNumber("timeout");
    if (seconds.isEmpty()) {
      return Optional.empty();
    }
    if (seconds.getAsLong() < 1 || seconds.getAsLong() > MAX_TIMEOUT_SECONDS) {
      throw table.error(
          "timeout", "`timeout` must be between 1 and " + MAX_TIMEOUT_SECONDS + " seconds");
    }
    return Optional.of(Duration.ofSeconds(seconds.getAsLong()));
  }

  Path resolvePath(String text) {
    return folder.resolve(text).toAbsolutePath().normalize();
  }

  /// Returns true for a relative path that cannot escape its base folder: it has no empty, `.` or
  /// `..` segment, no backslash and no control character.
  public static boolean isSafeRelativePath(String text) {
    return ArchiveMemberPaths.hasOnlyPlainSegments(text)
        && text.chars().noneMatch(c -> c < 0x20 || c == '\\');
  }
}
