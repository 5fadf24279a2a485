package org.asaman.check.input.venv;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.resource.ClasspathResources;

/// The files of the guard, which `asaman sync` puts into `site-packages`. The guard belongs to no
/// package, so no installer removes it.
///
/// Users' environments keep these files. If you change one, [#isCode] must still know the old one.
public final class GuardFiles {
  public static final String PACKAGE = "_asaman_guard/";

  /// Lists what the guard protects. Python never runs this file.
  public static final String STATE = PACKAGE + "state.txt";

  /// Has the number of installed packages, the sum of some files' modification times, and the paths
  /// of those files. While both numbers hold, the guard checks nothing else.
  public static final String TIMES = PACKAGE + "times.txt";

  /// Python runs `.pth` files in the order of their names, so this one runs before the others.
  public static final String STARTUP_FILE = "0-asaman-guard.pth";

  /// The content of the `INSTALLER` file of each package that a sync has installed and checked.
  public static final String INSTALLER = "asaman\n";

  /// Runs `start.py` once, although Python reads the `.pth` files of an environment twice. The
  /// function of Python that runs this line has the variable `sitedir`.
  private static final String STARTUP_LINE =
      """
      import os, sys; hasattr(sys, "_asaman_guard") or (setattr(sys, "_asaman_guard", True), \
      start := os.open(sitedir + "/_asaman_guard/start.py", os.O_RDONLY), \
      text := os.read(start, 4096), os.close(start), exec(text, {"sitedir": sitedir}))
      """;

  /// The SHA-256 of each file as asaman 2.0.0 installed it.
  private static final Map<String, String> OLD_CODE =
      Map.of(
          PACKAGE + "__init__.py",
              "5829f4dfe51047d843e6d5d60bc8ad75d249d90262c7fd97b436fcf5301efe7d",
          PACKAGE + "locks.py", "8d091898cb9507f42063d34fcf54f594832425b236c3fe48539425048be59bef",
          PACKAGE + "refusal.py",
              "b7c974fcd896d94fcf3c2d5da71557bf80e34599acff4f6e403f7a097e8cf893",
          PACKAGE + "start.py", "9a5bb67a9899c359f9f2e341b2ca8056ab5d1fd51706ec9e75d491fe1de87163");

  private static final SequencedMap<String, String> CODE = readCode();

  private GuardFiles() {}

  private static SequencedMap<String, String> readCode() {
    SequencedMap<String, String> code = new LinkedHashMap<>();
    for (String name : List.of("locks.py", "refusal.py", "__init__.py", "start.py")) {
      code.put(PACKAGE + name, ClasspathResources.text("proof/input/venv/" + PACKAGE + name));
    }
    code.put(STARTUP_FILE, STARTUP_LINE);
    return code;
  }

  /// Returns the text of each file by its path. The start-up file comes last.
  public static Map<String, String> code() {
    return CODE;
  }

  /// Returns true if a file at this path in `site-packages` is the guard's unchanged code.
  public static boolean isCode(String path, String sha256) {
    String text = CODE.get(path);
    return text != null
        && (Digest.ofUtf8(text).hash().equals(sha256) || sha256.equals(OLD_CODE.get(path)));
  }

  public static boolean isData(String path) {
    return path.equals(STATE) || path.equals(TIMES);
  }

  public static boolean hasPath(String path) {
    return isData(path) || CODE.containsKey(path);
  }
}
