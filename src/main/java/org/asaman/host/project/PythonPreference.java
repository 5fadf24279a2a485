package org.asaman.host.project;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.RequestedPythonVersion;

/// The Python versions that a project file asks for. A command uses one of them if it can.
/// Otherwise it warns and continues with another Python.
///
/// @param displayName the text for messages, such as `Python 3.12` or `Python >=3.12`
/// @param minors the acceptable minor versions, oldest first
public record PythonPreference(
    Path file, String displayName, String implementation, List<String> minors) {
  private static final String CPYTHON = "cpython";

  public static PythonPreference of(RequestedPythonVersion version) {
    return new PythonPreference(
        version.file(), version.displayName(), version.implementation(), version.minors());
  }

  static PythonPreference of(Path file, List<String> minors) {
    return new PythonPreference(file, "Python " + String.join(" or ", minors), CPYTHON, minors);
  }

  static PythonPreference of(Path file, VersionSpecifierSet range) {
    return new PythonPreference(
        file, "Python " + range, CPYTHON, PythonVersionName.minorsIn(range));
  }

  /// Returns a copy that accepts only the version `minor`.
  public PythonPreference narrowedTo(String minor) {
    return new PythonPreference(file, displayName, implementation, List.of(minor));
  }

  /// Returns a copy without the versions that `allowed` excludes.
  PythonPreference within(PythonPreference allowed) {
    return new PythonPreference(
        file,
        displayName,
        implementation,
        minors.stream()
            .filter(minor ->
                allowed.minors.contains(minor)
                    || allowed.minors.contains(PythonVersionName.of(minor).languageVersion()))
            .toList());
  }

  /// Whether this names one version, and not a range.
  public boolean isExact() {
    return minors.size() == 1;
  }

  /// Returns true if `python` is acceptable. An exact version must also match the implementation
  /// and the build variant, such as free-threaded. A range checks only the minor version.
  public boolean accepts(PythonInterpreter python) {
    return isExact()
        ? python.implementation().equals(implementation) && minors.contains(python.name().minor())
        : minors.contains(python.minorVersion()) || minors.contains(python.name().minor());
  }

  /// Returns the acceptable versions that hermetic builds support, oldest first.
  public List<String> hermeticMinors() {
    return minors.stream()
        .filter(minor ->
            implementation.equals(CPYTHON) && PythonVersionName.of(minor).supportsHermeticBuilds())
        .toList();
  }

  /// Returns `fallback` if it is acceptable. Otherwise returns an acceptable installed Python, with
  /// a note that explains the choice. If none is installed, warns and returns `fallback`.
  public PythonInterpreter select(
      PythonInterpreter fallback,
      Supplier<List<PythonInterpreter>> installed,
      ProgressListener listener) {
    if (accepts(fallback)) {
      return fallback;
    }
    Optional<PythonInterpreter> python = installed.get().stream().filter(this::accepts).findFirst();
    python.ifPresentOrElse(
        found -> listener.note(usedNote(found.name().minor())),
        () -> listener.warn(missingWarning(fallback.name().minor())));
    return python.orElse(fallback);
  }

  /// Returns a note that says which file selected this run's Python version.
  public Message usedNote(String minor) {
    return Message.of(
        "using Python %s, because %s requests %s"
            .formatted(
                minor, displayPath(), displayName.equals("Python " + minor) ? "it" : displayName));
  }

  /// Returns a warning that this run does not use the requested version. The caller adds the cause.
  public Message ignoredWarning(String usedMinor) {
    return Message.of(
        "%s requests %s, but this run uses Python %s"
            .formatted(displayPath(), displayName, usedMinor));
  }

  public Message notHermeticWarning(String usedMinor) {
    return ignoredWarning(usedMinor)
        .withCause("hermetic builds do not support that Python")
        .withHints(Hint.of("request another Python in that file, or set `hermetic = false`"));
  }

  public Message missingWarning(String usedMinor) {
    return ignoredWarning(usedMinor)
        .withCause("no matching interpreter was found")
        .withHints(
            minors.stream()
                .limit(1)
                .map(minor -> implementation.equals(CPYTHON) ? minor : implementation + "@" + minor)
                .map(name ->
                    Hint.command("install one, for example with", "uv", "python", "install", name))
                .toList());
  }

  private Path displayPath() {
    Path current = Path.of("").toAbsolutePath();
    return file.startsWith(current) ? current.relativize(file) : file;
  }
}
