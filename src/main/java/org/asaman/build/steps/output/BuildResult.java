package org.asaman.build.steps.output;

import java.util.List;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;

/// The results of `asaman build`, grouped by Python interpreter. An interpreter that had nothing to
/// build is omitted.
public record BuildResult(
    List<InterpreterResult> interpreterResults, List<InterpreterFilteredRequirements> inputs) {
  public BuildResult {
    interpreterResults = List.copyOf(interpreterResults);
  }

  /// Each package's wheel or error for one Python interpreter, in the order in which the packages
  /// were requested.
  public record InterpreterResult(
      PythonInterpreter interpreter, List<PackageBuildOutcome> outcomes) {
    public InterpreterResult {
      outcomes = List.copyOf(outcomes);
    }
  }

  public List<PackageBuildOutcome> outcomes() {
    return interpreterResults.stream().flatMap(result -> result.outcomes().stream()).toList();
  }
}
