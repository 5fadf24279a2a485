package org.asaman.build.steps.frontend;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageSettings;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.SyncedProjectHints;

/// The hints that several steps of a build share.
public final class BuildHints {
  public static final Hint READ_LOG = Hint.of("read the full log to find the cause");
  public static final Hint RAISE_TIMEOUT =
      Hint.of("to allow more time, pass `--timeout` with a number of seconds");
  public static final Hint REPORT_UPSTREAM = Hint.of("report this to the package's maintainers");
  public static final Hint TEST_MANUALLY =
      Hint.of("install the wheel and test it before you rely on it");
  public static final Hint CHECK_CACHE =
      Hint.of("check the cache's permissions and free space, or pass another `--cache-dir`");

  public static final Hint NON_HERMETIC =
      Hint.snippet(
          "or, to build with this machine's Python and libraries, set in asaman's `sync` table",
          List.of("hermetic = false"));

  /// A value for the `sources` setting, with placeholders for what only the user knows.
  public static final List<Map<String, Object>> SOURCES_TEMPLATE =
      List.of(
          new TreeMap<>(
              Map.of("url", "URL", "to", "PATH-IN-SDIST", "hashes", Map.of("sha256", "HASH"))));

  /// The `libraries` and `environment` settings, with placeholders.
  public static final Map<String, Object> LIBRARY_AND_VARIABLE_TEMPLATE =
      Map.of("libraries", List.of("CONDA-PACKAGE"), "environment", Map.of("VARIABLE", "VALUE"));

  private BuildHints() {}

  /// Suggests a Python, such as `3.14` or `3.14t`, on which a failed build does not have its error.
  /// A sync replaces this hint with a command that fits the project.
  public static Hint otherPython(String python) {
    return Hint.of("or build for Python %s with `--python %s`".formatted(python, python));
  }

  /// Returns [#SOURCES_TEMPLATE] with one placeholder filled in.
  public static List<Map<String, Object>> sourcesWith(String key, String value) {
    return List.of(PackageBuildConfig.mergeMaps(SOURCES_TEMPLATE.getFirst(), Map.of(key, value)));
  }

  /// Returns a value for the `libraries` setting, in which each of the `requirements` replaces the
  /// entry for the same package.
  public static List<String> replaceLibraries(List<String> libraries, List<String> requirements) {
    List<String> names = requirements.stream().map(PackageBuildConfig::libraryName).toList();
    return Stream.concat(
            libraries.stream()
                .filter(library -> !names.contains(PackageBuildConfig.libraryName(library))),
            requirements.stream())
        .toList();
  }

  /// Suggests the package's `libraries` setting, with `requirements` merged into the user's list.
  public static Hint librariesHint(
      SourcePackage source, TargetSystem system, String purpose, List<String> requirements) {
    List<String> libraries = replaceLibraries(system.userLibraries(source), requirements);
    return source.settingsHint(purpose, Map.of(PackageSettings.LIBRARIES.key(), libraries));
  }

  /// Suggests locking again with conda-forge's toolchain and the newest build rules.
  public static Hint hermeticUpgrade(String purpose) {
    return SyncedProjectHints.syncOrLock(purpose + ", run", "--hermetic", "--upgrade");
  }
}
