package org.asaman.sync.build;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.VersionSpecifierSet;

/// Turns [BuildHints#otherPython] into a command. Adding that option alone could drop the project's
/// other Pythons, keep the one that failed, or contradict `requires-python`.
///
/// @param pythons the Pythons that the sync builds for
/// @param requiresPython the versions that the application's lock allows
record OtherPythonHintAdapter(
    List<String> pythons, VersionSpecifierSet requiresPython, SyncCommandLine commandLine) {

  /// @param failed the Python for which the build failed
  Hint adapt(Hint hint, String failed) {
    return PythonVersionName.HERMETIC_VERSIONS.stream()
        .flatMap(minor -> Stream.of(minor, minor + "t"))
        .filter(python -> hint.equals(BuildHints.otherPython(python)))
        .findFirst()
        .map(python -> switchHint(PythonVersionName.of(failed), PythonVersionName.of(python)))
        .orElse(hint);
  }

  private Hint switchHint(PythonVersionName failed, PythonVersionName suggested) {
    String last = suggested.languageVersion();
    List<String> replaced =
        pythons.stream()
            .map(PythonVersionName::of)
            .map(python -> {
              // If the failed Python is too new, so is each one after the suggested version.
              boolean fails =
                  failed.isAfter(last)
                      ? python.isAfter(last)
                      : python.minor().equals(failed.minor());
              return (fails ? suggested : python).toString();
            })
            .distinct()
            .toList();
    String firstSteps =
        suggested.newestPatchIn(requiresPython).isPresent()
            ? ""
            : "allow it in `requires-python` (now " + requiresPython + "), lock again, and ";
    return Hint.command(
        "or, to use Python " + suggested + " instead, " + firstSteps + "run",
        commandLine.unlocked().withPythons(replaced).arguments());
  }
}
