package org.asaman.engine.lock.file;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.source.crates.Crate;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.engine.toolchain.conda.WrapFile;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.MergeConflict;
import org.asaman.formats.requirements.ArchiveExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.toml.TomlTableReader;

/// Reads a build lock, which anybody may have edited: nothing is taken that does not fit together.
///
/// @param partial whether it is one side of a merge, which may lack a build tool or have one twice
public record BuildLockReader(Path folder, boolean ofProject, boolean partial) {
  static final String HINT =
      "create the lock file again with asaman lock --upgrade, or restore it from your history";

  /// Reads the text of a project's lock.
  public static MultiTargetLock readProject(String text) {
    return new BuildLockReader(Path.of("").toAbsolutePath(), /* ofProject= */ true, /* partial= */ false)
        .read(BuildLockFile.OF_PROJECT, text);
  }

  /// Reads the text of a lock that is shown as `file`.
  public static MultiTargetLock read(String file, String text, Path folder) {
    return new BuildLockReader(folder, /* ofProject= */ false, /* partial= */ false).read(file, text);
  }

  MultiTargetLock read(String file, String text) {
    if (MergeConflict.hasMarkers(text)) {
      throw AsamanException.badFile(
          file,
          "has a merge conflict",
          "to resolve it, run " + (ofProject ? "asaman lock ." : "asaman sync or asaman lock"));
    }
    TomlTableReader root = TomlTableReader.parseLock(file, text, HINT);
    String format = root.text("lock-version");
    boolean hasTargets = format.equals(BuildLockWriter.WITH_TARGETS);
    if (!hasTargets && !format.equals(BuildLockWriter.FORMAT)) {
      throw root.refuse(
          "lock-version",
          "the lock has format "
              + format
              + ", and this asaman knows "
              + BuildLockWriter.FORMAT
              + " and "
              + BuildLockWriter.WITH_TARGETS,
          "use the asaman that wrote it, or create it again with asaman lock --upgrade");
    }
    HermeticBuildRules rules =
        hasTargets
            ? root.parse(
                "build-rules",
                Long.toString(root.numberIfAny("build-rules").orElse(0)),
                HermeticBuildRules::parse)
            : HermeticBuildRules.FIRST;
    if (hasTargets && !rules.hasLockTargets()) {
      throw root.refuse("build-rules", "the first build rules have no lock in this format", HINT);
    }
    LockTableSchema ofTarget = ofProject ? LockTableSchema.PROJECT_TARGET : LockTableSchema.TARGET;
    if (hasTargets) {
      LockTableSchema.rejectUnknownKeys(root, LockTableSchema.TOP, LockTableSchema.TOP_WITH_TARGETS);
    } else {
      LockTableSchema.rejectUnknownKeys(root, LockTableSchema.TOP, LockTableSchema.TOP_WITHOUT_TARGETS, ofTarget);
    }
    boolean fromSource =
        switch (root.text("build-deps")) {
          case "source" -> true;
          case "binary" -> false;
          default ->
              throw root.refuse("build-deps", "'build-deps' is neither source nor binary", HINT);
        };
    if (!hasTargets) {
      return new MultiTargetLock(List.of(target(root, fromSource, rules)));
    }
    List<TomlTableReader> tables = root.tables("targets");
    if (tables.isEmpty() || tables.size() > MultiTargetLock.MOST * Platform.values().length) {
      throw root.refuse(
          "targets", "a lock is for 1 to " + MultiTargetLock.MOST + " Pythons on each platform", HINT);
    }
    Map<PythonTarget, BuildLock> targets = new LinkedHashMap<>();
    for (TomlTableReader table : tables) {
      LockTableSchema.rejectUnknownKeys(table, ofTarget);
      BuildLock target = target(table, fromSource, rules);
      if (!target
          .interpreter()
          .fits(LockedInterpreter.hermetic(target.hermetic().orElseThrow().spec().target()))) {
        throw table.refuse("interpreter", "the interpreter is not that of its toolchain", HINT);
      }
      if (targets.put(target.target(), target) != null) {
        throw table.refuse("interpreter", "Python " + target.target() + " is there twice", HINT);
      }
    }
    return new MultiTargetLock(List.copyOf(targets.values()));
  }

