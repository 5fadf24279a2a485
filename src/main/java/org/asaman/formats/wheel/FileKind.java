package org.asaman.formats.wheel;

import static org.asaman.formats.wheel.WheelPath.DATA_DIRECTORY_REGEX;

import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.text.ParseMemo;

/// Classifies a file in a wheel by its path. The first constant that matches wins.
public enum FileKind {
  /// A file that Python runs whenever it starts, such as `hook.pth` or `sitecustomize.py`.
  STARTUP(
      "(?s)("
          + DATA_DIRECTORY_REGEX
          + "(purelib|platlib|data(/.*-packages)?)/)?"
          + FileKind.STARTUP_FILE_REGEX),
  MODULE("(?is).*\\.pyw?"),
  BYTECODE("(?is).*\\.py[co]"),
  /// A shared library or a program. See [MachineCode] for narrower tests, and for tests that read
  /// the file's content.
  MACHINE_CODE("(?is).*\\.(pyd|so(\\.[0-9.]+)?|dll|dylib|exe|wasm)"),
  /// Anything else that can run code, such as a script, an importable archive or a pickle.
  OTHER_CODE(
      "(?is).*\\.(pyz|pth|start|sh|bat|ps1|[cm]?js|jar|egg|whl|zip|pkl|pickle)|"
          + DATA_DIRECTORY_REGEX
          + "(scripts|data/bin)/.*|.*-info/entry_points\\.txt"),
  METADATA(WheelPath.DIST_INFO_REGEX),
  DATA("(?s).*");

  private static final String STARTUP_FILE_REGEX =
      "([^/]*\\.(pth|start)|(__pycache__/)?(site|user)customize[./].*)";

  private static final ParseMemo<FileKind> KINDS = new ParseMemo<>(FileKind::classify);

  private final Pattern pattern;

  FileKind(String regex) {
    pattern = Pattern.compile(regex);
  }

  public static FileKind of(String path) {
    return KINDS.parse(path);
  }

  private static FileKind classify(String path) {
    return Stream.of(values()).filter(kind -> kind.matches(path)).findFirst().orElseThrow();
  }

  private boolean matches(String path) {
    return pattern.matcher(path).matches();
  }

  public static boolean runsAtPythonStartup(String path) {
    return STARTUP.matches(path);
  }

  /// Like [#runsAtPythonStartup], but for a file such as `src/hook.pth` whose destination is
  /// unknown. Any of its parent directories could end up as `site-packages`.
  public static boolean mayRunAtPythonStartup(String path) {
    return path.matches("(?s)(.*/)?" + STARTUP_FILE_REGEX);
  }

  /// Returns true for a module such as `_virtualenv`, which a `.pth` file of virtualenv, uv or
  /// setuptools imports. Such a module runs at Python startup, but is not classified as [#STARTUP].
  public static boolean isImportedAtPythonStartup(String moduleName) {
    return moduleName.matches("_virtualenv|_distutils_hack|__editable__.*");
  }

  /// Returns true for `.pth` and `.start` files, which Python reads from `site-packages` line by
  /// line at startup.
  public static boolean isPthOrStartFile(String path) {
    return path.endsWith(".pth") || path.endsWith(".start");
  }

  /// Returns true for the bytecode that build backends leave out of a wheel. Unlike [#BYTECODE],
  /// this matches every file in `__pycache__`, but no `.pyo` file elsewhere.
  public static boolean isPycOrInPycache(String path) {
    return path.endsWith(".pyc") || ("/" + path).contains("/__pycache__/");
  }
}
