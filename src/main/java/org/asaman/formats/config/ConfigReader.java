package org.asaman.formats.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.InlineScript;
import org.asaman.formats.project.ProjectRoot;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// Reads the settings beside a requirements file: `asaman.toml`, or `[tool.asaman]` of a
/// pyproject.toml.
public record ConfigReader(Path folder) {
  static final String FILE = "asaman.toml";
  static final String PYPROJECT = "pyproject.toml";
  private static final long LIMIT = 4L << 20;
  private static final long LONGEST_TIMEOUT = 31_536_000;

  /// Options of the command line that a project can set for itself. None of them weakens the
  /// sandbox or the checks of servers: the settings may be a stranger's.
  private static final String TEXTS =
      "index-url exclude-newer source-date-epoch build-deps plat toolchain build-tag";

  private static final String PATHS = "output root find-links toolchain-mirror wheels-from";
  private static final String SWITCHES =
      "no-index no-hash locked repair strip raw keep-sources hermetic";

  private static final String KEYS =
      String.join(
          " ",
          "packages seed allow-binary only-binary remote verify trust sync python timeout",
          TEXTS,
          PATHS,
          SWITCHES);

  /// What `[tool.asaman]` of a pyproject.toml may hold for the build backend `asaman.backend`.
  private static final List<String> BACKEND_KEYS = List.of("backend", "backend-path");

  private static final String PYPROJECT_KEYS = KEYS + " " + String.join(" ", BACKEND_KEYS);

  /// What every build has from asaman, and what its paths depend on.
  private static final Set<String> FIXED =
      Set.of("PATH", "HOME", "TMPDIR", "SOURCE_DATE_EPOCH", "PYTHONHASHSEED", "PWD");

  private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");

  /// The settings that stand beside a file, or else those of the project that syncs it.
  ///
  /// @param trust refuses a settings file that a stranger may have put there, before it is parsed
  public static Config beside(Path requirements, Consumer<Path> trust) {
    Path folder = Optional.ofNullable(requirements.getParent()).orElse(Path.of(""));
    Optional<InlineScript> script =
        InlineScript.readForLock(requirements)
            .filter(found -> found.metadata().at("tool").has("asaman"));
    if (script.isPresent()) {
      trust.accept(script.get().file());
      Config inline =
          new ConfigReader(folder).read(script.get().metadata().at("tool.asaman"), KEYS);
      return inline.with(
          inline.options(), syncing(requirements, trust).map(Config::sync).orElse(List.of()));
    }
    return ProjectRoot.settingsFolder(requirements).equals(folder)
        ? in(folder, trust)
        : syncing(requirements, trust).orElseGet(() -> in(folder, trust));
  }

  private static Optional<Config> syncing(Path input, Consumer<Path> trust) {
    try {
      return Optional.of(in(ProjectRoot.settingsFolder(input), trust))
          .filter(root -> root.tableOf(input).isPresent());
    } catch (AsamanException _) {
      // Only asaman sync and its verification need that file, and they report this.
      return Optional.empty();
    }
  }

  /// The settings in a folder; none where there are none.
  public static Config in(Path folder, Consumer<Path> trust) {
    Path own = folder.resolve(FILE);
    Path pyproject = folder.resolve(PYPROJECT);
    Optional<TomlTableReader> tool =
        mayHoldSettings(pyproject, trust)
            ? TomlTableReader.readSettings(pyproject, LIMIT)
                .tableIfAny("tool")
                .flatMap(t -> t.tableIfAny("asaman"))
                .filter(table -> table.keys().isEmpty() || !BACKEND_KEYS.containsAll(table.keys()))
            : Optional.empty();
    if (!Files.exists(FileSnapshot.track(own), LinkOption.NOFOLLOW_LINKS)) {
      return tool.map(table -> new ConfigReader(folder).read(table, PYPROJECT_KEYS))
          .orElseGet(() -> Config.empty(pyproject.toString()));
    }
    if (tool.isPresent()) {
      throw new AsamanException(
          new Problem.BadPlace(
              pyproject.toString(),
              tool.get().line(),
              0,
              "[tool.asaman] and " + own + " are both there",
              "keep one of them"));
    }
    trust.accept(own);
    return new ConfigReader(folder).read(TomlTableReader.readSettings(own, LIMIT), KEYS);
  }

  /// The settings that a file would have with this text.
  public static Config parse(Path file, String text) {
    ConfigReader reader =
        new ConfigReader(Optional.ofNullable(file.getParent()).orElse(Path.of("")));
    TomlTableReader root = TomlTableReader.parse(file.toString(), text, "");
    return file.endsWith(FILE)
        ? reader.read(root, KEYS)
        : reader.read(root.at("tool.asaman"), PYPROJECT_KEYS);
  }

