package org.asaman.host.python;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// The Python version requested by a project file such as `.python-version`. These files are
/// untrusted, so they can select a version but never a program to run.
///
/// @param version the requested version, such as `3`, `3.12` or `3.12.4`. It is `3` if `range`
///   allows several minor versions
/// @param range the requested range, such as `>=3.12,<3.14`, or `ANY` if the file has a single
///   version
public record RequestedPythonVersion(
    Path file,
    String implementation,
    String version,
    boolean freeThreaded,
    VersionSpecifierSet range) {
  /// The names of the files that pin a project's Python. uv reads the first one that exists.
  public static final List<String> VERSION_FILE_NAMES =
      List.of(".python-version", ".python-versions");

  private static final int MAX_FILE_BYTES = 64 << 10;
  private static final int MAX_REQUEST_CHARS = 200;
  private static final String CPYTHON = "cpython";
  private static final Map<String, String> IMPLEMENTATIONS_BY_ALIAS =
      Map.of("python", CPYTHON, "cp", CPYTHON, "pp", "pypy", "gp", "graalpy");
  private static final String IMPLEMENTATION =
      "(?<implementation>python|cpython|pypy|graalpy|cp|pp|gp)?[-@]?";
  private static final String VARIANT = "(?:(?<threading>t|\\+freethreaded)|\\+gil)?";
  private static final Pattern VERSION_PATTERN =
      Pattern.compile(
          IMPLEMENTATION
              + "(?<version>[23](?:\\.\\d{1,3}){0,2}|3\\d{1,2})(?:(?:a|b|rc)\\d+)?"
              + VARIANT
              + "(?:[-./].*)?");
  private static final Pattern RANGE_PATTERN =
      Pattern.compile(IMPLEMENTATION + "(?<range>[<>=!~].*?)" + VARIANT);

  public RequestedPythonVersion(
      Path file, String implementation, String version, boolean freeThreaded) {
    this(file, implementation, version, freeThreaded, VersionSpecifierSet.ANY);
  }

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

  /// Reads the first entry of a `.python-version` file. Returns empty unless it is a version or a
  /// version range.
  public static Optional<RequestedPythonVersion> fromVersionFile(Path file) {
    // pyenv allows several versions on one line (`3.12 3.11`), so take only the first word. Do not
    // split a range, which may contain spaces (`>=3.12, <3.14`).
    return readLines(file)
        .findFirst()
        .map(line ->
            line.replaceFirst("(?i)^(any|default|cpython)$", "3")
                .replaceFirst("(?i)^(pypy|graalpy)$", "$1@3"))
        .map(line ->
            RANGE_PATTERN.matcher(line.toLowerCase(Locale.ROOT)).matches()
                ? line
                : line.split("\\s", 2)[0])
        .flatMap(request -> parse(file, request));
  }

  /// Returns true if the interpreter is the requested Python. Ignores the patch version, which does
  /// not affect wheel compatibility.
  public boolean accepts(PythonInterpreter python) {
    return python.implementation().equals(implementation)
        && (python.minorVersion() + ".").startsWith(pythonName().languageVersion() + ".")
        && (!isRange() || minors().contains(python.name().minor()))
        && freeThreaded == python.isFreeThreaded();
  }

  /// Returns a name for messages, such as `Python 3.13t` or `Python >=3.12`.
  public String displayName() {
    return (implementation.equals(CPYTHON) ? "Python" : implementation)
        + " "
        + (range.equals(VersionSpecifierSet.ANY) ? minor() : range + (freeThreaded ? "t" : ""));
  }

  public PythonVersionName pythonName() {
    return new PythonVersionName(version, freeThreaded);
  }

  /// Returns the version without its patch number, such as `3.14` or `3.14t`.
  public String minor() {
    return pythonName().minor();
  }

  /// Returns true if the request is a range that allows several minor versions, such as `>=3.12`.
  /// Use [#narrowedTo] to choose one.
  public boolean isRange() {
    return !range.equals(VersionSpecifierSet.ANY) && !version.contains(".");
  }

  /// Returns the minor versions that satisfy this request, oldest first.
  public List<String> minors() {
    return isRange()
        ? PythonVersionName.minorsIn(range).stream()
            .map(minor -> new PythonVersionName(minor, freeThreaded).toString())
            .toList()
        : List.of(minor());
  }

  /// Chooses one minor version from a range: the first in `preferred` that the range allows. If
  /// there is none, `>=3.12,<3.14` gives its newest version (3.13), and an open range such as
  /// `>=3.12` gives its oldest. Returns `this` if the request is not a range.
  public RequestedPythonVersion narrowedTo(List<String> preferred) {
    List<String> minors = minors();
    boolean isOpenEnded = range.contains(PythonVersionName.HERMETIC_VERSIONS.getLast());
    return Stream.concat(
            preferred.stream(), Stream.of(isOpenEnded ? minors.getFirst() : minors.getLast()))
        .filter(minor -> isRange() && minors.contains(minor))
        .findFirst()
        .map(minor ->
            new RequestedPythonVersion(
                file, implementation, PythonVersionName.of(minor).version(), freeThreaded, range))
        .orElse(this);
  }

  /// Parses a request in uv's notation, such as `3.12`, `cp312`, `pypy@3.10` or `>=3.12,<3.14`.
  /// Returns empty for any other text, and for a range that allows no Python from 3.8 to 3.39.
  ///
  /// @param file the file that the text came from
  public static Optional<RequestedPythonVersion> parse(Path file, String text) {
    String request = text.toLowerCase(Locale.ROOT);
    Matcher exact = VERSION_PATTERN.matcher(request);
    if (exact.matches()) {
      String version = exact.group("version").replaceFirst("^3(?=\\d)", "3.");
      return Optional.of(of(file, exact, version, VersionSpecifierSet.ANY));
    }
    Matcher ranged = RANGE_PATTERN.matcher(request);
    if (request.length() > MAX_REQUEST_CHARS || !ranged.matches()) {
      return Optional.empty();
    }
    return ExceptionTranslator.tryParse(() -> VersionSpecifierSet.parse(ranged.group("range")))
        .flatMap(range -> {
          List<String> minors = PythonVersionName.minorsIn(range);
          return minors.stream()
              .findFirst()
              .map(oldest -> of(file, ranged, minors.size() == 1 ? oldest : "3", range));
        });
  }

  private static RequestedPythonVersion of(
      Path file, Matcher request, String version, VersionSpecifierSet range) {
    String name = Objects.requireNonNullElse(request.group("implementation"), CPYTHON);
    return new RequestedPythonVersion(
        file,
        IMPLEMENTATIONS_BY_ALIAS.getOrDefault(name, name),
        version,
        request.group("threading") != null,
        range);
  }

  private static Stream<String> readLines(Path file) {
    return ProjectDependencyFiles.readPrefix(file, MAX_FILE_BYTES)
        .lines()
        .map(String::strip)
        .filter(line -> !line.isEmpty() && !line.startsWith("#"));
  }
}
