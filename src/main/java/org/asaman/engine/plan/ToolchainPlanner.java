package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockOptions;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildDepsMode;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.LockUpdateOptions;
import org.asaman.engine.service.request.ToolchainOptions;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.conda.HermeticBuildRules;
import org.asaman.engine.toolchain.conda.CondaToolchainProvider;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.engine.toolchain.conda.ToolchainSpec.Component;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.problem.AsamanException;

/// Decides which packages of conda-forge a run pins: its locks do, or else its options. It
/// downloads nothing.
///
/// @param host the interpreters of this machine
record ToolchainPlanner(BuildRequest request, List<InputFileCache.Lock> locks, PythonDiscovery host) {
  /// The tools that repair wheels need it.
  private static final String OLDEST_PYTHON = "3.10";

  private static final String OLDEST_FREE_THREADED = "3.13t";

  /// A toolchain, with its packages if they are already chosen.
  record Wanted(ToolchainSpec spec, Optional<PinnedToolchain> pinned) {
    static Wanted of(ToolchainSpec spec) {
      return new Wanted(spec, Optional.empty());
    }

    static Wanted exactly(PinnedToolchain pinned) {
      return new Wanted(pinned.spec(), Optional.of(pinned));
    }

    PinnedToolchain resolve(CondaToolchainProvider channel, CachePolicy cachePolicy) {
      return pinned.orElseGet(() -> channel.resolve(spec, cachePolicy));
    }
  }

  /// One toolchain for each Python and platform of a hermetic build; none for another build.
  List<Wanted> hermetic(Optional<BuildLock> bundled) {
    ToolchainOptions asked = request.settings().toolchain();
    List<InputFileCache.Lock> hermetic =
        locks.stream().filter(lock -> !lock.hermetic().isEmpty()).toList();
    List<PinnedToolchain> locked =
        bundled
            .map(List::of)
            .or(() ->
                hermetic.stream()
                    .findFirst()
                    .flatMap(lock -> lock.content().get())
                    .map(MultiTargetLock::locks))
            .orElse(List.of())
            .stream()
            .flatMap(one -> one.hermeticToolchain().stream())
            .toList();
    if (locked.isEmpty()) {
      List<Path> plain =
          Stream.concat(request.bundle().stream(), locks.stream().map(lock -> lock.file().path()))
              .filter(Files::exists)
              .toList();
      if (asked.hermetic() && !plain.isEmpty()) {
        throw AsamanException.badFile(
            plain.getFirst(), "has no hermetic pins", "run asaman lock --hermetic");
      }
      return asked.hermetic()
          ? LockOptions.newHermetic(pythons(), asked.platforms()).targets().stream()
              .map(target -> Wanted.of(spec(asked.spec(), target)))
              .toList()
          : List.of();
    }
    refuseIf(
        !asked.hermetic()
            && bundled.isEmpty()
            && hermetic.size() < locks.size() + request.sources().size(),
        "only some of what is named has a hermetic lock",
        "add --hermetic, or build the rest in another run");
    List<String> has = locked.stream().map(one -> one.spec().python()).distinct().toList();
    List<String> wanted = request.pythons().isEmpty() ? has : pythons();
    String relock =
        "run asaman lock "
            + hermetic.stream().findFirst().map(lock -> lock.file().input() + " ").orElse("");
    for (String python : wanted) {
      refuseIf(
          !has.contains(python),
          "the hermetic lock is for Python "
              + String.join(" and ", has)
              + ", and "
              + python
              + " is asked for",
          "leave --python out, or " + relock + options("--python", has, wanted));
    }
    List<Platform> pinned = locked.stream().map(one -> one.spec().platform()).distinct().toList();
    List<Platform> platforms = asked.platforms().isEmpty() ? pinned : asked.platforms();
    for (Platform platform : platforms) {
      refuseIf(
          !pinned.contains(platform),
          "the hermetic lock has no pins for " + platform,
          "leave --platform out, or " + relock + options("--platform", pinned, platforms));
    }
    refuseIf(
        asked.spec().isPresent() && !asked.isSatisfiedBy(locked.stream().findFirst()),
        "the hermetic lock does not pin the toolchain "
            + asked.spec().map(Object::toString).orElse(""),
        "run asaman lock " + asked.toCommandLine());
    return locked.stream()
        .filter(one ->
            wanted.contains(one.spec().python()) && platforms.contains(one.spec().platform()))
        .map(Wanted::exactly)
        .toList();
  }

  private static String options(String option, List<?> locked, List<?> wanted) {
    return Stream.concat(locked.stream(), wanted.stream())
        .distinct()
        .map(value -> option + " " + value)
        .collect(Collectors.joining(" "));
  }

  /// The one toolchain that the locks or records of a plan name, or else its options.
  static Optional<Wanted> of(BuildPlan plan) {
    Optional<Wanted> asked =
        plan.system()
            .toolchain()
            .map(Wanted::exactly)
            .or(() -> plan.request().settings().toolchain().spec().map(Wanted::of));
    List<Optional<PinnedToolchain>> named =
        Stream.concat(
                plan.packages().stream().map(PackagePlan::toolchain),
                plan.projects().stream().map(one -> one.lock().flatMap(BuildLock::toolchain)))
            .filter(pinned -> pinned.isPresent() || asked.isEmpty())
            .distinct()
            .toList();
    refuseIf(
        named.size() > 1,
        "these targets are pinned to different toolchains",
        "run the command for each of them");
    return named.stream()
        .flatMap(Optional::stream)
        .findFirst()
        .map(Wanted::exactly)
        .or(() -> asked);
  }