  /// The part for one Python. In the first format that is the whole file.
  private BuildLock target(TomlTableReader root, boolean fromSource, HermeticBuildRules rules) {
    TomlTableReader interpreter = root.table("interpreter");
    LockTableSchema.rejectUnknownKeys(interpreter, LockTableSchema.INTERPRETER);
    Optional<PinnedToolchain> toolchain =
        (!rules.hasLockTargets()
                ? root.tableIfAny("toolchain")
                : Optional.of(root.table("toolchain")))
            .map(table -> toolchain(table, rules));
    SortedMap<Release, LockedPackage> packages = new TreeMap<>();
    SortedMap<Release, LockedRequirement> requirements = new TreeMap<>();
    for (TomlTableReader table : root.tables("build-requirements")) {
      LockedRequirement requirement = requirement(table);
      if (requirements.putIfAbsent(requirement.release(), requirement) != null && !partial) {
        throw table.refuse("name", requirement.release() + " is there twice", HINT);
      }
    }
    for (TomlTableReader table : ofProject ? List.of(root.table("project")) : root.tables("packages")) {
      LockedPackage locked =
          lockedPackage(
              table,
              toolchain,
              !rules.hasLockTargets()
                  ? table.parsedAll("build-requirements", Release::parse)
                  : ownTools(table, requirements));
      if (packages.putIfAbsent(locked.release(), locked) != null) {
        throw table.refuse("name", locked.release() + " is there twice", HINT);
      }
      Set<ProjectName> names = new TreeSet<>();
      for (Release release : locked.buildRequirements()) {
        if (!names.add(release.name())) {
          throw table.refuse(
              "build-requirements",
              locked.release().subject() + " needs " + release.name() + " twice",
              HINT);
        }
        if (!requirements.containsKey(release) && !partial) {
          throw table.refuse(
              "build-requirements",
              locked.release().subject() + " needs " + release + ", which the lock has no files of",
              HINT);
        }
      }
    }
    BuildLock lock =
        new BuildLock(
            new LockedInterpreter(
                interpreter.text("implementation"),
                interpreter.text("version"),
                interpreter.text("platform"),
                interpreter.isTrue("free-threaded")),
            fromSource,
            packages,
            requirements,
            toolchain,
            root.tables("only-binary").stream().map(this::wheel).toList());
    if (fromSource && !partial) {
      requireChain(root, lock);
    }
    return lock;
  }

  /// In a lock with the whole chain every build requirement can be built, in some order.
  private static void requireChain(TomlTableReader root, BuildLock lock) {
    for (Release release : lock.requirements().keySet()) {
      if (!lock.requirement(release).isAllowed() && !lock.packages().containsKey(release)) {
        throw root.refuse("packages", release + " has no package to be built from", HINT);
      }
    }
    List<Release> cycle = new BuildDependencyGraph(lock).cycle();
    if (!cycle.isEmpty()) {
      throw root.refuse(
          "packages",
          cycle.stream().map(Release::subject).collect(Collectors.joining(" and "))
              + (cycle.size() == 1 ? " needs itself" : " need each other")
              + " to be built, and no seed breaks the cycle",
          HINT);
    }
  }

  private static PinnedToolchain toolchain(TomlTableReader table, HermeticBuildRules rules) {
    LockTableSchema.rejectUnknownKeys(table, LockTableSchema.TOOLCHAIN);
    List<CondaPackage> packages = table.parsedAll("packages", CondaPackage::parse);
    if (!rules.hasLockTargets()
        && table.parsed("spec", ToolchainSpec::parse).platform() != Platform.BUILD_HOST) {
      throw table.refuse("spec", "this format has no platforms", HINT);
    }
    return table.parsed(
        "spec", text -> new PinnedToolchain(ToolchainSpec.parse(text).with(rules), packages));
  }

  private static Release release(TomlTableReader table) {
    return new Release(
        table.parsed("name", ProjectName::of), table.parsed("version", Version::parse));
  }

  /// Reads the tools that a package lists, and adds their files to those of the whole lock.
  private List<Release> ownTools(TomlTableReader entry, Map<Release, LockedRequirement> all) {
    List<Release> tools = new ArrayList<>();
    for (TomlTableReader table : entry.tables("build-requirements")) {
      LockedRequirement tool = requirement(table);
      LockedRequirement other = all.getOrDefault(tool.release(), tool);
      if (other.isSource() != tool.isSource()
          || !other.binary().equals(tool.binary())
          || (tool.isSource() && !other.equals(tool))) {
        throw table.refuse("name", "another package has other files for " + tool.release(), HINT);
      }
      all.put(tool.release(), other.with(tool));
      tools.add(tool.release());
    }
    return tools;
  }

