package org.asaman.host.packagemanager;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.InstallerBuildSettings.Constraint;
import org.asaman.formats.config.InstallerBuildSettings.Kind;
import org.asaman.formats.config.InstallerBuildSettings.Setting;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.UvInstallBlock;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.InlineScriptMetadata;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.PipOptionLine;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementsFileOptions;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.index.settings.PipConfigReader;
import org.asaman.host.packagemanager.PackageManagerBuildConfig.NonIndexSource;
import org.asaman.host.packagemanager.PackageManagerBuildConfig.UserSetting;
import org.asaman.host.packagemanager.PackageManagerSettingsAdapter.BuildSettingsKind;

/// Reads the build settings of uv and pip.
///
/// A build takes its settings from the project, because they are stored in files that others read.
/// Environment variables can only restrict the choice of build tools. Of the user's and the
/// system's configuration files, only `exclude-newer` applies, which protects against fresh
/// uploads.
public final class PipAndUvSettingsReader {
  private static final Pattern URL_REQUIREMENT_PATTERN =
      Pattern.compile("^([A-Za-z0-9](?:[\\w.-]*[A-Za-z0-9])?) *(?:\\[[^\\]]*])? *@");

  private static final String PIP_LOCATION = "pip's configuration";

  private final Path input;
  private final List<RequirementLine> requirements;
  private final PackageManagerConfigReader settingsReader;
  private final UvConfigFiles uvFiles;
  private final RuntimeVersionMatcher runtimeVersions;
  private final UnsupportedSettingDetector ignoredSettings = new UnsupportedSettingDetector();
  private final List<Setting> globalSettings = new ArrayList<>();
  private final List<Setting> projectCutoffs = new ArrayList<>();
  private final SortedMap<ProjectName, List<Setting>> settingsByPackage = new TreeMap<>();
  private final List<UserSetting> userSettings = new ArrayList<>();
  private final SortedMap<ProjectName, NonIndexSource> nonIndexSources = new TreeMap<>();
  private BuildProtections protections = BuildProtections.NONE;

  /// Creates a reader for the pip or uv settings that apply to one input file.
  ///
  /// @param input a file such as `uv.lock`, `requirements.txt` or `pyproject.toml`
  /// @param requirements the requirements to install from that file
  public PipAndUvSettingsReader(
      Path input,
      List<RequirementLine> requirements,
      Map<String, String> environment,
      Map<String, String> markers) {
    this.input = input;
    this.requirements = requirements;
    this.settingsReader = PackageManagerConfigReader.forInputFile(input, environment, markers);
    this.uvFiles = new UvConfigFiles(settingsReader);
    this.runtimeVersions =
        new RuntimeVersionMatcher(input, requirements, settingsReader, uvFiles, ignoredSettings);
  }

  /// Reads the pip and uv settings that affect builds. Call this method only once per instance.
  ///
  /// @param nonIndexPackages the dependencies that come from a URL, a git repository or a local
  ///   path
  public PackageManagerBuildConfig read(
      ProjectConfig config, List<PipOptionLine> options, Set<ProjectName> nonIndexPackages) {
    PackageManagerSettingsAdapter adapter =
        PackageManagerSettings.adapter(PackageManager.of(input));
    Set<BuildSettingsKind> kinds = adapter.buildSettingsKinds();
    PipConfigReader pip = new PipConfigReader(Optional.empty(), settingsReader.environment());
    readConstraints(
        Stream.of(
                settingsReader.environmentVariable("UV_BUILD_CONSTRAINT"),
                pip.variableValue("build-constraint"))
            .flatMap(Optional::stream));
    readUserSettings(
        PIP_LOCATION, user -> user.readConstraints(pip.fileValue("build-constraint").stream()));
    if (kinds.contains(BuildSettingsKind.UV)) {
      readUv(kinds.contains(BuildSettingsKind.UV_PIP) && !input.endsWith("pyproject.toml"));
    }
    if (kinds.contains(BuildSettingsKind.PIP)) {
      readPip(pip, options);
    }
    readRuntimeMatches(config);
    adapter.warnAboutIgnoredSettings(settingsReader, ignoredSettings);
    readSources();
    Optional<ProjectName> projectName =
        FirstPartyProjectDetector.readName(uvFiles.findProjectFolder());
    for (ProjectName name : nonIndexPackages) {
      Optional<Path> folder =
          projectName.filter(name::equals).map(_ -> uvFiles.findProjectFolder());
      nonIndexSources.putIfAbsent(name, new NonIndexSource(input.toString(), folder));
    }
    // A package can come from git on one platform and from an index on another. Remove it from
    // `nonIndexSources` if it comes from an index on the current platform.
    requirements.stream()
        .filter(line -> line.target() instanceof RequirementTarget.Named)
        .flatMap(line -> line.project().stream())
        .filter(nonIndexPackages::contains)
        .forEach(nonIndexSources.keySet()::remove);
    return new PackageManagerBuildConfig(
        globalSettings,
        projectCutoffs,
        settingsByPackage,
        userSettings,
        requirements,
        nonIndexSources,
        config,
        ignoredSettings.all(),
        protections);
  }

