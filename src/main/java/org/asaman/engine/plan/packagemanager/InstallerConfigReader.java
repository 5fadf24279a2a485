package org.asaman.engine.plan.packagemanager;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.settings.PipSettings;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.engine.plan.packagemanager.InstallerConfig.Place;
import org.asaman.engine.plan.packagemanager.SettingsAdapter.BuildSettings;
import org.asaman.engine.host.files.FileOwnership;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings.Constraint;
import org.asaman.formats.config.InstallerSettings.Kind;
import org.asaman.formats.config.InstallerSettings.Setting;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.applock.DependencySelection;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.InlineScript;
import org.asaman.formats.project.LocalProjects;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementsOption;
import org.asaman.formats.requirements.OptionLine;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.snapshot.FileSnapshot;
import org.asaman.formats.toml.TomlTableReader;

/// Reads the settings of uv and pip for builds: from variables, then from the project's, the user's
/// and the system's files.
public final class InstallerConfigReader {
  private static final Pattern AT_URL =
      Pattern.compile("^([A-Za-z0-9](?:[\\w.-]*[A-Za-z0-9])?) *(?:\\[[^\\]]*])? *@");

  private final Path input;
  private final List<RequirementLine> lines;
  private final ManagerSettingsReader tools;
  private final UvConfigFiles uv;
  private final UnappliedSettings unapplied = new UnappliedSettings();
  private final List<Setting> shared = new ArrayList<>();
  private final List<Setting> projectDates = new ArrayList<>();
  private final SortedMap<ProjectName, List<Setting>> byPackage = new TreeMap<>();
  private final SortedMap<ProjectName, Place> elsewhere = new TreeMap<>();

  /// @param input a lock, a requirements file, or the `pyproject.toml` of a project to build
  /// @param lines what it installs
  public InstallerConfigReader(
      Path input,
      List<RequirementLine> lines,
      Map<String, String> environment,
      Map<String, String> markers) {
    this.input = input;
    this.lines = lines;
    this.tools = ManagerSettingsReader.beside(input, environment, markers);
    this.uv = new UvConfigFiles(tools);
  }

  /// Reads them all, once.
  ///
  /// @param direct the projects that the input takes from no index
  public InstallerConfig read(Config config, List<OptionLine> options, Set<ProjectName> direct) {
    SettingsAdapter adapter = PackageManagerSettings.adapter(PackageManager.of(input));
    Set<BuildSettings> kinds = adapter.buildSettings();
    PipSettings pip = new PipSettings(Optional.empty(), tools.environment());
    Stream.of(tools.variable("UV_BUILD_CONSTRAINT"), pip.forInstall("build-constraint"))
        .flatMap(Optional::stream)
        .flatMap(names -> Stream.of(names.strip().split("\\s+")))
        .distinct()
        .forEach(this::readConstraints);
    if (kinds.contains(BuildSettings.UV)) {
      readUv(kinds.contains(BuildSettings.UV_PIP) && !input.endsWith("pyproject.toml"));
    }
    if (kinds.contains(BuildSettings.PIP)) {
      readPip(pip, options);
    }
    adapter.findUnapplied(tools, unapplied);
    readSources();
    Optional<ProjectName> own = LocalProjects.readName(uv.nearest());
    direct.forEach(name ->
        elsewhere.putIfAbsent(
            name, new Place(input.toString(), own.filter(name::equals).map(_ -> uv.nearest()))));
    // The same name may be from an index here, and from elsewhere on another platform.
    lines.stream()
        .filter(line -> line.target() instanceof RequirementTarget.Named)
        .flatMap(line -> line.project().stream())
        .filter(direct::contains)
        .forEach(elsewhere.keySet()::remove);
    return new InstallerConfig(
        shared, projectDates, byPackage, lines, elsewhere, config, unapplied.warnings());
  }

