package org.asaman.check.venv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.host.process.OperatingSystem;

/// Parses the shebang of an installed script, and checks that the shebang runs the virtual
/// environment's own Python.
record InstalledScriptShebangParser(VirtualEnvironment environment) {
  /// Matches a shebang that fits the kernel's limit of 255 bytes. A shell runs a file with a longer
  /// one as a shell script.
  private static final Pattern DIRECT_SHEBANG_PATTERN = Pattern.compile("#!([^\r\n]{1,250})\r?\n");

  /// Matches the `/bin/sh` wrapper that installers write when the path to Python is too long for a
  /// shebang or contains spaces.
  private static final Pattern SHELL_WRAPPER_PATTERN =
      Pattern.compile("#!/bin/sh\n'{3}exec' ([^\r\n]+) \"\\$0\" \"\\$@\"\n' '{3}\n");

  /// The shell expressions that scripts use to find their own directory in an environment created
  /// by `uv venv --relocatable`.
  private static final List<String> SCRIPT_DIRECTORY_EXPRESSIONS =
      List.of(
          "\"$(dirname -- \"$(realpath -- \"$0\")\")\"/",
          "\"$(CDPATH= cd -- \"$(dirname -- \"$0\")\" && echo \"$PWD\")\"/");

  private static final Pattern PYTHON_COMMAND_PATTERN =
      Pattern.compile("(.*?)(pythonw?[0-9.]*t?(?:\\.exe)?)(['\"]?)");

  /// Matches an absolute Unix or Windows path without special characters such as quotes or `$`. The
  /// kernel, the shell and Python all read such a Unix path as one word.
  private static final Pattern PLAIN_PATH_PATTERN =
      Pattern.compile("(?U)([A-Za-z]:\\\\[\\w\\\\.~ -]+|/[\\w/.+@-]+)");

  /// Returns the content that follows a script's shebang, or empty if the script does not use the
  /// virtual environment's Python.
  Optional<byte[]> readBody(String path) {
    return readBody(path, "");
  }

  /// Returns an installed script with its shebang replaced by the shebang of `originalScript`, so
  /// that the two can be compared. Returns empty if the installed script does not use the virtual
  /// environment's Python.
  Optional<byte[]> readWithOriginalShebang(String path, byte[] originalScript) {
    String text = FileContentClassifier.decodeLatin1(originalScript);
    String originalShebang = text.substring(0, text.indexOf('\n') + 1);
    String interpreterOptions =
        originalShebang.stripTrailing().replaceFirst("^#!.*?python\\S*", "");
    return readBody(path)
        .or(() -> readBody(path, interpreterOptions))
        .map(body ->
            (originalShebang + FileContentClassifier.decodeLatin1(body))
                .getBytes(StandardCharsets.ISO_8859_1));
  }

  private Optional<byte[]> readBody(String path, String interpreterOptions) {
    byte[] script = environment.files().readBytes(path).orElse(new byte[0]);
    Matcher shebang = SHELL_WRAPPER_PATTERN.matcher(FileContentClassifier.decodeLatin1(script));
    boolean usesShellWrapper = shebang.lookingAt();
    if (!(usesShellWrapper || shebang.usePattern(DIRECT_SHEBANG_PATTERN).lookingAt())
        || !shebang.group(1).endsWith(interpreterOptions)) {
      return Optional.empty();
    }
    String command =
        new String(
            script,
            shebang.start(1),
            shebang.group(1).length() - interpreterOptions.length(),
            UTF_8);
    return isEnvironmentPython(command, usesShellWrapper)
        ? Optional.of(Arrays.copyOfRange(script, shebang.end(), script.length))
        : Optional.empty();
  }

  private boolean isEnvironmentPython(String command, boolean usesShellWrapper) {
    Matcher commandMatcher = PYTHON_COMMAND_PATTERN.matcher(command);
    if (!commandMatcher.matches()
        || !environment
            .files()
            .hasFile(VirtualEnvironment.scriptsDirectory() + commandMatcher.group(2))) {
      return false;
    }
    String directory = commandMatcher.group(1);
    String quote = commandMatcher.group(3);
    if (usesShellWrapper
        && SCRIPT_DIRECTORY_EXPRESSIONS.stream()
            .anyMatch(expression -> directory.equals(expression + quote))) {
      return true;
    }
    return (usesShellWrapper || quote.isEmpty() || OperatingSystem.isWindows())
        && directory.startsWith(quote)
        && isEnvironmentScriptsDirectory(
            directory.substring(quote.length()).replace("'\"'\"'", "'"));
  }

  /// Returns true if `directory` is this virtual environment's `bin` directory (`Scripts` on
  /// Windows).
  private boolean isEnvironmentScriptsDirectory(String directory) {
    try {
      // Compare directories, not interpreters. The same interpreter started from another directory
      // would use another environment.
      Path scriptsDirectory = Path.of(directory);
      Path root = scriptsDirectory.resolveSibling("");
      boolean isEnvironmentRoot =
          root.equals(environment.realRoot())
              || root.equals(environment.root().toAbsolutePath().normalize());
      return directory.endsWith(scriptsDirectory.getFileSystem().getSeparator())
          && scriptsDirectory.endsWith(VirtualEnvironment.scriptsDirectory())
          && (isEnvironmentRoot
              || (PLAIN_PATH_PATTERN.matcher(directory).matches()
                  && root.isAbsolute()
                  && Stream.of(root, root.normalize())
                      .map(PathCanonicalizer::of)
                      .allMatch(environment.realRoot()::equals)));
    } catch (InvalidPathException _) {
      return false;
    }
  }
}