  /// Reads the uv and pip settings that apply to builds started in a local project folder.
  public static PackageManagerBuildConfig readForProject(
      Path folder, Map<String, String> environment, Map<String, String> markers) {
    Path file = folder.resolve("pyproject.toml");
    Set<ProjectName> nonIndexPackages =
        PackageManagerConfigReader.readTomlIfExists(file).stream()
            .flatMap(pyproject -> pyproject.tableAt("project").strings("dependencies").stream())
            .flatMap(text -> URL_REQUIREMENT_PATTERN.matcher(text).results())
            .map(match -> ProjectName.of(match.group(1)))
            .collect(Collectors.toSet());
    return new PipAndUvSettingsReader(file, List.of(), environment, markers)
        .read(SettingsFiles.beside(file), List.of(), nonIndexPackages);
  }

  /// Sets aside the settings that `action` reads from the user's own configuration, and warns of
  /// them. A separate reader collects them, whose own warnings are dropped as they can quote
  /// values.
  private void readUserSettings(String location, Consumer<PipAndUvSettingsReader> action) {
    PipAndUvSettingsReader user =
        new PipAndUvSettingsReader(
            input, requirements, settingsReader.environment(), settingsReader.markerEnvironment());
    action.accept(user);
    List<UserSetting> settings = new ArrayList<>();
    user.settingsByPackage.forEach((name, values) ->
        values.forEach(setting -> settings.add(new UserSetting(Optional.of(name), setting))));
    user.globalSettings.forEach(
        setting -> settings.add(new UserSetting(Optional.empty(), setting)));
    settings.forEach(setting -> ignoredSettings.warnOfUserSetting(location, setting));
    userSettings.addAll(settings);
    // A tool that the user takes from a URL must still not come from an index.
    nonIndexSources.putAll(user.nonIndexSources);
  }

  private void readConstraints(Stream<String> pathLists) {
    pathLists
        .flatMap(paths -> Stream.of(paths.strip().split("\\s+")))
        .distinct()
        .forEach(this::readConstraints);
  }

  private void readConstraints(String file) {
    if (file.contains("://")) {
      ignoredSettings.warn(
          Message.of(
              "asaman does not apply build constraints from a URL",
              Hint.of("set `PIP_BUILD_CONSTRAINT` or `UV_BUILD_CONSTRAINT` to a local file")));
      return;
    }
    List<Problem> problems = new ArrayList<>();
    RequirementsFile constraintsFile =
        new RequirementsReader(settingsReader.environment(), Path.of(""))
            .read(Path.of(file), problems);
    AsamanException.throwIfAny(problems);
    for (RequirementLine line :
        Stream.concat(constraintsFile.lines().stream(), constraintsFile.constraints().stream())
            .toList()) {
      if (line.target() instanceof RequirementTarget.Named(Requirement requirement)) {
        addConstraint(new Constraint(requirement, line.hashes()), file);
      } else {
        line.project()
            .ifPresent(
                name -> nonIndexSources.put(name, new NonIndexSource(file, Optional.empty())));
      }
    }
  }

  private void addConstraint(Constraint constraint, String location) {
    if (constraint.requirement().url().isPresent()) {
      nonIndexSources.put(
          constraint.requirement().name(), new NonIndexSource(location, Optional.empty()));
    } else {
      addOrWarn(
          globalSettings, location, Kind.BUILD_CONSTRAINT_DEPENDENCIES, constraint.toString());
    }
  }