  /// The settings for a project's own build, and for the sdists that are built in its folder.
  public static InstallerConfig ofProject(
      Path folder, Map<String, String> environment, Map<String, String> markers) {
    Path file = folder.resolve("pyproject.toml");
    Set<ProjectName> direct =
        ManagerSettingsReader.file(file).stream()
            .flatMap(all -> all.at("project").texts("dependencies").stream())
            .flatMap(text -> AT_URL.matcher(text).results())
            .map(found -> ProjectName.of(found.group(1)))
            .collect(Collectors.toSet());
    return new InstallerConfigReader(file, List.of(), environment, markers)
        .read(FileOwnership.settings(file), List.of(), direct);
  }

  private void readConstraints(String file) {
    if (file.contains("://")) {
      unapplied.add(
          "the environment",
          "build constraints from a URL",
          "name a file in PIP_BUILD_CONSTRAINT or UV_BUILD_CONSTRAINT");
      return;
    }
    List<Problem> problems = new ArrayList<>();
    RequirementsFile read =
        new RequirementsReader(tools.environment(), Path.of("")).read(Path.of(file), problems);
    AsamanException.throwIfAny(problems);
    for (RequirementLine line :
        Stream.concat(read.lines().stream(), read.constraints().stream()).toList()) {
      if (line.target() instanceof RequirementTarget.Named(Requirement named)) {
        constrain(new Constraint(named, line.hashes()), file);
      } else {
        line.project().ifPresent(name -> elsewhere.put(name, new Place(file, Optional.empty())));
      }
    }
  }

  private void constrain(Constraint constraint, String where) {
    if (constraint.requirement().url().isPresent()) {
      elsewhere.put(constraint.requirement().name(), new Place(where, Optional.empty()));
    } else {
      add(shared, where, Kind.BUILD_CONSTRAINT_DEPENDENCIES, constraint.toString());
    }
  }

  private void readPip(PipSettings pip, List<OptionLine> options) {
    String where = "pip's configuration";
    // For pip a date means the start of its day, and a time needs no zone.
    pip.forInstall("uploaded-prior-to")
        .map(text ->
            text.replaceFirst("^\\d{4}-..-..$", "$0T00:00:00")
                .replaceFirst("[T ]\\d\\d:[\\d:.]+$", "$0Z"))
        .ifPresent(text -> add(shared, where, Kind.EXCLUDE_NEWER, text));
    pip.forInstall("config-settings")
        .ifPresent(text ->
            Stream.of(text.split("\\s+"))
                .forEach(pair -> add(shared, where, Kind.CONFIG_SETTINGS_PACKAGE, pair)));
    pip.forInstall("no-binary").ifPresent(names -> noBinary(names, where));
    Predicate<String> fromSource = RequirementsFileOptions.noBinary(options);
    RequirementsFileOptions.values(options, RequirementsOption.NO_BINARY).stream()
        .flatMap(names -> Stream.of(names.split(",")))
        .filter(name -> fromSource.test(ProjectName.normalise(name)))
        .forEach(name -> noBinary(name, input.toString()));
    unapplied.ofPip(pip, options);
  }

  private void noBinary(String names, String where) {
    for (String name : names.strip().split("[,\\s]+")) {
      switch (name) {
        case ":all:" ->
            unapplied.add(where, "no-binary to all build tools", "use --build-deps=source");
        case ":none:" -> shared.removeIf(one -> one.kind() == Kind.NO_BINARY_PACKAGE);
        default -> add(shared, where, Kind.NO_BINARY_PACKAGE, name);
      }
    }
  }