  private LockedPackage lockedPackage(
      TomlTableReader table, Optional<PinnedToolchain> toolchain, List<Release> tools) {
    LockTableSchema.rejectUnknownKeys(table, LockTableSchema.PACKAGE);
    Release release = ofProject ? SourcePackage.FOLDER : release(table);
    Optional<DistributionFile> sdist =
        ofProject ? Optional.empty() : Optional.of(sdist(table.table("sdist")));
    if (sdist.filter(file -> file.digest().isEmpty()).isPresent()) {
      throw table.refuse("sdist", "the sdist of " + release + " has no size or no sha256", HINT);
    }
    List<Requirement> _ = table.parsedAll("requires", Requirement::parse);
    List<Requirement> _ = table.parsedAll("dynamic-requires", Requirement::parse);
    return new LockedPackage(
        release,
        sdist,
        ofProject || table.isTrue("requested"),
        asOf(table),
        new TreeSet<>(table.parsedAll("undated", ProjectName::of)),
        table.text("build-backend"),
        table.texts("backend-path"),
        table.texts("requires"),
        table.texts("dynamic-requires"),
        tools,
        table.texts("settings"),
        crates(table),
        pins(table, toolchain),
        new InstallerSettings(
            table.parsedAll("installer-settings", InstallerSettings.Setting::parse)));
  }

  private static PackagePins pins(TomlTableReader table, Optional<PinnedToolchain> toolchain) {
    PackagePins pins =
        new PackagePins(
            table.parsedAll("toolchain", CondaPackage::parse),
            table.parsedAll("switches", PackagePins::requireValidSwitch),
            table.parsedAll("wraps", WrapFile::parse));
    if (!pins.wraps().isEmpty()
        && toolchain.map(shared -> !shared.spec().rules().pinsMesonWraps()).orElse(true)) {
      throw table.refuse("wraps", "this format has no 'wraps'", HINT);
    }
    if (pins.equals(PackagePins.NONE)) {
      return pins;
    }
    String key = pins.packages().isEmpty() ? "switches" : "toolchain";
    try {
      var _ =
          toolchain
              .filter(shared -> shared.spec().isHermetic())
              .orElseThrow(() ->
                  table.refuse(
                      key,
                      "'" + key + "' is for hermetic locks, and [toolchain] names no Python",
                      HINT))
              .with(pins);
      return pins;
    } catch (IllegalArgumentException e) {
      throw table.refuse(key, String.valueOf(e.getMessage()), HINT);
    }
  }

  private static LockedCrates crates(TomlTableReader table) {
    SortedMap<String, String> locks = new TreeMap<>();
    for (TomlTableReader lock : table.tables("cargo-locks")) {
      LockTableSchema.rejectUnknownKeys(lock, LockTableSchema.CARGO_LOCK);
      locks.put(lock.text("path"), lock.text("text"));
    }
    return new LockedCrates(table.parsedAll("crates", Crate::parse), locks);
  }

  private static Optional<ResolutionCutoff> asOf(TomlTableReader table) {
    return table
        .instantIfAny("as-of")
        .map(instant -> new ResolutionCutoff(instant, table.parsed("as-of-reason", ResolutionCutoff.Reason::parse)));
  }

  private LockedRequirement requirement(TomlTableReader table) {
    LockTableSchema.rejectUnknownKeys(table, LockTableSchema.BUILD_REQUIREMENT);
    List<DistributionFile> files =
        Stream.concat(
                table.tableIfAny("sdist").stream().map(this::sdist),
                table.tables("wheels").stream().map(this::wheel))
            .toList();
    if (files.isEmpty() && !table.isTrue("from-project")) {
      throw table.refuse("wheels", release(table) + " has no file", HINT);
    }
    return new LockedRequirement(
        release(table), files, table.parsedIfAny("binary", BuildLockReader::binary));
  }

  private static BuildToolWheel.Origin binary(String text) {
    return switch (text) {
      case "seed" -> BuildToolWheel.Origin.SEED;
      case "allowed" -> BuildToolWheel.Origin.ALLOWED;
      default -> throw new IllegalArgumentException("it is neither seed nor allowed");
    };
  }

  private DistributionFile wheel(TomlTableReader table) {
    return file(table, "a wheel", name -> name.endsWith(".whl"));
  }

  private DistributionFile sdist(TomlTableReader table) {
    return file(table, "an sdist", ArchiveExtensions::isSdist);
  }

  private DistributionFile file(TomlTableReader table, String kind, Predicate<String> isValidName) {
    LockTableSchema.rejectUnknownKeys(table, LockTableSchema.FILE);
    List<Hash> all = table.hashes();
    if (all.isEmpty()) {
      throw table.refuse("hashes", "a file without a hash", HINT);
    }
    OptionalLong size = table.numberIfAny("size");
    if (size.isPresent() && size.getAsLong() < 0) {
      throw table.refuse("size", "a negative size", HINT);
    }
    String name = table.text("name");
    if (!DistributionFile.isValidFileName(name) || !isValidName.test(name)) {
      throw table.refuse("name", "'" + name + "' is not the name of " + kind, HINT);
    }
    return new DistributionFile(
        name,
        table.has("url")
            ? table.address("url")
            : table.parsed("path", text -> folder.resolve(text).normalize().toUri()),
        all,
        table.instantIfAny("upload-time"),
        size);
  }
}
