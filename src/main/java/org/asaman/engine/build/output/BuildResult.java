package org.asaman.engine.build.output;

import java.util.List;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.build.scheduler.PackageOutcome;

/// What a run gave, for each interpreter that had something to build.
public record BuildResult(List<Python> pythons, List<RequirementsInput> inputs) {
  public BuildResult {
    pythons = List.copyOf(pythons);
  }

  /// The outcomes of all packages for one interpreter, in the order of the request.
  public record Python(Interpreter interpreter, List<PackageOutcome> outcomes) {
    public Python {
      outcomes = List.copyOf(outcomes);
    }
  }

  public List<PackageOutcome> outcomes() {
    return pythons.stream().flatMap(python -> python.outcomes().stream()).toList();
  }
}
