package org.asaman.build.plan.buildrecord;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.host.python.PythonInterpreter;

/// A request to rebuild a wheel as described in its `.build.json` file.
///
/// @param inputs the user's dependency files, such as `uv.lock` or `requirements.txt`. They
///   determine which package indexes to use
public record WheelRebuildRequest(
    WheelWithBuildRecord wheel,
    ExpectedBuildInputs expected,
    BuildRequest request,
    List<InterpreterFilteredRequirements> inputs) {
  /// Groups rebuilds: wheels with equal keys can be rebuilt in the same run.
  public record BatchKey(
      BuildRequest request, Path authoritativeFile, Optional<PinnedToolchain> toolchain) {}

  /// Creates a rebuild request. Picks from `pythons` the closest match to the Python that built the
  /// wheel.
  public static WheelRebuildRequest of(
      WheelWithBuildRecord wheel,
      ExpectedBuildInputs expected,
      BuildRequest request,
      List<PythonInterpreter> pythons,
      List<InterpreterFilteredRequirements> inputs) {
    BuildRecord.Inputs recordedInputs = wheel.record().inputs();
    String version =
        expected
            .lockedPins()
            .map(pins -> pins.lock().interpreter().version())
            .orElse(recordedInputs.python().version());
    PythonVersionName lockedPython = new PythonVersionName(version, wheel.name().isFreeThreaded());
    PythonInterpreter python =
        closestPython(pythons, lockedPython, recordedInputs.python().version());
    return new WheelRebuildRequest(
        wheel, expected, request.withPython(python.executable()), inputs);
  }

  /// Returns the interpreter that is most similar to the one that built a wheel. The minor version
  /// matters most, then free-threading, then the patch version.
  public static PythonInterpreter closestPython(
      List<PythonInterpreter> pythons, PythonVersionName lockedPython, String recordedVersion) {
    return Collections.min(
        pythons,
        Comparator.comparing((PythonInterpreter python) ->
                !python.minorVersion().equals(lockedPython.languageVersion()))
            .thenComparing(python -> python.isFreeThreaded() != lockedPython.freeThreaded())
            .thenComparing(python -> !python.version().equals(recordedVersion)));
  }

  public BatchKey batchKey() {
    return new BatchKey(request, expected.authoritativeFile(), plan().toolchain());
  }

  /// Returns true if the wheel's source comes from a package index, rather than from Git, a URL or
  /// a local path. Only then is there a published release that asaman can compare with the
  /// project's source repository.
  public boolean isFromIndex() {
    return expected
        .line()
        .map(line -> line.target() instanceof RequirementTarget.Named)
        .orElse(!expected.isLocalProjectWithLock());
  }

  public PackageBuildPlan plan() {
    return new RecordedBuild(wheel).planRebuild(expected);
  }
}
