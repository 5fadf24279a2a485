package org.asaman.engine.buildenv.resolver;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.problem.AsamanException;

/// How uv is told for which interpreter it resolves.
///
/// uv needs the network and so runs on this machine; an interpreter of a root cannot be started by
/// it, and is described: version, machine and libc are all that its choice depends on.
final class UvTargetOptions {
  private static final Pattern GLIBC = Pattern.compile("glibc 2\\.(\\d{1,3})(?!\\d).*");

  private static final String MACHINES = "x86_64|aarch64";

  /// The minor versions of glibc that uv knows by name, newest first.
  private static final List<Integer> GLIBC_MINORS =
      List.of(40, 39, 38, 37, 36, 35, 34, 33, 32, 31, 28, 17);

  private UvTargetOptions() {}

  static List<String> options(Interpreter interpreter) {
    if (interpreter.site().isHost()) {
      return List.of("--python", interpreter.binary().toString());
    }
    if (!isCpython(interpreter)) {
      throw bad(interpreter, "is not CPython, and --root supports nothing else");
    }
    return List.of(
        "--python-version", interpreter.version(), "--python-platform", platform(interpreter));
  }

  /// Whether uv works with the interpreter's own tags, and with its values of the usual markers.
  static boolean isExact(Interpreter interpreter) {
    Matcher glibc = GLIBC.matcher(interpreter.libc());
    return interpreter.site().isHost()
        || (isCpython(interpreter)
            && machine(interpreter).matches(MACHINES)
            && glibc.matches()
            && GLIBC_MINORS.contains(Integer.parseInt(glibc.group(1))));
  }

  private static boolean isCpython(Interpreter interpreter) {
    return interpreter.implementation().equals("cpython");
  }

  private static String machine(Interpreter interpreter) {
    return interpreter.markers().getOrDefault("platform_machine", "");
  }

  private static String platform(Interpreter interpreter) {
    String machine = machine(interpreter);
    Matcher glibc = GLIBC.matcher(interpreter.libc());
    int minor = glibc.matches() ? Integer.parseInt(glibc.group(1)) : 0;
    String libc = interpreter.libc().isEmpty() ? "another libc than glibc" : interpreter.libc();
    return GLIBC_MINORS.stream()
        .filter(named -> named <= minor && machine.matches(MACHINES))
        .findFirst()
        .map(named -> machine + "-manylinux_2_" + named)
        .orElseThrow(() ->
            bad(
                interpreter,
                ("is for " + machine + " with " + libc)
                    + ", and --root supports only x86_64 and aarch64 with glibc 2.17 or newer"));
  }

  private static AsamanException bad(Interpreter interpreter, String what) {
    return interpreter.refusal(what, "name another root or another --python");
  }
}
