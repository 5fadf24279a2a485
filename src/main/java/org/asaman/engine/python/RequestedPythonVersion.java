package org.asaman.engine.python;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.project.ProjectDependencyFiles;

/// The Python version requested by a project file such as `.python-version`. These files are
/// untrusted, so they can select a version but never a program to run.
///
/// @param version such as `3`, `3.12` or `3.12.4`
public record RequestedPythonVersion(
    Path file, String implementation, String version, boolean freeThreaded) {
  private static final int MAX_FILE_BYTES = 64 << 10;
  private static final String CPYTHON = "cpython";
  private static final Pattern REQUEST_PATTERN =
      Pattern.compile(
          "(?:python|(cpython|pypy|graalpy))?[-@]?([23](?:\\.\\d{1,3}){0,2})(?:(?:a|b|rc)\\d+)?(t|\\+freethreaded)?(?:[-./].*)?");

  /// Reads the Python version from a virtual environment's `pyvenv.cfg`. Returns empty if the file
  /// or the version is missing.
  public static Optional<RequestedPythonVersion> fromVirtualEnvironment(Path folder) {
    Path file = folder.resolve("pyvenv.cfg");
    Map<String, String> values = new HashMap<>();
    readLines(file)
        .map(line -> line.split("=", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> values.put(pair[0].strip(), pair[1].strip()));
    return parse(
            file,
            values.getOrDefault("implementation", "")
                + values.getOrDefault("version_info", values.getOrDefault("version", "")))
        .map(request ->
            new RequestedPythonVersion(
                file,
                Files.isDirectory(folder.resolve("lib/pypy" + request.minor()))
                    ? "pypy"
                    : request.implementation(),
                request.version(),
                Files.isDirectory(folder.resolve("lib/python" + request.minor() + "t"))));
  }

  /// Reads a `.python-version` file. Returns empty if its first entry is not a version.
  public static Optional<RequestedPythonVersion> fromVersionFile(Path file) {
    return readLines(file).findFirst().flatMap(line -> parse(file, line.split("\\s", 2)[0]));
  }

  /// Returns true if the interpreter is the requested Python. Ignores the patch version, which does
  /// not affect wheel compatibility.
  public boolean accepts(PythonInterpreter python) {
    return python.implementation().equals(implementation)
        && (python.minorVersion() + ".").startsWith(pythonName().languageVersion() + ".")
        && freeThreaded == python.isFreeThreaded();
  }

  /// Returns a name for messages, such as `Python 3.13t`.
  public String displayName() {
    return (implementation.equals(CPYTHON) ? "Python" : implementation) + " " + minor();
  }

  public PythonVersionName pythonName() {
    return new PythonVersionName(version, freeThreaded);
  }

  /// Returns the version without its patch number, such as `3.14` or `3.14t`.
  public String minor() {
    return pythonName().minor();
  }

  /// Parses a request such as `3.12` or `pypy@3.10`. Returns empty if the text is not a version.
  ///
  /// @param file the file that the text came from
  public static Optional<RequestedPythonVersion> parse(Path file, String text) {
    return Optional.of(REQUEST_PATTERN.matcher(text.toLowerCase(Locale.ROOT)))
        .filter(Matcher::matches)
        .map(matcher ->
            new RequestedPythonVersion(
                file,
                Objects.requireNonNullElse(matcher.group(1), CPYTHON),
                matcher.group(2),
                matcher.group(3) != null));
  }

  private static Stream<String> readLines(Path file) {
    return ProjectDependencyFiles.readPrefix(file, MAX_FILE_BYTES)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("#"));
  }
}
