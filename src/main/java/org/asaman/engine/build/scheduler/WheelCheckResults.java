package org.asaman.engine.build.scheduler;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.loadtest.LoadTestResult;

/// The results of the checks that run on a built wheel before it is delivered. The component names
/// are stored in JSON.
///
/// @param lacks the files that only the published wheel has; absent if no published wheel was
///   compared
/// @param lacksLibraries the libraries that only the published wheel bundles
/// @param copied the native files that the build copied from the sdist instead of compiling them
/// @param load the load test result; absent if the wheel needs no load test
public record WheelCheckResults(
    Optional<List<String>> lacks,
    List<String> lacksLibraries,
    List<String> copied,
    Optional<LoadTestResult> load) {
  public static final WheelCheckResults NONE =
      new WheelCheckResults(Optional.empty(), List.of(), List.of(), Optional.empty());

  public WheelCheckResults withLoadTest(LoadTestResult result) {
    return new WheelCheckResults(lacks, lacksLibraries, copied, Optional.of(result));
  }
}
