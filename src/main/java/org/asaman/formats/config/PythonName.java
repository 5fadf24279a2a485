package org.asaman.formats.config;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.Version;

/// A Python as uv names it: `3.14`, `3.14.2`, or `3.14t` for the free-threaded build.
///
/// @param version the name without its `t`
public record PythonName(String version, boolean freeThreaded) {
  /// Sorts names by age. A standard Python comes before the free-threaded one of its version.
  public static final Comparator<String> OLDEST_FIRST =
      Comparator.comparing((String name) -> Version.parse(of(name).version))
          .thenComparing(name -> of(name).freeThreaded);

  private static final Pattern PROGRAM = Pattern.compile("(?:python)?(3\\.\\d{1,2}(?:\\.\\d+)?t?)");

  public static PythonName of(String name) {
    boolean freeThreaded = name.endsWith("t");
    return new PythonName(freeThreaded ? name.substring(0, name.length() - 1) : name, freeThreaded);
  }

  /// Whether the settings accept this name.
  public static boolean isValid(String name) {
    return name.matches("3\\.[1-9]\\d?(\\.\\d{1,2}((a|b|rc)\\d)?)?t?");
  }

  /// Returns `3.13` for an option such as `python3.13` or `3.13.1`, and empty for a path.
  public static Optional<String> minorIn(String program) {
    return Optional.of(PROGRAM.matcher(program))
        .filter(Matcher::matches)
        .map(match -> of(match.group(1)).minor());
  }

  /// The value of the marker `python_version`, which is the same for both builds.
  public String languageVersion() {
    return version.replaceFirst("^([^.]*\\.[^.]*)\\..*", "$1");
  }

  /// The name without a patch release, such as `3.14t`. A lock has one target for each.
  public String minor() {
    return new PythonName(languageVersion(), freeThreaded).toString();
  }

  /// The ABI tag of its extension modules, such as `cp314t`.
  public String abi() {
    return "cp" + minor().replace(".", "");
  }

  @Override
  public String toString() {
    return version + (freeThreaded ? "t" : "");
  }
}
