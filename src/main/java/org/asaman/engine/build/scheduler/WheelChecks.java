package org.asaman.engine.build.scheduler;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.loadtest.LoadResult;

/// What asaman found out about a wheel before it handed it out.
///
/// @param lacks the files that only the published wheel has; absent if none was compared
/// @param lacksLibraries the libraries that only the published wheel bundles
/// @param copied the machine code that its build only copied from the sdist
/// @param load absent for a wheel that needs no load test
public record WheelChecks(
    Optional<List<String>> lacks,
    List<String> lacksLibraries,
    List<String> copied,
    Optional<LoadResult> load) {
  public static final WheelChecks NONE =
      new WheelChecks(Optional.empty(), List.of(), List.of(), Optional.empty());

  public WheelChecks with(LoadResult result) {
    return new WheelChecks(lacks, lacksLibraries, copied, Optional.of(result));
  }
}
