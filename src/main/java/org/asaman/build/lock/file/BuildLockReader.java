package org.asaman.build.lock.file;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.build.source.crates.OtherCrate;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.GitMergeConflictParser;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.NetworkShares;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.MesonWrapArchive;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.python.LinuxPlatformTag;

/// Parses and validates a build lock file. Anyone may have edited the file, so every inconsistency
/// is rejected.
///
/// @param folder the base folder for relative paths in the file
/// @param isProjectLock true if the file is a local project's `pyproject.build.toml`
/// @param isMergeSide true when parsing one side of a git merge conflict. Missing or duplicate
///   build tool entries are then tolerated
public record BuildLockReader(Path folder, boolean isProjectLock, boolean isMergeSide) {
  static final Hint RECREATE_HINT =
      SyncedProjectHints.syncOrLock("restore the file from git, or run", "--upgrade");

  private static final String BUILT_WITH = "built-with";

  /// Parses the text of a `pyproject.build.toml`.
  public static MultiTargetBuildLock readProject(String text) {
    return new BuildLockReader(
            Path.of("").toAbsolutePath(), /* isProjectLock= */ true, /* isMergeSide= */ false)
        .read(BuildLockPaths.PROJECT_LOCK_NAME, text);
  }

  /// Parses a build lock file that was generated from a requirements file.
  ///
  /// @param displayName the lock file's name in error messages
  public static MultiTargetBuildLock read(String displayName, String text, Path folder) {
    return new BuildLockReader(folder, /* isProjectLock= */ false, /* isMergeSide= */ false)
        .read(displayName, text);
  }

  MultiTargetBuildLock read(String displayName, String text) {
    if (GitMergeConflictParser.hasMarkers(text)) {
      throw AsamanException.badFile(
          displayName,
          "the build lock has a merge conflict",
          isProjectLock
              ? Hint.command("to resolve it, run", "asaman", "lock", ".")
              : SyncedProjectHints.syncOrLock("to resolve it, run"));
    }
    TomlTableReader root = TomlTableReader.parse(displayName, text, RECREATE_HINT);
    String format = root.string("lock-version");
    if (format.equals(BuildLockV1Converter.FORMAT)) {
      return BuildLockV1Converter.read(root, this);
    }
    if (!format.equals(BuildLockWriter.FORMAT)) {
      throw root.error(
          "lock-version",
          "unsupported `lock-version` " + format + ", expected " + BuildLockWriter.FORMAT,
          Hint.of("use the version of asaman that wrote this file"),
          SyncedProjectHints.syncOrLock("or recreate the file with", "--upgrade"));
    }
    HermeticBuildRules rules =
        root.parseValue(
            "build-rules",
            Long.toString(root.optionalNumber("build-rules").orElse(0)),
            HermeticBuildRules::parse);
    BuildLockTomlSchema.rejectUnknownKeys(root, BuildLockTomlSchema.TOP);
    boolean fromSource = readFromSource(root);
    List<TomlTableReader> tables = root.tables("targets");
    if (tables.isEmpty()
        || tables.size() > MultiTargetBuildLock.MAX_PYTHONS * LinuxTargetPlatform.values().length) {
      throw root.error(
          "targets",
          "`targets` must list 1 to "
              + MultiTargetBuildLock.MAX_PYTHONS
              + " Python versions for each platform",
          RECREATE_HINT);
    }
    if (!rules.supportsMultiTargetLock() && (tables.size() > 1 || root.has("build-pythons"))) {
      throw root.error(
          "build-rules",
          "`build-rules` (the version of the build defaults) is too low for several Pythons",
          RECREATE_HINT);
    }
    List<BuildLock> buildPythons = readBuildPythons(root, fromSource, rules);
    List<BuildLock> builders = new ArrayList<>(buildPythons);
    Map<PythonBuildTarget, BuildLock> targets = new LinkedHashMap<>();
    List<OwnProjectPins> projects = new ArrayList<>();
    for (TomlTableReader table : tables) {
      BuildLockTomlSchema.rejectUnknownKeys(table, targetSchema());
      BuildLock target = readTarget(table, fromSource, rules, builders);
      if (targets.put(target.target(), target) != null) {
        throw table.error(
            "interpreter", "Python " + target.target() + " is listed twice", RECREATE_HINT);
      }
      builders.add(target);
      projects.addAll(readOwnProjects(table, target.interpreter()));
    }
    MultiTargetBuildLock lock = new MultiTargetBuildLock(List.copyOf(targets.values()), projects);
    if (!isMergeSide) {
      requireAllUsed(root, buildPythons, lock);
    }
    return lock;
  }

