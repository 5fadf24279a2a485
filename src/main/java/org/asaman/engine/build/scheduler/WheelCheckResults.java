package org.asaman.engine.build.scheduler;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.loadtest.WheelLoadResult;

/// The results of checking a newly built wheel. One check compares it with the published wheel on
/// the package index.
///
/// Do not rename these fields: they are stored as JSON keys.
///
/// @param lacks the published wheel's files that the new wheel lacks; absent if the wheels were not
///   compared
/// @param lacksLibraries the published wheel's shared libraries that the new wheel lacks
/// @param copied the binaries that the build copied from the sdist instead of compiling them
/// @param load the result of importing the new wheel in Python; absent if no import test is needed
public record WheelCheckResults(
    Optional<List<String>> lacks,
    List<String> lacksLibraries,
    List<String> copied,
    Optional<WheelLoadResult> load) {
  public static final WheelCheckResults NONE =
      new WheelCheckResults(Optional.empty(), List.of(), List.of(), Optional.empty());

  public WheelCheckResults withMissing(List<String> files, List<String> libraries) {
    return new WheelCheckResults(Optional.of(files), libraries, copied, load);
  }

  public WheelCheckResults withLoadResult(WheelLoadResult result) {
    return new WheelCheckResults(lacks, lacksLibraries, copied, Optional.of(result));
  }
}
