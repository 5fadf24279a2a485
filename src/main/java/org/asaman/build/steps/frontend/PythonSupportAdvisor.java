package org.asaman.build.steps.frontend;

import java.util.Map;
import java.util.Optional;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Requirement;

/// Explains that a package does not support a new or free-threaded Python. It suggests a newer
/// Cython or pybind11 if their code has the error, and otherwise a Python that the package
/// supports.
record PythonSupportAdvisor(BuildFixAdvisor build) {
  /// The first Cython that supports free-threaded Python.
  private static final Requirement CYTHON = Requirement.parse("cython>=3.1");

  private static final Requirement PYBIND11 = Requirement.parse("pybind11>=2.13.6");
  private static final String PYO3_VARIABLE = "PYO3_USE_ABI3_FORWARD_COMPATIBILITY";

  /// Before this version, free-threaded Python was experimental, and few build tools support it.
  private static final String LAST_EXPERIMENTAL_FREE_THREADING = "3.13";

  /// Explains a compiler's error about `part`, if that is a [CApiChange].
  BuildFailureHint explainApiError(String part, String errorLine) {
    return CApiChange.find(part, build.python())
        .map(change ->
            suggestNewerTool(change, errorLine)
                .filter(hint -> !hint.isAlreadyApplied())
                .orElseGet(() ->
                    change
                        .lastPython()
                        .map(last -> explainTooNew(change.describe(), last))
                        .orElseGet(() -> explainNeedsGil(change.describe()))))
        .orElse(BuildFailureHint.UNKNOWN);
  }

  private Optional<BuildFailureHint> suggestNewerTool(CApiChange change, String errorLine) {
    BuildRequirementAdvisor requirements = build.buildRequirements();
    // A package that does not require pybind11 has its own copy of the headers.
    if (errorLine.contains("/include/pybind11/") && requirements.isDeclared("pybind11")) {
      return Optional.of(requirements.suggestVersionBound(PYBIND11));
    }
    CythonSources cython = build.cythonSources().get();
    // Every Cython copies a name that the package's own code uses.
    return cython.generatedFileOf(errorLine) && !cython.identifiers().contains(change.identifier())
        ? Optional.of(requirements.suggestVersionBound(CYTHON))
        : Optional.empty();
  }

  /// Suggests a newer Cython if the error is in a file that Cython wrote.
  BuildFailureHint suggestNewerCython(String errorLine) {
    return build.cythonSources().get().generatedFileOf(errorLine)
        ? build.buildRequirements().suggestVersionBound(CYTHON)
        : BuildFailureHint.UNKNOWN;
  }

  BuildFailureHint explainAssignment(String macro, String lastPython) {
    return build.python().isAfter(lastPython)
        ? explainTooNew(
            "it assigns to " + macro + "(), which Python forbids after " + lastPython, lastPython)
        : BuildFailureHint.UNKNOWN;
  }

  /// `--fix` does not set PyO3's variable, because it turns off a check.
  BuildFailureHint explainOldPyo3(String lastPython) {
    Message message =
        tooNew("its PyO3 (the Rust bindings) supports no Python after " + lastPython, lastPython);
    if (!build.python().freeThreaded() && !build.environment().containsKey(PYO3_VARIABLE)) {
      message =
          message.withHints(
              build.settingHint(
                  "or, if its code needs only Python's stable ABI",
                  "environment",
                  Map.of(PYO3_VARIABLE, "1")));
    }
    return BuildFailureHint.of(message, Optional.empty());
  }

  /// Suggests the standard build of this Python, unless the build already had it.
  BuildFailureHint explainNeedsGil(String cause) {
    return build.python().freeThreaded()
        ? BuildFailureHint.of(
            cause, updateHint(), BuildHints.otherPython(build.python().languageVersion()))
        : BuildFailureHint.UNKNOWN;
  }

  /// @param lastPython the last minor version on which this error does not occur
  BuildFailureHint explainTooNew(String cause, String lastPython) {
    return BuildFailureHint.of(tooNew(cause, lastPython), Optional.empty());
  }

  private Message tooNew(String cause, String lastPython) {
    Message message = Message.of(cause, updateHint());
    if (!build.python().isAfter(lastPython)
        || !PythonVersionName.HERMETIC_VERSIONS.contains(lastPython)) {
      return message;
    }
    boolean freeThreaded =
        build.python().freeThreaded()
            && PythonVersionName.of(lastPython).isAfter(LAST_EXPERIMENTAL_FREE_THREADING);
    return message.withHints(
        BuildHints.otherPython(new PythonVersionName(lastPython, freeThreaded).toString()));
  }

  private Hint updateHint() {
    return Hint.of(
        build.toolSource() == BuildFixAdvisor.BuildToolSource.PROJECT
            ? "update the project's code for this Python"
            : "use a newer version of the package, if one supports this Python");
  }
}