  private Collection<OwnProjectPins> readOwnProjects(
      TomlTableReader target, LockedInterpreter python) {
    Map<String, OwnProjectPins> projects = new LinkedHashMap<>();
    for (TomlTableReader table : target.tables("projects")) {
      BuildLockTomlSchema.rejectUnknownKeys(table, BuildLockTomlSchema.OWN_PROJECT);
      SortedMap<Release, LockedBuildRequirement> tools = new TreeMap<>();
      LockedPackage entry =
          readPackage(
              table, /* isProject= */ true, Optional.empty(), readPackageTools(table, tools));
      OwnProjectPins pins =
          new OwnProjectPins(table.string("path"), BuildLock.ofProject(python, entry, tools));
      if (projects.put(pins.path(), pins) != null && !isMergeSide) {
        throw table.error("path", "the project is listed twice", RECREATE_HINT);
      }
    }
    return projects.values();
  }

  BuildLockTomlSchema targetSchema() {
    return isProjectLock ? BuildLockTomlSchema.PROJECT_TARGET : BuildLockTomlSchema.TARGET;
  }

  static boolean readFromSource(TomlTableReader root) {
    return switch (root.string("build-deps")) {
      case "source" -> true;
      case "binary" -> false;
      default ->
          throw root.error(
              "build-deps",
              "invalid `build-deps` '%s', expected 'source' or 'binary'"
                  .formatted(DisplayTextSanitizer.truncate(root.string("build-deps"), 40)),
              RECREATE_HINT);
    };
  }

  private List<BuildLock> readBuildPythons(
      TomlTableReader root, boolean fromSource, HermeticBuildRules rules) {
    List<TomlTableReader> tables = root.tables("build-pythons");
    if (tables.size() > MultiTargetBuildLock.MAX_PYTHONS) {
      throw root.error(
          "build-pythons",
          "`build-pythons` must list at most "
              + MultiTargetBuildLock.MAX_PYTHONS
              + " Python versions",
          RECREATE_HINT);
    }
    List<BuildLock> locks = new ArrayList<>();
    for (TomlTableReader table : tables) {
      BuildLockTomlSchema.rejectUnknownKeys(table, BuildLockTomlSchema.BUILD_PYTHON);
      locks.add(readTarget(table, fromSource, rules, List.of()));
    }
    return locks;
  }

  /// Throws if `build-pythons` has an entry that no target refers to. Nothing would check that
  /// entry.
  private static void requireAllUsed(
      TomlTableReader root, List<BuildLock> buildPythons, MultiTargetBuildLock lock) {
    for (BuildLock builder : buildPythons) {
      List<LockedPackage> entries = builder.requestedPackages();
      Predicate<Release> isUsed =
          release ->
              lock.locks().stream()
                  .anyMatch(target -> builder.equals(target.builders().get(release)));
      if (entries.isEmpty()
          || Collections.frequency(buildPythons, builder) > 1
          || !entries.stream().map(LockedPackage::release).allMatch(isUsed)) {
        throw root.error(
            "build-pythons",
            "`build-pythons` has an entry for Python " + builder.python() + " that no target uses",
            RECREATE_HINT);
      }
    }
  }

  /// Reads the build lock's entries for one Python version and platform.
  ///
  /// @param builders the locks that may build a package for this one
  private BuildLock readTarget(
      TomlTableReader table,
      boolean fromSource,
      HermeticBuildRules rules,
      List<BuildLock> builders) {
    SortedMap<Release, LockedBuildRequirement> tools = new TreeMap<>();
    BuildLock target =
        readOwnEntries(table, fromSource, rules, tools, entry -> readPackageTools(entry, tools));
    if (rules.supportsMultiTargetLock()) {
      PythonBuildTarget python = target.hermeticToolchain().orElseThrow().spec().target();
      if (!target.interpreter().isCompatibleWith(LockedInterpreter.hermetic(python))) {
        throw table.error(
            "interpreter", "`interpreter` does not match the Python in `toolchain`", RECREATE_HINT);
      }
    }
    return withSharedPackages(table, target, builders);
  }