  /// @param pip whether the settings of `uv pip` count too
  private void readUv(boolean pip) {
    tools
        .variable("UV_EXCLUDE_NEWER")
        .ifPresent(text -> add(shared, "UV_EXCLUDE_NEWER", Kind.EXCLUDE_NEWER, text));
    tools
        .variable("UV_NO_BINARY_PACKAGE")
        .ifPresent(names -> noBinary(names, "UV_NO_BINARY_PACKAGE"));
    Optional<TomlTableReader> script = script();
    TomlTableReader own = uv.inherited();
    // The project's dates bind a verification even if `UV_NO_CONFIG` hides them from uv.
    uvTables(script, List.of(own), pip).forEach(file -> projectDates.addAll(readDates(file)));
    List<TomlTableReader> files = uvTables(script, uv.files(own), pip);
    for (TomlTableReader file : files) {
      readUv(trusted(file));
      if (file.file().equals(own.file()) || script.filter(file::equals).isPresent()) {
        readVariables(file);
      } else if (file.has("extra-build-variables")) {
        unapplied.add(
            file.file(),
            "your private extra-build-variables",
            "locks and records would show them, so move them into the project");
      }
    }
    unapplied.ofUv(files, tools);
    // uv takes these from the project also if a uv.toml lies beside it.
    TomlTableReader project =
        trusted(script.orElseGet(() -> ManagerSettingsReader.tool(uv.projects().getFirst(), "uv")));
    if (files.stream().noneMatch(file -> file.file().equals(project.file()))) {
      readUvConstraints(project);
    }
  }

  /// Returns the tables of uv's settings, the one with the highest priority first.
  private static List<TomlTableReader> uvTables(Optional<TomlTableReader> script, List<TomlTableReader> files, boolean pip) {
    List<TomlTableReader> tables = new ArrayList<>(script.stream().toList());
    for (TomlTableReader file : files) {
      file.tableIfAny("pip").filter(_ -> pip).ifPresent(tables::add);
      tables.add(file);
    }
    return tables;
  }

  private Optional<TomlTableReader> script() {
    return InlineScript.readForLock(input).map(found -> found.metadata().at("tool.uv"));
  }

  /// A project may need an earlier release of itself to be built, so its own name counts only if
  /// something names it.
  private void readSources() {
    List<Path> projects = uv.projects();
    script()
        .map(Stream::of)
        .orElseGet(() -> projects.stream().map(folder -> ManagerSettingsReader.tool(folder, "uv")))
        .map(this::trusted)
        .forEach(this::readSources);
    for (Path member : projects) {
      LocalProjects.readName(member)
          .filter(name -> !member.equals(uv.nearest()) || elsewhere.containsKey(name))
          .ifPresent(name -> elsewhere.put(name, new Place("the workspace", Optional.of(member))));
    }
  }

  private TomlTableReader trusted(TomlTableReader file) {
    if (!file.keys().isEmpty()) {
      FileOwnership.require(Path.of(file.file()), tools.folder());
    }
    return file;
  }

  private List<Setting> readDates(TomlTableReader file) {
    List<Setting> dates = new ArrayList<>();
    if (file.has("exclude-newer")) {
      add(dates, file.file(), Kind.EXCLUDE_NEWER, cooldown(file, "exclude-newer"));
    }
    TomlTableReader byTool = file.tableOrEmpty("exclude-newer-package");
    byTool
        .keys()
        .forEach(name ->
            add(
                dates,
                file.file(),
                Kind.EXCLUDE_NEWER_PACKAGE,
                name + "=" + cooldown(byTool, name)));
    return dates;
  }

  private void readUv(TomlTableReader file) {
    String where = file.file();
    readUvConstraints(file);
    shared.addAll(readDates(file));
    readConfigSettings(file);
    eachPackage(
        file,
        Kind.EXTRA_BUILD_DEPENDENCIES,
        (table, name) -> table.textsAndTables(name, text -> text, entry -> matched(entry, name)));
    if (!file.isBoolean("no-binary")) {
      Stream.of("no-binary", "no-binary-package")
          .flatMap(key -> file.texts(key).stream())
          .forEach(name -> noBinary(name, where));
    } else if (file.isTrue("no-binary")) {
      noBinary(":all:", where);
    }
  }

  private void readConfigSettings(TomlTableReader file) {
    pairs(file.tableOrEmpty("config-settings"))
        .forEach(pair -> add(shared, file.file(), Kind.CONFIG_SETTINGS_PACKAGE, pair));
    eachPackage(file, Kind.CONFIG_SETTINGS_PACKAGE, (table, name) -> pairs(table.table(name)));
  }

  private void readVariables(TomlTableReader file) {
    eachPackage(file, Kind.EXTRA_BUILD_VARIABLES, (table, name) -> pairs(table.table(name)));
  }

