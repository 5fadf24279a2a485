package org.asaman.build.steps.frontend;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.SuggestedBuildSettings;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Suggests `build-python` for a build script that is too old for the current Python.
record BuildPythonAdvisor(BuildFixAdvisor build) {
  /// The last Python with `distutils`, `imp` and `SafeConfigParser`. Nearly every old build script
  /// runs on it, so most projects need to download only this one.
  private static final String PREFERRED_BUILD_PYTHON = "3.11";

  /// Explains that the build uses something that Python has removed, and suggests `build-python`.
  ///
  /// @param name what the build uses. It comes from the log, and goes only into the message
  /// @param lastPython the last minor version that has it
  BuildFailureHint explainRemovedFeature(String name, String lastPython) {
    String message = "the build script uses " + name + ", which Python removed after " + lastPython;
    List<String> pythons =
        build.olderPythons().stream()
            .filter(python -> PythonVersionName.OLDEST_FIRST.compare(python, lastPython) <= 0)
            .toList();
    return pythons.isEmpty()
        ? build.pythonSupport().explainTooNew(message, lastPython)
        : suggestBuildPython(message, preferredPython(pythons).orElse(pythons.getFirst()));
  }

  /// Suggests `build-python` for an exception in the build script that has no known cause.
  BuildFailureHint suggestOlderPython() {
    return suggestOlderPython("the build script may be too old for this Python")
        .orElse(BuildFailureHint.UNKNOWN);
  }

  /// Suggests `build-python` for `cause`. Returns empty if no older Python can build the package.
  Optional<BuildFailureHint> suggestOlderPython(String cause) {
    return preferredPython(build.olderPythons()).map(python -> suggestBuildPython(cause, python));
  }

  private static Optional<String> preferredPython(List<String> pythons) {
    return pythons.stream()
        .filter(
            python -> PythonVersionName.OLDEST_FIRST.compare(python, PREFERRED_BUILD_PYTHON) >= 0)
        .findFirst();
  }

  private BuildFailureHint suggestBuildPython(String message, String python) {
    String table = hasExactVersion() ? build.releaseTable() : build.projectName();
    String reason = "the build script needs an older Python";
    return build.toHint(
        message,
        new SuggestedBuildSettings(table, reason, Map.of(), Map.of(), Optional.of(python)));
  }

  /// Whether the application requires one version, so that a table for it applies before the
  /// download.
  private boolean hasExactVersion() {
    VersionSpecifierSet versions = build.applicationPackages().get(build.release().name());
    return versions != null && versions.pinnedVersion().isPresent();
  }
}
