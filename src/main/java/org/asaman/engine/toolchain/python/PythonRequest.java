package org.asaman.engine.toolchain.python;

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
import org.asaman.formats.config.PythonName;
import org.asaman.formats.project.ProjectFiles;

/// The Python that a file of a project asks for. Such files are untrusted: they give a version, and
/// never a program to run.
///
/// @param version such as `3`, `3.12` or `3.12.4`
public record PythonRequest(
    Path file, String implementation, String version, boolean freeThreaded) {
  private static final int LIMIT = 64 << 10;
  private static final String CPYTHON = "cpython";
  private static final Pattern NAME =
      Pattern.compile(
          "(?:python|(cpython|pypy|graalpy))?[-@]?([23](?:\\.\\d{1,3}){0,2})(?:(?:a|b|rc)\\d+)?(t|\\+freethreaded)?(?:[-./].*)?");

  /// Reads `pyvenv.cfg`; empty if there is none, or it states no version.
  public static Optional<PythonRequest> ofEnvironment(Path folder) {
    Path file = folder.resolve("pyvenv.cfg");
    Map<String, String> values = new HashMap<>();
    lines(file)
        .map(line -> line.split("=", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> values.put(pair[0].strip(), pair[1].strip()));
    return parse(
            file,
            values.getOrDefault("implementation", "")
                + values.getOrDefault("version_info", values.getOrDefault("version", "")))
        .map(found ->
            new PythonRequest(
                file,
                Files.isDirectory(folder.resolve("lib/pypy" + found.minor()))
                    ? "pypy"
                    : found.implementation(),
                found.version(),
                Files.isDirectory(folder.resolve("lib/python" + found.minor() + "t"))));
  }

  /// Reads `.python-version`; empty if its first entry is no version.
  public static Optional<PythonRequest> ofVersionFile(Path file) {
    return lines(file).findFirst().flatMap(line -> parse(file, line.split("\\s", 2)[0]));
  }

  /// Whether the interpreter takes the same wheels. Its patch version may differ.
  public boolean accepts(Interpreter python) {
    return python.implementation().equals(implementation)
        && (python.minorVersion() + ".").startsWith(pythonName().languageVersion() + ".")
        && freeThreaded == python.isFreeThreaded();
  }

  /// Such as `Python 3.13t`.
  public String name() {
    return (implementation.equals(CPYTHON) ? "Python" : implementation) + " " + minor();
  }

  public PythonName pythonName() {
    return new PythonName(version, freeThreaded);
  }

  /// Such as `3.14` or `3.14t`.
  public String minor() {
    return pythonName().minor();
  }

  /// Empty if the text from this file is no version.
  public static Optional<PythonRequest> parse(Path file, String text) {
    return Optional.of(NAME.matcher(text.toLowerCase(Locale.ROOT)))
        .filter(Matcher::matches)
        .map(found ->
            new PythonRequest(
                file,
                Objects.requireNonNullElse(found.group(1), CPYTHON),
                found.group(2),
                found.group(3) != null));
  }

  private static Stream<String> lines(Path file) {
    return ProjectFiles.readPrefix(file, LIMIT)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("#"));
  }
}