  /// Resolves each `built-with` of a target to the first of `candidates` that builds the package
  /// with this Python.
  private BuildLock withSharedPackages(
      TomlTableReader targetTable, BuildLock target, List<BuildLock> candidates) {
    SortedMap<Release, BuildLock> builders = new TreeMap<>();
    for (TomlTableReader table : targetTable.tables("packages")) {
      if (!table.has(BUILT_WITH)) {
        continue;
      }
      BuildLockTomlSchema.rejectUnknownKeys(table, BuildLockTomlSchema.SHARED_PACKAGE);
      Release release = readRelease(table);
      String python = table.string(BUILT_WITH);
      Optional<BuildLock> builder =
          candidates.stream().filter(candidate -> candidate.builds(release, python)).findFirst();
      boolean isDuplicate = target.packages().containsKey(release) || builders.containsKey(release);
      if (builder.isPresent() && !isDuplicate) {
        builders.put(release, builder.get());
      } else if (!isMergeSide) {
        throw table.error(
            BUILT_WITH,
            isDuplicate
                ? release + " is listed twice"
                : "the Python in `built-with` has no entry for " + release,
            RECREATE_HINT);
      }
    }
    return target.withBuilders(builders);
  }

  /// Reads a target, except for the packages that another Python builds.
  ///
  /// @param requirements has the files of each build tool, once `toolReader` has named the tool
  /// @param toolReader returns the build tools of a package's entry
  BuildLock readOwnEntries(
      TomlTableReader targetTable,
      boolean fromSource,
      HermeticBuildRules rules,
      SortedMap<Release, LockedBuildRequirement> requirements,
      Function<TomlTableReader, List<Release>> toolReader) {
    TomlTableReader interpreter = targetTable.table("interpreter");
    BuildLockTomlSchema.rejectUnknownKeys(interpreter, BuildLockTomlSchema.INTERPRETER);
    Optional<PinnedToolchain> toolchain =
        (!rules.supportsMultiTargetLock()
                ? targetTable.optionalTable("toolchain")
                : Optional.of(targetTable.table("toolchain")))
            .map(table -> readToolchain(table, rules));
    SortedMap<Release, LockedPackage> packages = new TreeMap<>();
    for (TomlTableReader table :
        isProjectLock ? List.of(targetTable.table("project")) : targetTable.tables("packages")) {
      if (!isProjectLock && rules.supportsMultiTargetLock() && table.has(BUILT_WITH)) {
        continue;
      }
      BuildLockTomlSchema.rejectUnknownKeys(table, BuildLockTomlSchema.PACKAGE);
      LockedPackage entry = readPackage(table, isProjectLock, toolchain, toolReader.apply(table));
      if (packages.putIfAbsent(entry.release(), entry) != null) {
        throw table.error("name", entry.release() + " is listed twice", RECREATE_HINT);
      }
    }
    BuildLock lock =
        new BuildLock(
            new LockedInterpreter(
                interpreter.string("implementation"),
                interpreter.string("version"),
                interpreter.string("platform"),
                interpreter.isTrue("free-threaded")),
            fromSource,
            packages,
            requirements,
            toolchain,
            targetTable.tables("only-binary").stream().map(this::readWheel).toList(),
            targetTable.parseOptional("plat", LinuxPlatformTag::parse),
            new TreeMap<>());
    if (fromSource && !isMergeSide) {
      requireBuildableFromSource(targetTable, lock);
    }
    return lock;
  }

  /// Checks that the locked build tools can be built from source, as `--build-deps=source`
  /// requires. Throws if a tool's `[[packages]]` entry is missing, or if the tools have a
  /// dependency cycle.
  private static void requireBuildableFromSource(TomlTableReader targetTable, BuildLock lock) {
    for (Release release : lock.requirements().keySet()) {
      if (!lock.requirement(release).isBinaryAllowed() && !lock.packages().containsKey(release)) {
        throw targetTable.error(
            "packages",
            "the build dependency " + release + " has no `packages` entry",
            RECREATE_HINT);
      }
    }
    List<Release> cycle = new BuildDependencyGraph(lock).findCycle();
    if (!cycle.isEmpty()) {
      throw targetTable.error(
          "packages",
          "the build dependencies form a cycle: "
              + cycle.stream().map(Release::displayName).collect(Collectors.joining(", ")),
          RECREATE_HINT);
    }
  }

