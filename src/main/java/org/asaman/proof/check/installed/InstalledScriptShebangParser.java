package org.asaman.proof.check.installed;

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
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.proof.tree.FileContentClassifier;

/// The start of an installed script, where installers name the environment's own Python.
record InstalledScriptShebangParser(VirtualEnvironment environment) {
  /// The kernel cuts a first line at 255 bytes.
  private static final int MAX_SHEBANG_PATH_CHARS = 230;

  private static final Pattern DIRECT_SHEBANG_PATTERN = Pattern.compile("#!([^\r\n]+)\r?\n");

  /// For paths that are long or have spaces, the shell starts Python.
  private static final Pattern SHELL_WRAPPER_PATTERN =
      Pattern.compile("#!/bin/sh\n'{3}exec' ([^\r\n]+) \"\\$0\" \"\\$@\"\n' '{3}\n");

  /// How `uv venv --relocatable` makes a script find its own folder.
  private static final List<String> SCRIPT_DIRECTORY_EXPRESSIONS =
      List.of(
          "\"$(dirname -- \"$(realpath -- \"$0\")\")\"/",
          "\"$(CDPATH= cd -- \"$(dirname -- \"$0\")\" && echo \"$PWD\")\"/");

  private static final Pattern PYTHON_COMMAND_PATTERN =
      Pattern.compile("(.*?)(pythonw?[0-9.]*t?(?:\\.exe)?)(['\"]?)");

  /// The kernel, the shell and Python all read such a path as one word.
  private static final Pattern PLAIN_PATH_PATTERN =
      Pattern.compile("(?U)([A-Za-z]:\\\\[\\w\\\\.~ -]+|/[\\w/.+@-]+)");

  /// What follows the start of a script; empty if that runs anything but the environment's Python.
  Optional<byte[]> readBody(String path) {
    return readBody(path, "");
  }

  /// An installed script with the first line of its original; empty as for [#readBody].
  Optional<byte[]> readWithOriginalShebang(String path, byte[] original) {
    String text = FileContentClassifier.decodeLatin1(original);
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

  /// Python finds its environment by this path, so a link to the same program does not do.
  private boolean isEnvironmentScriptsDirectory(String directory) {
    try {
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
                  && directory.length() < MAX_SHEBANG_PATH_CHARS
                  && Stream.of(root, root.normalize())
                      .map(PathCanonicalizer::of)
                      .allMatch(environment.realRoot()::equals)));
    } catch (InvalidPathException _) {
      return false;
    }
  }
}
