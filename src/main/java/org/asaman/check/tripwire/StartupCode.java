package org.asaman.check.tripwire;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.wheel.FileKind;

/// The code that a `.pth` or `.start` file makes Python run whenever it starts.
final class StartupCode {
  /// Stands for all such files among the names of modules. No `import` can name it.
  static final String NAME = "(start-up)";

  private static final Pattern ENTRY_POINT_PATTERN =
      Pattern.compile("([\\w.]+)\\s*:\\s*([\\w.]+)", Pattern.UNICODE_CHARACTER_CLASS);

  private StartupCode() {}

  static boolean isIn(String path) {
    return FileKind.isPthOrStartFile(path) && FileKind.runsAtPythonStartup(path);
  }

  /// Returns a module that does the same as the file, with each statement on its original line.
  static String toModule(String path, String text) {
    return Pattern.compile("\\R|[\\x1c-\\x1e]")
        .splitAsStream(text.replace("\uFEFF", ""))
        .map(String::strip)
        .map(line -> path.endsWith(".pth") ? keepImport(line) : toCall(line))
        .collect(Collectors.joining("\n"));
  }

  private static String keepImport(String line) {
    return line.startsWith("import ") || line.startsWith("import\t") ? line : "";
  }

  private static String toCall(String line) {
    Matcher entry = ENTRY_POINT_PATTERN.matcher(line);
    return entry.matches()
        ? "import %1$s; %1$s.%2$s()".formatted(entry.group(1), entry.group(2))
        : "";
  }
}
