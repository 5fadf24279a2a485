package org.asaman.engine.build.project;

import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.source.fetch.SdistRequest;

/// An sdist built from a project folder.
///
/// @param file the sdist's location on disk
/// @param pins selects the versions of build tools and compilers, for both the sdist and its wheel
public record ProjectSdist(BuiltWheel buildResult, SdistRequest file, PinSource.Project pins) {
  public PackagePlan wheelPlan() {
    return new PackagePlan(file, pins, pins.plan().installer());
  }
}
