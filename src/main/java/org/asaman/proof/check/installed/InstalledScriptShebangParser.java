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
  private static final int MOST_PATH = 230;

  private static final Pattern DIRECT = Pattern.compile("#!([^\r\n]+)\r?\n");

  /// For paths that are long or have spaces, the shell starts Python.
  private static final Pattern BY_SHELL =
      Pattern.compile("#!/bin/sh\n'{3}exec' ([^\r\n]+) \"\\$0\" \"\\$@\"\n' '{3}\n");

  /// How `uv venv --relocatable` makes a script find its own folder.
  private static final List<String> OWN_FOLDER =
      List.of(
          "\"$(dirname -- \"$(realpath -- \"$0\")\")\"/",
          "\"$(CDPATH= cd -- \"$(dirname -- \"$0\")\" && echo \"$PWD\")\"/");

  private static final Pattern PROGRAM =
      Pattern.compile("(.*?)(pythonw?[0-9.]*t?(?:\\.exe)?)(['\"]?)");

  /// The kernel, the shell and Python all read such a path as one word.
  private static final Pattern PLAIN_PATH =
      Pattern.compile("(?U)([A-Za-z]:\\\\[\\w\\\\.~ -]+|/[\\w/.+@-]+)");

  /// What follows the start of a script; empty if that runs anything but the environment's Python.
  Optional<byte[]> body(String path) {
    return body(path, "");
  }

  /// An installed script with the first line of its original; empty as for [#body].
  Optional<byte[]> restore(String path, byte[] original) {
    String text = FileContentClassifier.text(original);
    String first = text.substring(0, text.indexOf('\n') + 1);
    String options = first.stripTrailing().replaceFirst("^#!.*?python\\S*", "");
    return body(path)
        .or(() -> body(path, options))
        .map(body ->
            (first + FileContentClassifier.text(body)).getBytes(StandardCharsets.ISO_8859_1));
  }

  private Optional<byte[]> body(String path, String options) {
    byte[] script = environment.files().content(path).orElse(new byte[0]);
    Matcher start = BY_SHELL.matcher(FileContentClassifier.text(script));
    boolean byShell = start.lookingAt();
    if (!(byShell || start.usePattern(DIRECT).lookingAt()) || !start.group(1).endsWith(options)) {
      return Optional.empty();
    }
    String command =
        new String(script, start.start(1), start.group(1).length() - options.length(), UTF_8);
    return isOwnPython(command, byShell)
        ? Optional.of(Arrays.copyOfRange(script, start.end(), script.length))
        : Optional.empty();
  }

  private boolean isOwnPython(String command, boolean byShell) {
    Matcher program = PROGRAM.matcher(command);
    if (!program.matches()
        || !environment.files().has(VirtualEnvironment.bin() + program.group(2))) {
      return false;
    }
    String folder = program.group(1);
    String quote = program.group(3);
    if (byShell && OWN_FOLDER.stream().anyMatch(form -> folder.equals(form + quote))) {
      return true;
    }
    return (byShell || quote.isEmpty() || OperatingSystem.isWindows())
        && folder.startsWith(quote)
        && isOwnBin(folder.substring(quote.length()).replace("'\"'\"'", "'"));
  }

  /// Python finds its environment by this path, so a link to the same program does not do.
  private boolean isOwnBin(String folder) {
    try {
      Path bin = Path.of(folder);
      Path root = bin.resolveSibling("");
      boolean known =
          root.equals(environment.realRoot())
              || root.equals(environment.root().toAbsolutePath().normalize());
      return folder.endsWith(bin.getFileSystem().getSeparator())
          && bin.endsWith(VirtualEnvironment.bin())
          && (known
              || (PLAIN_PATH.matcher(folder).matches()
                  && root.isAbsolute()
                  && folder.length() < MOST_PATH
                  && Stream.of(root, root.normalize())
                      .map(PathCanonicalizer::of)
                      .allMatch(environment.realRoot()::equals)));
    } catch (InvalidPathException _) {
      return false;
    }
  }
}