  private void readUvConstraints(TomlTableReader file) {
    String key = Kind.BUILD_CONSTRAINT_DEPENDENCIES.toString();
    file.textsAndTables(
            key,
            text -> new Constraint(file.parse(key, text, Requirement::parse), List.of()),
            entry ->
                new Constraint(
                    entry.parsed("requirement", Requirement::parse),
                    entry.parsedAll("hashes", Hash::parse)))
        .forEach(one -> constrain(one, file.file()));
  }

  private static String cooldown(TomlTableReader table, String key) {
    return table.isText(key)
        ? table.text(key)
        : table.isBoolean(key)
            ? String.valueOf(table.isTrue(key))
            : table.instantIfAny(key).orElseThrow().toString();
  }

  private static List<String> pairs(TomlTableReader table) {
    return table.keys().stream()
        .flatMap(key -> table.textOrTexts(key).stream().map(value -> key + "=" + value))
        .toList();
  }

  private void eachPackage(TomlTableReader file, Kind kind, BiFunction<TomlTableReader, String, List<String>> values) {
    TomlTableReader table = file.tableOrEmpty(kind.toString());
    for (String name : table.keys()) {
      List<Setting> own =
          byPackage.computeIfAbsent(
              table.parse(name, name, ProjectName::of), _ -> new ArrayList<>());
      values.apply(table, name).forEach(value -> add(own, file.file(), kind, value));
    }
  }

  /// With `match-runtime`, a build gets the version that the project installs.
  private String matched(TomlTableReader entry, String user) {
    Requirement wanted = entry.parsed("requirement", Requirement::parse);
    if (!entry.isTrue("match-runtime")) {
      return wanted.toString();
    }
    boolean folder = input.endsWith("pyproject.toml");
    Path lock = PackageManager.UV.lockIn(uv.projects().getFirst());
    List<RequirementLine> runtime =
        folder && FileSnapshot.isRegularFile(lock)
            ? new DependencyFileReader(tools.environment(), tools::markers, DependencySelection.BUILD_DEFAULTS)
                .read(lock, new ArrayList<>())
                .lines()
            : lines;
    for (RequirementLine line : runtime) {
      if (line.project().equals(Optional.of(wanted.name()))) {
        return (line.target() instanceof RequirementTarget.Named(Requirement pinned)
                ? new Requirement(
                    wanted.name(),
                    wanted.extras(),
                    pinned.specifier(),
                    wanted.marker(),
                    Optional.empty())
                : wanted)
            .toString();
      }
    }
    if (folder
        || lines.stream()
            .anyMatch(line -> line.project().equals(Optional.of(ProjectName.of(user))))) {
      unapplied.add(
          entry.file(),
          "match-runtime for " + user,
          "add " + wanted.name() + " to your dependencies, and lock them");
    }
    return wanted.toString();
  }

  private void readSources(TomlTableReader project) {
    TomlTableReader sources = project.tableOrEmpty("sources");
    for (String name : sources.keys()) {
      for (TomlTableReader source : ManagerSettingsReader.alternatives(sources, name)) {
        if (!source.has("index") && tools.applies(source)) {
          Optional<Path> folder =
              source
                  .parsedIfAny(
                      "path", path -> Path.of(source.file()).resolveSibling(path).normalize())
                  .filter(FileSnapshot::isDirectory);
          elsewhere.put(
              sources.parse(name, name, ProjectName::of), new Place("[tool.uv.sources]", folder));
        }
      }
    }
  }

  private void add(List<Setting> settings, String where, Kind kind, String value) {
    try {
      settings.add(new Setting(kind, value));
    } catch (IllegalArgumentException e) {
      unapplied.add(where, "a value of " + kind, String.valueOf(e.getMessage()));
    }
  }

  /// The settings for a lock or requirements file, without reading that file.
  public static InstallerConfig beside(
      Path input, Map<String, String> environment, Map<String, String> markers) {
    return new InstallerConfigReader(input, List.of(), environment, markers)
        .read(Config.NONE, List.of(), Set.of());
  }
}
