package org.asaman.engine.plan.buildrecord;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.requirements.RequirementTarget;

/// The rebuild of a wheel that has a build record.
///
/// @param inputs the user's locks, which name the indexes
public record RecordedWheelRebuild(
    WheelWithBuildRecord wheel,
    ExpectedBuildInputs expected,
    BuildRequest request,
    List<RequirementsInput> inputs) {
  /// What the wheels of one run must have in common.
  public record Batch(BuildRequest request, Path decidedBy, Optional<PinnedToolchain> toolchain) {}

  /// A rebuild with the one of these `pythons` that is nearest to the builder's.
  public static RecordedWheelRebuild of(
      WheelWithBuildRecord wheel,
      ExpectedBuildInputs expected,
      BuildRequest request,
      List<Interpreter> pythons,
      List<RequirementsInput> files) {
    BuildRecord.Inputs inputs = wheel.record().inputs();
    String version =
        expected
            .locked()
            .map(one -> one.lock().interpreter().version())
            .orElse(inputs.python().version());
    PythonName locked = new PythonName(version, wheel.name().isFreeThreaded());
    Interpreter python = nearest(pythons, locked, inputs.python().version());
    return new RecordedWheelRebuild(wheel, expected, request.withPython(python.executable()), files);
  }

  /// The Python with the minor version of the `locked` one, and if possible the `used` version.
  public static Interpreter nearest(List<Interpreter> pythons, PythonName locked, String used) {
    return Collections.min(
        pythons,
        Comparator.comparing(
                (Interpreter one) -> !one.minorVersion().equals(locked.languageVersion()))
            .thenComparing(one -> one.isFreeThreaded() != locked.freeThreaded())
            .thenComparing(one -> !one.version().equals(used)));
  }

  public Batch batch() {
    return new Batch(request, expected.deciding(), plan().toolchain());
  }

  /// A dependency from git, a URL or a path has no release to compare with a repository.
  public boolean isFromIndex() {
    return expected
        .line()
        .map(line -> line.target() instanceof RequirementTarget.Named)
        .orElse(!expected.isOfProject());
  }

  public PackagePlan plan() {
    return wheel.plan(expected);
  }
}
