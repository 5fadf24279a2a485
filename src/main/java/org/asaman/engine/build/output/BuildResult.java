package org.asaman.engine.build.output;

import java.util.List;
import org.asaman.engine.build.scheduler.PackageOutcome;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.toolchain.python.Interpreter;

/// The results of a build run, for each interpreter that had something to build.
public record BuildResult(
    List<InterpreterResult> interpreterResults, List<RequirementsInput> inputs) {
  public BuildResult {
    interpreterResults = List.copyOf(interpreterResults);
  }

  /// The outcomes of all packages for one interpreter, in the order of the request.
  public record InterpreterResult(Interpreter interpreter, List<PackageOutcome> outcomes) {
    public InterpreterResult {
      outcomes = List.copyOf(outcomes);
    }
  }

  public List<PackageOutcome> outcomes() {
    return interpreterResults.stream().flatMap(result -> result.outcomes().stream()).toList();
  }
}