  /// A stranger's file is not parsed, and no matter if it says nothing of asaman.
  private static boolean mayHoldSettings(Path pyproject, Consumer<Path> trust) {
    if (!Files.isRegularFile(FileSnapshot.track(pyproject))) {
      return Files.isSymbolicLink(pyproject);
    }
    byte[] bytes = ExceptionTranslator.read(pyproject, () -> FileSnapshot.read(pyproject, (int) LIMIT + 1));
    // Without its zeros, a file in UTF-16 shows the word too.
    if (bytes.length <= LIMIT
        && !new String(bytes, ISO_8859_1).replace("\0", "").contains("asaman")) {
      return false;
    }
    trust.accept(pyproject);
    return true;
  }

  private Config read(TomlTableReader table, String keys) {
    table.allowOnly(keys, "");
    TomlTableReader packages = table.tableOrEmpty("packages");
    TomlTableReader sync = table.tableOrEmpty("sync");
    return new Config(
        table.file(),
        packages.keys().stream()
            .map(key -> entry(packages, key, PackageSettings.keys(_ -> true)))
            .toList(),
        new TreeSet<>(table.parsedAll("seed", ProjectName::of)),
        new TreeSet<>(table.parsedAll("allow-binary", ProjectName::of)),
        new TreeSet<>(table.parsedAll("only-binary", ProjectName::of)),
        table
            .tableIfAny("verify")
            .map(new VerifyConfigReader(folder)::read)
            .orElse(VerifyConfig.NONE),
        table.tableIfAny("trust").map(this::trust),
        Stream.concat(options(table).stream(), python(table).stream()).toList(),
        table.tableIfAny("remote").map(this::remote),
        sync.keys().stream()
            .map(name -> SyncTable.read(folder, sync, name, this::options))
            .toList());
  }

  private List<String> options(TomlTableReader table) {
    List<String> words = new ArrayList<>();
    Optional<String> _ =
        table.parsedIfAny("build-deps", text -> oneOf(text, List.of("binary", "source")));
    Optional<String> _ = table.parsedIfAny("build-tag", ConfigReader::projectBuildTag);
    Stream.of(TEXTS.split(" "))
        .filter(table::has)
        .forEach(key -> words.add("--" + key + "=" + table.text(key)));
    Stream.of(PATHS.split(" "))
        .filter(table::has)
        .flatMap(key -> table.textOrTexts(key).stream().map(text -> "--" + key + "=" + place(text)))
        .forEach(words::add);
    Stream.of(SWITCHES.split(" ")).filter(table::isTrue).forEach(key -> words.add("--" + key));
    timeout(table).ifPresent(time -> words.add("--timeout=" + time.toSeconds()));
    return words;
  }

  private static String projectBuildTag(String text) {
    if (!text.equals("auto")) {
      throw new IllegalArgumentException(
          "a whole project takes only \"auto\"; put another tag into the table of a package");
    }
    return text;
  }

  private static Optional<String> python(TomlTableReader table) {
    Optional<String> python = table.textIfAny("python");
    if (python.isPresent() && !python.get().matches("[A-Za-z0-9.]+")) {
      throw table.refuse(
          "python", "'" + python.get() + "' is not the name of a program", "write python3.12");
    }
    return python.map("--python="::concat);
  }

  /// A URL as it is; paths begin at the folder of the settings.
  private String place(String text) {
    return text.contains("://") ? text : folder.resolve(text).toString();
  }

  private TrustConfig trust(TomlTableReader table) {
    table.allowOnly("quorum builder", "");
    List<TrustConfig.Builder> builders = new ArrayList<>();
    Set<String> known = new HashSet<>();
    for (TomlTableReader one : table.tables("builder")) {
      boolean revoked = one.isTrue("revoked");
      TrustConfig.Builder builder = builder(one, revoked);
      if (!revoked && !known.add(builder.name())) {
        throw one.refuse(
            "name",
            "there are two builders '" + builder.name() + "'",
            "write the keys of one builder as a list");
      }
      for (VerifyingKey key : builder.keys()) {
        if (!known.add(key.toString())) {
          throw one.refuse("key", "another builder has the same key", "one key counts once");
        }
      }
      if (!revoked) {
        builders.add(builder);
      }
    }
    int most = builders.size() + 1; // a rebuild here counts too
    long quorum =
        table
            .numberIfAny("quorum")
            .orElseThrow(() ->
                table.refuse(
                    "quorum", "'quorum' is missing", "it says how many builders must agree"));
    if (quorum < 1 || quorum > most) {
      throw table.refuse(
          "quorum",
          "'quorum' must be a number from 1 to " + most,
          "it says how many builders must agree");
    }
    return new TrustConfig((int) quorum, builders);
  }

