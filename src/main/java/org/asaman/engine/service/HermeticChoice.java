package org.asaman.engine.service;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.engine.toolchain.ToolchainChoice;
import org.asaman.engine.toolchain.ToolchainSpec;
import org.asaman.engine.toolchain.ToolchainSpec.Component;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Version;

/// Whether a run is hermetic, and with which Python and packages: its lock decides, or else its
/// options.
///
/// @param host the interpreters of this machine
record HermeticChoice(BuildRequest request, OtherPythons host) {
  /// The tools that repair wheels need it.
  private static final Version OLDEST_PYTHON = Version.parse("3.10");

  private static final Pattern MINOR = Pattern.compile("(?:python)?(3\\.\\d{1,2})(?:\\.\\d+)?");

  /// One choice for each Python that is built for; none if the run is not hermetic.
  List<ToolchainChoice> toBuild(Optional<BuildLock> bundled) {
    ToolchainChoice asked = request.settings().toolchain();
    Optional<PinnedToolchain> locked =
        bundled.isPresent()
            ? bundled.get().hermetic()
            : locks()
                .flatMap(lock -> lock.get().stream())
                .flatMap(lock -> lock.hermetic().stream())
                .findFirst();
    if (locked.isEmpty()) {
      List<Path> plain =
          Stream.concat(request.bundle().stream(), lockFiles()).filter(Files::exists).toList();
      if (asked.hermetic() && !plain.isEmpty()) {
        throw AsamanException.badFile(
            plain.getFirst(), "has no hermetic pins", "run asaman lock --hermetic");
      }
      return asked.hermetic()
          ? pythons().stream().map(python -> asked.with(spec(asked, python))).toList()
          : List.of();
    }
    refuseIf(
        !asked.hermetic()
            && bundled.isEmpty()
            && locks().count() < lockFiles().count() + request.sources().size(),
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
    return List.of(asked.with(locked.get()));
  }

  /// The same for a lock that is to be written.
  ///
  /// @param file the lock that is there
  /// @param kept its packages, if they are not to be renewed
  Optional<ToolchainChoice> toLock(Path file, Supplier<Optional<PinnedToolchain>> kept) {
    ToolchainChoice asked = request.settings().toolchain();
    Optional<ToolchainSpec> stated = LockFile.saysHermetic(file);
    if (!asked.hermetic() && stated.isEmpty()) {
      return Optional.empty();
    }
    Optional<PinnedToolchain> old = kept.get();
    String python =
        stated
            .filter(_ -> request.pythons().isEmpty())
            .map(ToolchainSpec::python)
            .orElseGet(() -> pythons().getFirst());
    ToolchainSpec spec =
        spec(
            asked
                .spec()
                .or(() -> stated)
                .or(() -> old.map(PinnedToolchain::spec))
                .map(asked::with)
                .orElse(asked),
            python);
    return Optional.of(
        old.filter(pinned -> pinned.spec().equals(spec))
            .map(asked::with)
            .orElseGet(() -> asked.with(spec)));
  }

  /// Any Python of this machine, which only reads settings and starts conda's client.
  Interpreter helper(ToolchainChoice choice) {
    refuseIf(
        request.root().isPresent(),
        "--root cannot give the bytes of a hermetic build",
        "leave it out");
    return host.named(
            Interpreter.launcher().map(Path::toString).orElse(BuildRequest.DEFAULT_PYTHON))
        .standingFor(choice.spec().orElseThrow().python());
  }

  private Stream<Supplier<Optional<BuildLock>>> locks() {
    return Stream.concat(
        request.requirements().stream()
            .filter(file -> LockFile.saysHermetic(LockFile.of(file)).isPresent())
            .map(file -> () -> LockFile.read(file)),
        request.projects().stream()
            .filter(folder -> LockFile.saysHermetic(LockFile.ofProject(folder)).isPresent())
            .map(folder -> () -> LockFile.readProject(folder)));
  }

  private Stream<Path> lockFiles() {
    return Stream.concat(
        request.requirements().stream().map(LockFile::of),
        request.projects().stream().map(LockFile::ofProject));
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

  private static ToolchainSpec spec(ToolchainChoice asked, String python) {
    ToolchainSpec compilers = asked.spec().orElse(ToolchainSpec.DEFAULT);
    refuseIf(
        Version.parse(python).compareTo(OLDEST_PYTHON) < 0,
        "hermetic builds need Python " + OLDEST_PYTHON + " or newer, not " + python,
        "name one with --python");
    refuseIf(
        compilers.versions().containsKey(Component.CLANG),
        "hermetic builds use GCC",
        "leave clang out of --toolchain, or name it in the setting 'libraries' of a package");
    return compilers.with(Component.PYTHON, python);
  }
}
