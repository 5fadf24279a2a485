package org.asaman.build.buildenv.resolver;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.host.python.PythonInterpreter;

/// Builds the command-line options that tell uv which interpreter to resolve for.
///
/// uv runs on the host, because it needs the network. From there it cannot start an interpreter
/// inside a container image. Such an interpreter is described with `--python-version` and
/// `--python-platform` instead of `--python`.
final class UvInterpreterOptions {
  private static final Pattern GLIBC_PATTERN = Pattern.compile("glibc 2\\.(\\d{1,3})(?!\\d).*");

  private static final String SUPPORTED_MACHINES_REGEX = "x86_64|aarch64";

  /// The glibc 2.x minor versions that uv's `--python-platform` accepts, newest first.
  private static final List<Integer> GLIBC_MINORS =
      List.of(40, 39, 38, 37, 36, 35, 34, 33, 32, 31, 28, 17);

  private UvInterpreterOptions() {}

  static List<String> forInterpreter(PythonInterpreter interpreter) {
    if (interpreter.programRunner().isHost()) {
      return List.of("--python", interpreter.binary().toString());
    }
    if (!isCpython(interpreter)) {
      throw unsupportedError(interpreter, "this Python is not CPython", "CPython");
    }
    return List.of(
        "--python-version",
        interpreter.version(),
        "--python-platform",
        pythonPlatform(interpreter));
  }

  /// Returns true if uv can be told this interpreter's exact platform.
  ///
  /// uv can inspect an interpreter on the host directly. Any other interpreter must be described
  /// with `--python-platform`, which supports only some glibc versions: for example 2.28, but not
  /// 2.30.
  static boolean describesExactly(PythonInterpreter interpreter) {
    Matcher glibc = GLIBC_PATTERN.matcher(interpreter.libc());
    return interpreter.programRunner().isHost()
        || (isCpython(interpreter)
            && machine(interpreter).matches(SUPPORTED_MACHINES_REGEX)
            && glibc.matches()
            && GLIBC_MINORS.contains(Integer.parseInt(glibc.group(1))));
  }

  private static boolean isCpython(PythonInterpreter interpreter) {
    return interpreter.implementation().equals("cpython");
  }

  private static String machine(PythonInterpreter interpreter) {
    return interpreter.markers().getOrDefault("platform_machine", "");
  }

  private static String pythonPlatform(PythonInterpreter interpreter) {
    String machine = machine(interpreter);
    Matcher glibc = GLIBC_PATTERN.matcher(interpreter.libc());
    int minor = glibc.matches() ? Integer.parseInt(glibc.group(1)) : 0;
    String libc = interpreter.libc().isEmpty() ? "a libc other than glibc" : interpreter.libc();
    return GLIBC_MINORS.stream()
        .filter(knownMinor -> knownMinor <= minor && machine.matches(SUPPORTED_MACHINES_REGEX))
        .findFirst()
        .map(knownMinor -> machine + "-manylinux_2_" + knownMinor)
        .orElseThrow(() ->
            unsupportedError(
                interpreter,
                "this Python is for " + machine + " with " + libc,
                "x86_64 and aarch64 with glibc 2.17 or newer"));
  }

  private static AsamanException unsupportedError(
      PythonInterpreter interpreter, String message, String supportedKinds) {
    return new AsamanException(
        new Problem.BadInterpreter(
            interpreter.executable().toString(),
            Message.of(message)
                .withDetail("this path is inside the root file system that the build runs in")
                .withDetail("`--root` supports only " + supportedKinds)
                .withHints(
                    Hint.of(
                        "pass another root file system with `--root`, or another `--python`"))));
  }
}