  private static PinnedToolchain readToolchain(TomlTableReader table, HermeticBuildRules rules) {
    BuildLockTomlSchema.rejectUnknownKeys(table, BuildLockTomlSchema.TOOLCHAIN);
    List<CondaPackage> packages = table.parseEach("packages", CondaPackage::parse);
    if (!rules.supportsMultiTargetLock()
        && table.parseRequired("spec", ToolchainSpec::parse).platform()
            != LinuxTargetPlatform.BUILD_HOST) {
      throw table.error(
          "spec", "these `build-rules` do not allow a platform in `spec`", RECREATE_HINT);
    }
    return table.parseRequired(
        "spec", text -> new PinnedToolchain(ToolchainSpec.parse(text).with(rules), packages));
  }

  private static Release readRelease(TomlTableReader table) {
    return new Release(
        table.parseRequired("name", ProjectName::of),
        table.parseRequired("version", Version::parse));
  }

  /// Reads the build requirements of one package, and returns their names and versions.
  ///
  /// @param allRequirements collects the build requirements of all packages; this method adds to it
  private List<Release> readPackageTools(
      TomlTableReader entry, Map<Release, LockedBuildRequirement> allRequirements) {
    List<Release> tools = new ArrayList<>();
    for (TomlTableReader table : entry.tables("build-requirements")) {
      LockedBuildRequirement tool = readRequirement(table);
      LockedBuildRequirement existingTool = allRequirements.getOrDefault(tool.release(), tool);
      if (existingTool.isSourceOnly() != tool.isSourceOnly()
          || !existingTool.prebuiltWheelReason().equals(tool.prebuiltWheelReason())
          || (tool.isSourceOnly() && !existingTool.equals(tool))) {
        throw table.error(
            "name", "two packages lock different files for " + tool.release(), RECREATE_HINT);
      }
      allRequirements.put(tool.release(), existingTool.merge(tool));
      tools.add(tool.release());
    }
    return tools;
  }

  private LockedPackage readPackage(
      TomlTableReader table,
      boolean isProject,
      Optional<PinnedToolchain> toolchain,
      List<Release> tools) {
    Release release = isProject ? SourcePackage.PLACEHOLDER_RELEASE : readRelease(table);
    Set<ProjectName> names = new TreeSet<>();
    for (Release tool : tools) {
      if (!names.add(tool.name())) {
        throw table.error(
            "build-requirements",
            "%s lists the build dependency %s twice"
                .formatted(isProject ? "the project" : release.displayName(), tool.name()),
            RECREATE_HINT);
      }
    }
    Optional<DistributionFile> sdist =
        isProject ? Optional.empty() : Optional.of(readSdist(table.table("sdist")));
    if (sdist.filter(file -> file.digest().isEmpty()).isPresent()) {
      throw table.error(
          "sdist", "the sdist of " + release + " is missing its `size` or `sha256`", RECREATE_HINT);
    }
    List<Requirement> _ = table.parseEach("requires", Requirement::parse);
    List<Requirement> _ = table.parseEach("dynamic-requires", Requirement::parse);
    return new LockedPackage(
        release,
        sdist,
        isProject || table.isTrue("requested"),
        readCutoff(table),
        new TreeSet<>(table.parseEach("undated", ProjectName::of)),
        table.string("build-backend"),
        table.strings("backend-path"),
        table.strings("requires"),
        table.strings("dynamic-requires"),
        tools,
        table.strings("settings"),
        readCrates(table),
        readPins(table, toolchain),
        new InstallerBuildSettings(
            table.parseEach("installer-settings", InstallerBuildSettings.Setting::parse)));
  }

  private static PackagePins readPins(TomlTableReader table, Optional<PinnedToolchain> toolchain) {
    PackagePins pins =
        new PackagePins(
            table.parseEach("toolchain", CondaPackage::parse),
            table.parseEach("switches", PackagePins::requireValidSwitch),
            table.parseEach("wraps", MesonWrapArchive::parse));
    if (!pins.wraps().isEmpty()
        && toolchain.filter(shared -> shared.spec().rules().pinsMesonWraps()).isEmpty()) {
      throw table.error(
          "wraps",
          "this revision of the build rules does not allow `wraps` (Meson subprojects)",
          RECREATE_HINT);
    }
    if (pins.equals(PackagePins.NONE)) {
      return pins;
    }
    String key = pins.packages().isEmpty() ? "switches" : "toolchain";
    if (toolchain.filter(shared -> shared.spec().isHermetic()).isEmpty()) {
      throw table.error(key, "`" + key + "` requires a Python in `[toolchain]`", RECREATE_HINT);
    }
    PinnedToolchain _ =
        ExceptionTranslator.parse(
            () -> toolchain.orElseThrow().with(pins),
            reason -> table.error(key, reason, RECREATE_HINT));
    return pins;
  }

