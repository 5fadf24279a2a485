package org.asaman.engine.build.project;

import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.plan.BuildPinSource;
import org.asaman.engine.plan.PackageBuildPlan;
import org.asaman.engine.source.fetch.SdistFetchRequest;

/// An sdist built from a project folder.
///
/// @param file the sdist's location on disk
/// @param pins selects the versions of build tools and compilers, for both the sdist and its wheel
public record ProjectSdist(
    BuiltWheel buildResult, SdistFetchRequest file, BuildPinSource.Project pins) {
  public PackageBuildPlan wheelPlan() {
    return new PackageBuildPlan(file, pins, pins.plan().installer());
  }
}
