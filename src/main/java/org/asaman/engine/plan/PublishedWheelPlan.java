package org.asaman.engine.plan;

import java.util.Optional;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.RequirementLine;

/// A line whose published wheel is taken, because of `only-binary`.
///
/// @param locked the wheel, if asaman's `lock` names it
public record PublishedWheelPlan(
    RequirementLine line, Optional<DistributionFile> locked, Optional<PinFile> lock) {
  public SdistRequest asSource() {
    return new SdistRequest.Line(line, Config.NONE, Optional.empty());
  }

  public String subject() {
    return asSource().subject();
  }
}