  private static LockedCrates readCrates(TomlTableReader table) {
    SortedMap<String, String> cargoLocks = new TreeMap<>();
    for (TomlTableReader lock : table.tables("cargo-locks")) {
      BuildLockTomlSchema.rejectUnknownKeys(lock, BuildLockTomlSchema.CARGO_LOCK);
      cargoLocks.put(lock.string("path"), lock.string("text"));
    }
    return new LockedCrates(
        table.parseEach("crates", RegistryCrate::parse),
        table.parseEach("other-crates", OtherCrate::parse),
        cargoLocks);
  }

  private static Optional<ExcludeNewerCutoff> readCutoff(TomlTableReader table) {
    return table
        .optionalInstant("as-of")
        .map(instant ->
            new ExcludeNewerCutoff(
                instant, table.parseRequired("as-of-reason", ExcludeNewerCutoff.Reason::parse)));
  }

  LockedBuildRequirement readRequirement(TomlTableReader table) {
    BuildLockTomlSchema.rejectUnknownKeys(table, BuildLockTomlSchema.BUILD_REQUIREMENT);
    List<DistributionFile> files =
        Stream.concat(
                table.optionalTable("sdist").stream().map(this::readSdist),
                table.tables("wheels").stream().map(this::readWheel))
            .toList();
    if (files.isEmpty() && !table.isTrue("from-project")) {
      throw table.error("wheels", readRelease(table) + " lists no wheel or sdist", RECREATE_HINT);
    }
    return new LockedBuildRequirement(
        readRelease(table),
        files,
        table.parseOptional("binary", BuildLockReader::parsePrebuiltWheelReason));
  }

  private static BuildToolWheel.Origin parsePrebuiltWheelReason(String text) {
    return switch (text) {
      case "seed" -> BuildToolWheel.Origin.SEED;
      case "allowed" -> BuildToolWheel.Origin.ALLOWED;
      default -> throw new IllegalArgumentException("expected 'seed' or 'allowed'");
    };
  }

  private DistributionFile readWheel(TomlTableReader table) {
    return readFileEntry(table, "a wheel", name -> name.endsWith(".whl"));
  }

  private static String describeFile(TomlTableReader table) {
    return table
        .optionalString("name")
        .map(name -> DisplayTextSanitizer.truncate(name, 100))
        .orElse("a locked file");
  }

  private DistributionFile readSdist(TomlTableReader table) {
    return readFileEntry(table, "an sdist", ArchiveFileExtensions::isSdist);
  }

  private DistributionFile readFileEntry(
      TomlTableReader table, String kind, Predicate<String> isValidName) {
    BuildLockTomlSchema.rejectUnknownKeys(table, BuildLockTomlSchema.FILE);
    List<Hash> hashes = table.hashes();
    if (hashes.isEmpty()) {
      throw table.error("hashes", describeFile(table) + " is missing its hash", RECREATE_HINT);
    }
    OptionalLong size = table.optionalNumber("size");
    if (size.isPresent() && size.getAsLong() < 0) {
      throw table.error("size", describeFile(table) + " has a negative `size`", RECREATE_HINT);
    }
    String name = table.string("name");
    if (!DistributionFile.isValidFileName(name) || !isValidName.test(name)) {
      throw table.error(
          "name", "'" + name + "' is not a valid file name for " + kind, RECREATE_HINT);
    }
    URI url = table.has("url") ? readUrl(table) : table.parseRequired("path", this::resolvePath);
    return new DistributionFile(name, url, hashes, table.optionalInstant("upload-time"), size);
  }

  private URI resolvePath(String path) {
    return folder.resolve(NetworkShares.requireAllowed(path, folder)).normalize().toUri();
  }

  /// Reads a file's URL, in which a variable can stand for any part, even for the scheme and host.
  private static URI readUrl(TomlTableReader table) {
    return table.string("url").matches("(?i)(https?://.*)?\\$\\{\\w+}.*")
        ? table.parseRequired("url", UrlVariables::parse)
        : table.httpUrl("url");
  }
}
