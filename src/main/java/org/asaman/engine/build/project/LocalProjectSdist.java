package org.asaman.engine.build.project;

import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.plan.PackageBuildPlan;
import org.asaman.engine.plan.PinnedVersionsOrigin;
import org.asaman.engine.source.fetch.SdistFetchRequest;

/// An sdist built from a project folder.
///
/// @param file tells the wheel build where the sdist file is on disk
/// @param pins the build tool and compiler versions for building both the sdist and its wheel
public record LocalProjectSdist(
    BuiltWheel buildResult, SdistFetchRequest file, PinnedVersionsOrigin.Project pins) {
  public PackageBuildPlan wheelPlan() {
    return new PackageBuildPlan(file, pins, pins.plan().installer());
  }
}