  /// The toolchains of a new lock, one for each hermetic target. It keeps those of the old one,
  /// unless others are asked for. An upgrade keeps only their specs, and a full one takes the
  /// newest build rules.
  List<Wanted> toLock(LockUpdateOptions choice) {
    ToolchainOptions asked = request.settings().toolchain();
    InputFileCache.Lock before = locks.getFirst();
    Optional<MultiTargetLock> there = before.readable();
    LockOptions kind = kindToLock(choice);
    if (!kind.hermetic()) {
      return there
          .flatMap(lock -> lock.first().toolchain())
          .filter(old -> !old.spec().isHermetic() && asked.isSatisfiedBy(Optional.of(old)))
          .map(old -> choice.upgradeAll() ? Wanted.of(old.spec()) : Wanted.exactly(old))
          .or(() -> asked.spec().map(Wanted::of))
          .stream()
          .toList();
    }
    Optional<ToolchainSpec> stated = before.hermetic().stream().findFirst();
    HermeticBuildRules rules = kind.rules();
    List<String> pythons = kind.minorVersions();
    refuseIf(
        (pythons.size() > 1 || !kind.platforms().equals(List.of(Platform.BUILD_HOST)))
            && !rules.hasLockTargets(),
        "a lock with the first build rules holds one Python, on " + Platform.BUILD_HOST,
        "run asaman lock " + before.file().input() + " --upgrade first, which changes your wheels");
    refuseIf(
        pythons.size() > MultiTargetLock.MAX_PYTHONS,
        "a lock holds at most " + MultiTargetLock.MAX_PYTHONS + " Pythons",
        "name fewer");
    return kind.targets().stream()
        .map(target -> {
          Optional<PinnedToolchain> old =
              choice.findReusableToolchain(there.map(lock -> lock.bestMatch(target)));
          ToolchainSpec spec =
              spec(asked.spec().or(() -> stated).or(() -> old.map(PinnedToolchain::spec)), target)
                  .with(rules);
          return new Wanted(spec, old.filter(pinned -> pinned.spec().equals(spec)));
        })
        .toList();
  }

  /// The options, over what the settings or else the old lock say. A full upgrade takes the newest
  /// build rules.
  LockOptions kindToLock(LockUpdateOptions choice) {
    LockOptions had =
        request
            .packages()
            .stated()
            .map(PackageSelection.Stated::kind)
            .or(() -> locks.getFirst().summary().get().options())
            .orElse(LockOptions.DEFAULT);
    boolean hermetic = had.hermetic() || request.settings().toolchain().hermetic();
    refuseIf(
        !hermetic && Math.max(request.pythons().size(), had.pythons().size()) > 1,
        "only a hermetic lock holds several Pythons",
        "add --hermetic, or name one");
    List<Platform> named = request.settings().toolchain().platforms();
    LockOptions kind =
        new LockOptions(
            had.pythons().stream().filter(PythonName::isValid).toList(),
            named.isEmpty() ? had.platforms() : named,
            hermetic,
            hermetic && (!had.hermetic() || choice.upgradeAll()) ? HermeticBuildRules.NEWEST : had.rules(),
            choice.buildDeps().map(BuildDepsMode.SOURCE::equals).orElse(had.fromSource()));
    return !hermetic || (request.pythons().isEmpty() && !kind.pythons().isEmpty())
        ? kind
        : kind.withMinorVersions(pythons());
  }

  /// The minor versions that the request names. They need not be installed.
  private List<String> pythons() {
    return request.pythonsOrDefault().stream()
        .map(python -> PythonName.parseMinorVersion(python).orElseGet(() -> minor(python)))
        .distinct()
        .toList();
  }

  private String minor(String python) {
    Interpreter found = host.named(python);
    refuseIf(
        !found.implementation().equals("cpython"),
        python + " is not CPython, and hermetic builds support nothing else",
        "name a version, such as --python 3.13");
    return found.name().minor();
  }

  private static ToolchainSpec spec(Optional<ToolchainSpec> asked, PythonTarget target) {
    String python = target.python();
    ToolchainSpec compilers = asked.orElse(ToolchainSpec.DEFAULT);
    String oldest = PythonName.of(python).freeThreaded() ? OLDEST_FREE_THREADED : OLDEST_PYTHON;
    refuseIf(
        PythonName.OLDEST_FIRST.compare(python, oldest) < 0,
        "hermetic builds need Python " + oldest + " or newer, not " + python,
        "name one with --python");
    refuseIf(
        compilers.versions().containsKey(Component.CLANG),
        "hermetic builds use GCC",
        "leave clang out of --toolchain, or name it in the setting 'libraries' of a package");
    return compilers.with(Component.PYTHON, python).with(target.platform()).with(HermeticBuildRules.NEWEST);
  }
}