  private TrustConfig.Builder builder(TomlTableReader table, boolean revoked) {
    table.allowOnly("name key evidence format from until projects revoked", "");
    List<VerifyingKey> keys = new ArrayList<>();
    for (String line : table.textOrTexts("key")) {
      try {
        keys.add(VerifyingKey.parse(line));
      } catch (IllegalArgumentException e) {
        throw table.refuse("key", "'key': " + e.getMessage(), "ask the builder for the line");
      }
    }
    if (keys.isEmpty()) {
      throw table.refuse("key", "has no 'key'", "ask the builder for what asaman key show prints");
    }
    return new TrustConfig.Builder(
        table.parsed("name", ConfigReader::builderName),
        keys,
        revoked ? "" : evidence(table),
        table
            .parsedIfAny("format", text -> oneOf(text, List.of("asaman", "oss-rebuild")))
            .filter("oss-rebuild"::equals)
            .isPresent(),
        table.instantIfAny("from"),
        table.instantIfAny("until"),
        Set.copyOf(table.parsedAll("projects", ProjectName::of)));
  }

  private String evidence(TomlTableReader table) {
    String text = table.text("evidence");
    return text.contains("://") ? table.address("evidence").toString() : place(text);
  }

  private static String builderName(String text) {
    if (!text.matches("[\\w. -]{1,60}")) {
      throw new IllegalArgumentException("use letters, digits, dots, spaces and dashes");
    }
    if (text.equalsIgnoreCase(TrustConfig.HERE)) {
      throw new IllegalArgumentException("a rebuild here counts anyway");
    }
    return text;
  }

  /// The choice that is spelled like the text.
  static <T> T oneOf(String text, List<T> choices) {
    List<String> words = choices.stream().map(Object::toString).toList();
    if (!words.contains(text)) {
      throw new IllegalArgumentException("'" + text + "' is none of " + String.join(", ", words));
    }
    return choices.get(words.indexOf(text));
  }

  private RemoteConfig remote(TomlTableReader table) {
    table.allowOnly("address cache headers properties ca cert key jobs", "");
    if (table.has("address") == table.has("cache")) {
      throw table.refuse("address", "a server has either an 'address' or a 'cache'", "");
    }
    return new RemoteConfig(
        table.file() + ":" + table.line(),
        table.textIfAny("address"),
        table.textIfAny("cache"),
        texts(table, "headers"),
        texts(table, "properties"),
        table.parsedIfAny("ca", this::path),
        table.parsedIfAny("cert", this::path),
        table.parsedIfAny("key", this::path),
        table.numberIfAny("jobs"));
  }

  private static SortedMap<String, String> texts(TomlTableReader table, String key) {
    return new TreeMap<>(table.tableOrEmpty(key).pairs());
  }

  /// Reads the table of one package, which may have only these keys.
  Config.Entry entry(TomlTableReader packages, String key, String keys) {
    Requirement which;
    try {
      which = Requirement.parse(key);
    } catch (IllegalArgumentException e) {
      throw packages.refuse(
          key, String.valueOf(e.getMessage()), "write [packages.NAME] or [packages.\"NAME==1.0\"]");
    }
    if (!which.extras().isEmpty() || which.marker().isPresent() || which.url().isPresent()) {
      throw packages.refuse(
          key, "'" + key + "' has more than a name and versions", "write [packages.\"NAME==1.0\"]");
    }
    TomlTableReader table = packages.table(key);
    table.allowOnly(keys, "");
    return new Config.Entry(which.name(), which.specifier(), new PackageTable(table, this).parse());
  }

  /// Throws an IllegalArgumentException for a variable that no setting can give to a build.
  static void checkVariable(String name, String value) {
    if (!VARIABLE.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "'" + name + "' is not the name of an environment variable");
    }
    if (FIXED.contains(name)) {
      throw new IllegalArgumentException(name + " is the same in every build");
    }
    if (value.indexOf('\0') >= 0) {
      throw new IllegalArgumentException("the value of " + name + " holds a NUL");
    }
  }

  static Optional<Duration> timeout(TomlTableReader table) {
    OptionalLong seconds = table.numberIfAny("timeout");
    if (seconds.isEmpty()) {
      return Optional.empty();
    }
    if (seconds.getAsLong() < 1 || seconds.getAsLong() > LONGEST_TIMEOUT) {
      throw table.refuse("timeout", "'timeout' is not between 1 and " + LONGEST_TIMEOUT, "");
    }
    return Optional.of(Duration.ofSeconds(seconds.getAsLong()));
  }

  Path path(String text) {
    return folder.resolve(text).toAbsolutePath().normalize();
  }

  /// A relative path that stays where it starts.
  static boolean isPlainPath(String text) {
    return Stream.of(text.split("/", -1)).noneMatch(Set.of("", ".", "..")::contains)
        && text.chars().noneMatch(c -> c < 0x20 || c == '\\');
  }
}
