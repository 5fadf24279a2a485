package org.asaman.build.steps.project;

import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.steps.wheel.BuiltWheel;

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