  private void readPip(PipConfigReader pip, List<PipOptionLine> options) {
    // Convert pip's value to a full timestamp. A bare date means the start of that day, and a
    // missing time zone is treated as UTC.
    pip.installValue("uploaded-prior-to")
        .map(text ->
            text.replaceFirst("^\\d{4}-..-..$", "$0T00:00:00")
                .replaceFirst("[T ]\\d\\d:[\\d:.]+$", "$0Z"))
        .ifPresent(text -> addOrWarn(globalSettings, PIP_LOCATION, Kind.EXCLUDE_NEWER, text));
    readUserSettings(PIP_LOCATION, user -> user.readPipUserSettings(pip));
    pip.variableValue("no-binary").ifPresent(names -> addNoBinary(names, PIP_LOCATION));
    Predicate<String> isNoBinary = RequirementsFileOptions.noBinary(options);
    RequirementsFileOptions.optionValues(options, PipOption.NO_BINARY).stream()
        .flatMap(names -> Stream.of(names.split(",")))
        .filter(name -> isNoBinary.test(ProjectName.normalize(name)))
        .forEach(name -> addNoBinary(name, input.toString()));
    ignoredSettings.checkPip(pip, options);
  }

  private void readPipUserSettings(PipConfigReader pip) {
    pip.installValue("config-settings").stream()
        .flatMap(text -> Stream.of(text.split("\\s+")))
        .forEach(
            pair -> addOrWarn(globalSettings, PIP_LOCATION, Kind.CONFIG_SETTINGS_PACKAGE, pair));
    pip.fileValue("no-binary").ifPresent(names -> addNoBinary(names, PIP_LOCATION));
  }

  private void addNoBinary(String names, String location) {
    for (String name : names.strip().split("[,\\s]+")) {
      switch (name) {
        case ":all:" ->
            ignoredSettings.warn(
                Message.of(
                        "asaman does not apply `no-binary :all:` to build dependencies",
                        UnsupportedSettingDetector.FROM_SOURCE_HINT)
                    .at(location));
        case ":none:" ->
            globalSettings.removeIf(setting -> setting.kind() == Kind.NO_BINARY_PACKAGE);
        default -> addOrWarn(globalSettings, location, Kind.NO_BINARY_PACKAGE, name);
      }
    }
  }

  /// Reads uv's build settings from environment variables and configuration files.
  ///
  /// @param includePipTables whether to also read the `[pip]` tables, which configure `uv pip`
  private void readUv(boolean includePipTables) {
    settingsReader
        .environmentVariable("UV_EXCLUDE_NEWER")
        .ifPresent(text -> addOrWarn(globalSettings, "UV_EXCLUDE_NEWER", Kind.EXCLUDE_NEWER, text));
    settingsReader
        .environmentVariable("UV_NO_BINARY_PACKAGE")
        .ifPresent(names -> addNoBinary(names, "UV_NO_BINARY_PACKAGE"));
    Optional<TomlTableReader> script = readScriptSettings(input);
    TomlTableReader projectTable = uvFiles.readInheritedSettings();
    // `asaman verify` always enforces the project's `exclude-newer` dates, so read them even if
    // `UV_NO_CONFIG` turns off uv's configuration files.
    uvTables(script, List.of(projectTable), includePipTables)
        .forEach(file -> projectCutoffs.addAll(readCutoffs(file)));
    List<TomlTableReader> files = uvTables(script, uvFiles.readAll(projectTable), includePipTables);
    for (TomlTableReader file : files) {
      if (isSameFile(requireTrustedOwner(file), projectTable)
          || script.filter(file::equals).isPresent()) {
        readUvConstraints(file);
        globalSettings.addAll(readCutoffs(file));
        readUvTable(file);
      } else {
        globalSettings.addAll(readCutoffs(file));
        readUserSettings(
            file.file(),
            user -> {
              user.readUvConstraints(file);
              user.readUvTable(file);
            });
      }
    }
    ignoredSettings.checkUv(files, settingsReader);
    protections = BuildProtections.read(files, settingsReader);
    // uv reads build constraints from pyproject.toml even if there is a uv.toml next to it.
    TomlTableReader project =
        requireTrustedOwner(
            script.orElseGet(() ->
                PackageManagerConfigReader.readToolTable(
                    uvFiles.workspaceProjects().getFirst(), "uv")));
    if (files.stream().noneMatch(file -> file.file().equals(project.file()))) {
      readUvConstraints(project);
    }
  }

