package org.asaman.engine.records;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.RequirementsInput;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.requirements.Target;

/// The rebuild of a wheel that has a build record.
///
/// @param inputs the user's locks, which name the indexes
public record RecordedBuild(
    RecordedWheel wheel,
    ExpectedInputs expected,
    BuildRequest request,
    List<RequirementsInput> inputs) {
  /// What the wheels of one run must have in common.
  public record Batch(BuildRequest request, Path decidedBy, Optional<PinnedToolchain> toolchain) {}

  public Batch batch() {
    return new Batch(request, expected.deciding(), plan().toolchain());
  }

  /// A dependency from git, a URL or a path has no release to compare with a repository.
  public boolean isFromIndex() {
    return expected
        .line()
        .map(line -> line.target() instanceof Target.Named)
        .orElse(!expected.isOfProject());
  }

  public PackagePlan plan() {
    return wheel.plan(expected);
  }
}
