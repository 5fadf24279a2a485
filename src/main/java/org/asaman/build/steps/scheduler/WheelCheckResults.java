package org.asaman.build.steps.scheduler;

import java.util.List;
import java.util.Optional;
import org.asaman.build.steps.loadtest.WheelLoadResult;
import org.asaman.formats.wheel.WheelContents;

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
/// @param publishedMetadata the published wheel's requirements; absent if they are unknown
public record WheelCheckResults(
    Optional<List<String>> lacks,
    List<String> lacksLibraries,
    List<String> copied,
    Optional<WheelLoadResult> load,
    Optional<WheelContents.Metadata> publishedMetadata) {
  public static final WheelCheckResults NONE = beforeChecks(List.of());

  public static WheelCheckResults beforeChecks(List<String> copied) {
    return new WheelCheckResults(
        Optional.empty(), List.of(), copied, Optional.empty(), Optional.empty());
  }

  public WheelCheckResults withComparison(
      List<String> missingFiles, List<String> missingLibraries, WheelContents published) {
    return new WheelCheckResults(
        Optional.of(missingFiles), missingLibraries, copied, load, published.metadata());
  }

  public WheelCheckResults withLoadResult(WheelLoadResult result) {
    return new WheelCheckResults(
        lacks, lacksLibraries, copied, Optional.of(result), publishedMetadata);
  }
}