  private static boolean isSameFile(TomlTableReader first, TomlTableReader second) {
    return Path.of(first.file())
        .toAbsolutePath()
        .normalize()
        .equals(Path.of(second.file()).toAbsolutePath());
  }

  /// Returns uv's configuration tables, from highest to lowest priority.
  private static List<TomlTableReader> uvTables(
      Optional<TomlTableReader> script, List<TomlTableReader> files, boolean includePipTables) {
    List<TomlTableReader> tables = new ArrayList<>(script.stream().toList());
    for (TomlTableReader file : files) {
      file.optionalTable("pip").filter(_ -> includePipTables).ifPresent(tables::add);
      tables.add(file);
    }
    return tables;
  }

  /// Returns the `[tool.uv]` table of the PEP 723 script that `input` locks, if there is one.
  static Optional<TomlTableReader> readScriptSettings(Path input) {
    return InlineScriptMetadata.readForLock(input)
        .map(script -> script.metadata().tableAt("tool.uv"));
  }

  /// Collects the packages that must not come from an index: workspace members, and the git, URL
  /// and path entries of `[tool.uv.sources]`.
  ///
  /// The current project is an exception, because some projects need their own previous release as
  /// a build requirement. It may therefore come from the index, unless `[tool.uv.sources]` lists
  /// it.
  private void readSources() {
    List<Path> projects = uvFiles.workspaceProjects();
    readScriptSettings(input)
        .map(Stream::of)
        .orElseGet(() ->
            projects.stream().map(folder -> PackageManagerConfigReader.readToolTable(folder, "uv")))
        .map(this::requireTrustedOwner)
        .forEach(this::readSources);
    for (Path member : projects) {
      FirstPartyProjectDetector.readName(member)
          .filter(name ->
              !member.equals(uvFiles.findProjectFolder()) || nonIndexSources.containsKey(name))
          .ifPresent(name ->
              nonIndexSources.put(name, new NonIndexSource("the workspace", Optional.of(member))));
    }
  }

  private TomlTableReader requireTrustedOwner(TomlTableReader file) {
    if (!file.keys().isEmpty()) {
      UnixFileOwnership.requireTrusted(Path.of(file.file()), settingsReader.folder());
    }
    return file;
  }

  private List<Setting> readCutoffs(TomlTableReader file) {
    List<Setting> cutoffs = new ArrayList<>();
    if (file.has("exclude-newer")) {
      addOrWarn(
          cutoffs, file.file(), Kind.EXCLUDE_NEWER, file.stringBooleanOrTime("exclude-newer"));
    }
    TomlTableReader cutoffsByTool = file.tableOrEmpty("exclude-newer-package");
    for (String name : cutoffsByTool.keys()) {
      String value = name + "=" + cutoffsByTool.stringBooleanOrTime(name);
      addOrWarn(cutoffs, file.file(), Kind.EXCLUDE_NEWER_PACKAGE, value);
    }
    return cutoffs;
  }

  private void readUvTable(TomlTableReader file) {
    String location = file.file();
    for (String pair : toKeyValuePairs(file.tableOrEmpty("config-settings"))) {
      addOrWarn(globalSettings, location, Kind.CONFIG_SETTINGS_PACKAGE, pair);
    }
    readPerPackageSettings(
        file, Kind.CONFIG_SETTINGS_PACKAGE, (table, name) -> toKeyValuePairs(table.table(name)));
    readPerPackageSettings(
        file,
        Kind.EXTRA_BUILD_DEPENDENCIES,
        (table, name) ->
            table
                .mapStringsAndTables(name, text -> text, entry -> resolveMatchRuntime(entry, name))
                .stream()
                .filter(text -> !text.equals(UvInstallBlock.REQUIREMENT))
                .toList());
    if (!file.isBoolean("no-binary")) {
      Stream.of(file.strings("no-binary"), new UvInstallBlock(file).ownNoBinaryPackages())
          .flatMap(List::stream)
          .forEach(name -> addNoBinary(name, location));
    } else if (file.isTrue("no-binary")) {
      addNoBinary(":all:", location);
    }

    readPerPackageSettings(
        file, Kind.EXTRA_BUILD_VARIABLES, (table, name) -> toKeyValuePairs(table.table(name)));
  }

