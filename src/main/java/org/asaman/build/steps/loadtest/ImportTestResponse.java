package org.asaman.build.steps.loadtest;

import java.util.List;
import java.util.Optional;

/// The output of `load.py`, the script that imports the wheel in the sandbox.
///
/// @param dependencies the wheels that the script installed beside the tested one
/// @param skipReason why the script produced no result
/// @param logPath the script's log file, or an empty string
record ImportTestResponse(
    DependencyWheelFinder.Dependencies dependencies,
    List<String> importedModules,
    List<WheelLoadFailure> failures,
    Optional<String> skipReason,
    String logPath) {
  static ImportTestResponse skipped(
      DependencyWheelFinder.Dependencies dependencies, String skipReason, String logPath) {
    return new ImportTestResponse(
        dependencies, List.of(), List.of(), Optional.of(skipReason), logPath);
  }

  List<String> missingModules() {
    return failures.stream().flatMap(failure -> failure.missingModule().stream()).toList();
  }
}
