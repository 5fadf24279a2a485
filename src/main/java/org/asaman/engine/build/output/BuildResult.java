package org.asaman.engine.build.output;

import java.util.List;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.engine.python.PythonInterpreter;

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