  private void readUvConstraints(TomlTableReader file) {
    String key = Kind.BUILD_CONSTRAINT_DEPENDENCIES.toString();
    file.mapStringsAndTables(
            key,
            text -> new Constraint(file.parseValue(key, text, Requirement::parse), List.of()),
            entry ->
                new Constraint(
                    entry.parseRequired("requirement", Requirement::parse),
                    entry.parseEach("hashes", Hash::parse)))
        .forEach(constraint -> addConstraint(constraint, file.file()));
  }

  private static List<String> toKeyValuePairs(TomlTableReader table) {
    return table.keys().stream()
        .flatMap(key -> table.stringOrStrings(key).stream().map(value -> key + "=" + value))
        .toList();
  }

  private void readPerPackageSettings(
      TomlTableReader file,
      Kind kind,
      BiFunction<TomlTableReader, String, List<String>> valueReader) {
    TomlTableReader table = file.tableOrEmpty(kind.toString());
    for (String name : table.keys()) {
      List<Setting> packageSettings =
          settingsByPackage.computeIfAbsent(
              table.parseValue(name, name, ProjectName::of), _ -> new ArrayList<>());
      valueReader
          .apply(table, name)
          .forEach(value -> addOrWarn(packageSettings, file.file(), kind, value));
    }
  }

  /// Converts an entry of uv's `extra-build-dependencies` to a requirement string.
  private String resolveMatchRuntime(TomlTableReader entry, String packageName) {
    Requirement requirement = entry.parseRequired("requirement", Requirement::parse);
    if (!entry.isTrue("match-runtime")) {
      return requirement.toString();
    }
    ProjectName name = ProjectName.of(packageName);
    return runtimeVersions.match(requirement, name, entry.file()).orElse(requirement).toString();
  }

  /// Resolves each `match-runtime` in asaman's settings to the version in the application's lock
  /// file. The result is stored with the pip and uv settings, which also depend on that lock file.
  private void readRuntimeMatches(ProjectConfig config) {
    for (ProjectConfig.PackageEntry entry : config.packageEntries()) {
      for (Requirement tool : entry.runtimeMatches()) {
        if (runtimeVersions.appliesToLockedVersion(entry)
            && tool.appliesTo(settingsReader.markerEnvironment(), Set.of())) {
          runtimeVersions
              .match(tool, entry.name(), config.file())
              .ifPresent(match ->
                  settingsByPackage
                      .computeIfAbsent(entry.name(), _ -> new ArrayList<>())
                      .add(new Setting(Kind.MATCH_RUNTIME, match.toString())));
        }
      }
    }
  }

  private void readSources(TomlTableReader project) {
    TomlTableReader sources = project.tableOrEmpty("sources");
    for (String name : sources.keys()) {
      for (TomlTableReader source : PackageManagerConfigReader.dependencyTables(sources, name)) {
        if (!source.has("index") && settingsReader.matchesMarkers(source)) {
          Optional<Path> folder =
              source
                  .parseOptional(
                      "path", path -> Path.of(source.file()).resolveSibling(path).normalize())
                  .filter(FileAccessTracker::isDirectory);
          nonIndexSources.put(
              sources.parseValue(name, name, ProjectName::of),
              new NonIndexSource("[tool.uv.sources]", folder));
        }
      }
    }
  }

  private void addOrWarn(List<Setting> settings, String location, Kind kind, String value) {
    try {
      settings.add(new Setting(kind, value));
    } catch (IllegalArgumentException e) {
      ignoredSettings.warn(
          Message.of(
                  "asaman does not apply an invalid value of `" + kind + "`",
                  Hint.of("correct or remove the value"))
              .at(location)
              .withCause(String.valueOf(e.getMessage())));
    }
  }

  /// Reads the uv and pip settings for a dependency file, such as `uv.lock` or `requirements.txt`.
  /// The file's location determines which settings apply. The requirements in the file are ignored.
  public static PackageManagerBuildConfig readForInput(
      Path dependencyFile, Map<String, String> environment, Map<String, String> markers) {
    return new PipAndUvSettingsReader(dependencyFile, List.of(), environment, markers)
        .read(ProjectConfig.NONE, List.of(), Set.of());
  }
}
