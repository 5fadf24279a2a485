package org.asaman.engine.lock.file;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.OnlyBinary;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.config.SyncTable;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectFiles;

/// The choices that hold for a whole lock.
///
/// @param pythons their versions, in the order in which they build; empty while none is chosen
/// @param platforms those of a hermetic lock. The builder's comes first, so that another changes no
///   wheel
/// @param fromSource whether build tools are built from source
public record LockOptions(
    List<String> pythons,
    List<Platform> platforms,
    boolean hermetic,
    HermeticBuildRules rules,
    boolean fromSource) {
  /// That of `asaman lock` without options.
  public static final LockOptions PLAIN =
      new LockOptions(
          List.of(), List.of(), /* hermetic= */ false, HermeticBuildRules.FIRST, /* fromSource= */ false);

  private static final Pattern TOOLCHAIN_SPEC =
      Pattern.compile("\\n\\h*+spec\\h*+=\\h*+[\"']([^\"'\\n]++)");

  public LockOptions {
    platforms =
        hermetic && !platforms.isEmpty()
            ? platforms.stream().distinct().sorted().toList()
            : List.of(Platform.BUILD_HOST);
  }

  /// The defaults of a new hermetic lock: the newest build rules, and build tools as wheels.
  public static LockOptions newHermetic(List<String> pythons, List<Platform> platforms) {
    return new LockOptions(
        pythons, platforms, /* hermetic= */ true, HermeticBuildRules.NEWEST, /* fromSource= */ false);
  }

  public static LockOptions of(MultiTargetLock lock) {
    return new LockOptions(
        lock.all().stream()
            .map(one -> one.hermetic().map(pinned -> pinned.spec().python()).orElse(one.python()))
            .distinct()
            .toList(),
        lock.targets().stream().map(PythonTarget::platform).toList(),
        lock.first().hermetic().isPresent(),
        lock.first().rules(),
        lock.first().fromSource());
  }

  /// What the settings ask for.
  public static LockOptions of(SyncTable table, Config settings) {
    try {
      Config config = settings.forInput(table.input());
      LockOptions kind =
          new LockOptions(
              table.pythons().isEmpty() ? usualPython(config) : table.pythons(),
              table.platforms().stream().map(Platform::parse).toList(),
              table.hermetic(),
              table.hermetic()
                  ? HermeticBuildRules.parse(Long.toString(table.buildRules()))
                  : HermeticBuildRules.FIRST,
              config.option("--build-deps").equals(Optional.of("source")));
      if (Set.copyOf(kind.minors()).size() < kind.pythons.size()) {
        throw new IllegalArgumentException("it names two releases of one Python");
      }
      for (OnlyBinary taken : table.onlyBinary()) {
        Optional<Platform> _ = taken.platform().map(Platform::parse);
      }
      if (!table.hermetic() && !table.platforms().isEmpty()) {
        throw new IllegalArgumentException("only hermetic builds have a choice of 'platform'");
      }
      return kind;
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(
          settings.file(), String.valueOf(e.getMessage()), "check the table of " + table.name());
    }
  }

  /// Sorts the Pythons in the settings of `input` as asaman's lock has them. The first Python
  /// builds the shared wheels, and a formatter that sorts the settings must not change those.
  public static Config withLockedOrder(Config settings, Path input) {
    return settings
        .findSyncTable(input)
        .filter(table -> table.pythons().size() > 1 && !table.inBuildOrder())
        .map(_ -> settings.withBuildOrder(input, lockedMinors(BuildLockFile.of(input))))
        .orElse(settings);
  }

  /// Scans the lock's text, as parsing it would slow down a sync that has nothing to do. A wrong
  /// answer makes the parsed lock count as outdated.
  private static List<String> lockedMinors(Path lock) {
    return TOOLCHAIN_SPEC
        .matcher(ProjectFiles.readText(lock))
        .results()
        .flatMap(match -> ExceptionTranslator.parse(() -> ToolchainSpec.parse(match.group(1))).stream())
        .filter(ToolchainSpec::isHermetic)
        .map(ToolchainSpec::python)
        .toList();
  }

  /// The version that `[tool.asaman]` names, if it names one.
  public static List<String> usualPython(Config config) {
    return config
        .option("--python")
        .flatMap(program -> PythonName.parseMinorVersion(program).filter(program::endsWith))
        .stream()
        .toList();
  }

  public List<String> minors() {
    return pythons.stream().map(name -> PythonName.of(name).minor()).toList();
  }

  public LockOptions withPythons(List<String> versions) {
    return new LockOptions(versions, platforms, hermetic, rules, fromSource);
  }

  public LockOptions withPlatforms(List<Platform> others) {
    return new LockOptions(pythons, others, hermetic, rules, fromSource);
  }

  /// Each Python on each platform, in the order in which they build.
  public List<PythonTarget> targets() {
    return platforms.stream()
        .flatMap(platform -> minors().stream().map(python -> new PythonTarget(python, platform)))
        .toList();
  }

  /// The same for these minor versions. New ones come last, so that they change no wheel. The
  /// oldest comes first among them, as its `abi3` wheels fit the others.
  public LockOptions forMinors(List<String> wanted) {
    return withPythons(
        Stream.concat(
                pythons.stream().filter(one -> wanted.contains(PythonName.of(one).minor())),
                wanted.stream()
                    .filter(one -> !minors().contains(one))
                    .sorted(PythonName.OLDEST_FIRST))
            .toList());
  }

  /// The same with the oldest Python first, so that it builds the wheels that others share.
  public LockOptions oldestFirst() {
    return withPythons(pythons.stream().sorted(PythonName.OLDEST_FIRST).toList());
  }

  @Override
  public String toString() {
    return "Python "
        + String.join(" and ", minors())
        + Platform.messageSuffix(platforms)
        + (hermetic ? ", hermetic with build rules " + rules : ", not hermetic")
        + (fromSource ? ", with build tools from source" : "");
  }
}
