package org.asaman.engine.build.scheduler;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.loadtest.LoadTestResult;

/// What asaman found out about a wheel before it handed it out.
///
/// @param lacks the files that only the published wheel has; absent if none was compared
/// @param lacksLibraries the libraries that only the published wheel bundles
/// @param copied the machine code that its build only copied from the sdist
/// @param load absent for a wheel that needs no load test
public record WheelCheckResults(
    Optional<List<String>> lacks,
    List<String> lacksLibraries,
    List<String> copied,
    Optional<LoadTestResult> load) {
  public static final WheelCheckResults NONE =
      new WheelCheckResults(Optional.empty(), List.of(), List.of(), Optional.empty());

  public WheelCheckResults with(LoadTestResult result) {
    return new WheelCheckResults(lacks, lacksLibraries, copied, Optional.of(result));
  }
}
