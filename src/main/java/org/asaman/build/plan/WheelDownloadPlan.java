package org.asaman.build.plan;

import java.util.Optional;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.index.DistributionFile;

/// A requirement whose published wheel is downloaded instead of built, because of `only-binary`.
///
/// @param lockedWheel the wheel that the build lock pins, if any
public record WheelDownloadPlan(
    RequirementLine line,
    Optional<DistributionFile> lockedWheel,
    Optional<PinnedBuildInputsFile> lockFile) {
  public SdistFetchRequest toSdistRequest() {
    return new SdistFetchRequest.FromRequirement(line, ProjectConfig.NONE, Optional.empty());
  }

  public String subject() {
    return toSdistRequest().subject();
  }
}
