package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.request.LockChoice;
import org.asaman.engine.request.ToolchainOptions;
import org.asaman.engine.toolchain.BuildRules;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.engine.toolchain.ToolchainSpec;
import org.asaman.engine.toolchain.ToolchainSpec.Component;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Version;

/// Decides which packages of conda-forge a run pins: its locks do, or else its options. It
/// downloads nothing.
///
/// @param host the interpreters of this machine
record ToolchainPlanner(BuildRequest request, List<InputFiles.Lock> locks, OtherPythons host) {
  /// The tools that repair wheels need it.
  private static final Version OLDEST_PYTHON = Version.parse("3.10");

  private static final Pattern MINOR = Pattern.compile("(?:python)?(3\\.\\d{1,2})(?:\\.\\d+)?");

  /// A toolchain, with its packages if they are already chosen.
  record Wanted(ToolchainSpec spec, Optional<PinnedToolchain> pinned) {
    static Wanted of(ToolchainSpec spec) {
      return new Wanted(spec, Optional.empty());
    }

    static Wanted exactly(PinnedToolchain pinned) {
      return new Wanted(pinned.spec(), Optional.of(pinned));
    }
  }

  /// One toolchain for each Python of a hermetic build; none for another build.
  List<Wanted> hermetic(Optional<BuildLock> bundled) {
    ToolchainOptions asked = request.settings().toolchain();
    List<InputFiles.Lock> hermetic =
        locks.stream().filter(lock -> lock.hermetic().isPresent()).toList();
    Optional<PinnedToolchain> locked =
        bundled
            .or(() -> hermetic.stream().findFirst().flatMap(lock -> lock.content().get()))
            .flatMap(BuildLock::hermetic);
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
          ? pythons().stream().map(python -> Wanted.of(spec(asked.spec(), python))).toList()
          : List.of();
    }
    refuseIf(
        !asked.hermetic()
            && bundled.isEmpty()
            && hermetic.size() < locks.size() + request.sources().size(),
        "only some of what is named has a hermetic lock",
        "add --hermetic, or build the rest in another run");
    ToolchainSpec spec = locked.get().spec();
    for (String python : request.pythons().isEmpty() ? List.<String>of() : pythons()) {
      refuseIf(
          !python.equals(spec.python()),
          "the hermetic lock is for Python " + spec.python() + ", and " + python + " is asked for",
          "leave --python out, or run asaman lock --python " + python);
    }
    refuseIf(
        asked.spec().isPresent() && !asked.allows(locked),
        "the hermetic lock does not pin the toolchain "
            + asked.spec().map(Object::toString).orElse(""),
        "run asaman lock " + asked.options());
    return List.of(Wanted.exactly(locked.get()));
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

  /// The toolchain of a new lock. It keeps that of the old one, unless another is asked for. An
  /// upgrade keeps only its spec, and a full one takes the newest build rules.
  Optional<Wanted> toLock(LockChoice choice) {
    ToolchainOptions asked = request.settings().toolchain();
    InputFiles.Lock before = locks.getFirst();
    Optional<ToolchainSpec> stated = before.hermetic();
    if (!asked.hermetic() && stated.isEmpty()) {
      return before
          .readable()
          .flatMap(BuildLock::toolchain)
          .filter(old -> asked.allows(Optional.of(old)))
          .map(old -> choice.upgradeAll() ? Wanted.of(old.spec()) : Wanted.exactly(old))
          .or(() -> asked.spec().map(Wanted::of));
    }
    Optional<PinnedToolchain> old = choice.keptToolchain(before.readable());
    String python =
        stated
            .filter(_ -> request.pythons().isEmpty())
            .map(ToolchainSpec::python)
            .orElseGet(() -> pythons().getFirst());
    ToolchainSpec spec =
        spec(asked.spec().or(() -> stated).or(() -> old.map(PinnedToolchain::spec)), python)
            .with(
                before
                    .readable()
                    .flatMap(BuildLock::hermetic)
                    .map(PinnedToolchain::spec)
                    .or(() -> stated)
                    .filter(_ -> !choice.upgradeAll())
                    .map(ToolchainSpec::rules)
                    .orElse(BuildRules.NEWEST));
    return Optional.of(new Wanted(spec, old.filter(pinned -> pinned.spec().equals(spec))));
  }

  /// The minor versions that the request names. They need not be installed.
  private List<String> pythons() {
    return request.pythonsOrDefault().stream()
        .map(python ->
            Optional.of(MINOR.matcher(python))
                .filter(Matcher::matches)
                .map(name -> name.group(1))
                .orElseGet(() -> minor(python)))
        .distinct()
        .toList();
  }

  private String minor(String python) {
    Interpreter found = host.named(python);
    refuseIf(
        !found.implementation().equals("cpython")
            || "1".equals(found.variables().get("Py_GIL_DISABLED")),
        python + " is not standard CPython, and hermetic builds support nothing else",
        "name a version, such as --python 3.13");
    return found.minorVersion();
  }

  private static ToolchainSpec spec(Optional<ToolchainSpec> asked, String python) {
    ToolchainSpec compilers = asked.orElse(ToolchainSpec.DEFAULT);
    refuseIf(
        Version.parse(python).compareTo(OLDEST_PYTHON) < 0,
        "hermetic builds need Python " + OLDEST_PYTHON + " or newer, not " + python,
        "name one with --python");
    refuseIf(
        compilers.versions().containsKey(Component.CLANG),
        "hermetic builds use GCC",
        "leave clang out of --toolchain, or name it in the setting 'libraries' of a package");
    return compilers.with(Component.PYTHON, python).with(BuildRules.NEWEST);
  }
}
