package org.asaman.formats.config;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// A Python version in uv's notation: `3.14`, `3.14.2`, or `3.14t` for the free-threaded build.
///
/// @param version the version without the `t` suffix
public record PythonVersionName(String version, boolean freeThreaded) {
  /// Sorts names by ascending version. The standard build comes before the free-threaded build of
  /// the same version.
  public static final Comparator<String> OLDEST_FIRST =
      Comparator.comparing((String name) -> Version.parse(of(name).version))
          .thenComparing(name -> of(name).freeThreaded);

  /// The minor versions that hermetic builds support, oldest first, with those of the coming years.
  /// Tools such as auditwheel do not run on older ones.
  public static final List<String> HERMETIC_VERSIONS =
      IntStream.range(10, 40).mapToObj(minor -> "3." + minor).toList();

  /// The patch number that stands for the newest release of a minor version.
  public static final int NEWEST_PATCH = 99;

  private static final Pattern EXECUTABLE_NAME_PATTERN =
      Pattern.compile("(?:python)?(3\\.\\d{1,2}(?:\\.\\d+)?t?)");

  public static PythonVersionName of(String name) {
    boolean freeThreaded = name.endsWith("t");
    return new PythonVersionName(
        freeThreaded ? name.substring(0, name.length() - 1) : name, freeThreaded);
  }

  /// Returns the oldest Python that hermetic builds support: `3.10`, or `3.13t` if free-threaded.
  public String oldestHermetic() {
    return freeThreaded ? "3.13t" : HERMETIC_VERSIONS.getFirst();
  }

  public boolean supportsHermeticBuilds() {
    return OLDEST_FIRST.compare(toString(), oldestHermetic()) >= 0;
  }

  /// Returns true if `name` is a valid Python version for a settings file, such as `3.12`,
  /// `3.14.0rc1` or `3.14t`.
  public static boolean isValid(String name) {
    return name.matches("3\\.[1-9]\\d?(\\.\\d{1,2}((a|b|rc)\\d)?)?t?");
  }

  /// Returns `3.13` for a `--python` value such as `python3.13` or `3.13.1`, and empty for a path.
  public static Optional<String> parseMinorVersion(String executable) {
    return Optional.of(EXECUTABLE_NAME_PATTERN.matcher(executable))
        .filter(Matcher::matches)
        .map(match -> of(match.group(1)).minor());
  }

  /// Returns the value of the `python_version` marker, such as `3.14` for both `3.14.2` and
  /// `3.14t`.
  public String languageVersion() {
    int secondDot = version.indexOf('.', version.indexOf('.') + 1);
    return secondDot < 0 ? version : version.substring(0, secondDot);
  }

  /// Whether this Python's minor version is later than `minor`, such as `3.14`.
  public boolean isAfter(String minor) {
    return OLDEST_FIRST.compare(languageVersion(), minor) > 0;
  }

  /// Returns the version without its patch number. For example, `3.14.2t` becomes `3.14t`.
  public String minor() {
    return new PythonVersionName(languageVersion(), freeThreaded).toString();
  }

  /// Returns the highest patch release of this minor version that `range` allows. The release need
  /// not exist, as with `3.12.99`. Returns empty if `range` allows none.
  public Optional<String> newestPatchIn(VersionSpecifierSet range) {
    // A range can only start or end at a number that it names.
    IntStream limits =
        Stream.of(range.toString().split("\\D+"))
            .filter(number -> !number.isEmpty() && number.length() <= 2)
            .mapToInt(Integer::parseInt)
            .flatMap(number -> IntStream.of(number, Math.max(0, number - 1)));
    return IntStream.concat(IntStream.of(NEWEST_PATCH, 0), limits)
        .boxed()
        .distinct()
        .sorted(Comparator.reverseOrder())
        .map(patch -> languageVersion() + "." + patch)
        .filter(release -> range.contains(Version.parse(release)))
        .findFirst();
  }

  /// Returns the minor versions, from 3.8 on, that have a patch release in `range`. Oldest first.
  public static List<String> minorsIn(VersionSpecifierSet range) {
    return Stream.concat(Stream.of("3.8", "3.9"), HERMETIC_VERSIONS.stream())
        .filter(minor -> of(minor).newestPatchIn(range).isPresent())
        .toList();
  }

  /// Returns the ABI tag of this Python's extension modules, such as `cp314t`.
  public String abi() {
    return "cp" + minor().replace(".", "");
  }

  @Override
  public String toString() {
    return version + (freeThreaded ? "t" : "");
  }
}
