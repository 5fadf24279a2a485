package org.asaman.engine.build.project;

import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.plan.PackagePlan;
import org.asaman.engine.plan.PinSource;

/// The source distribution of a project's folder.
///
/// @param built its build, whose source is the folder
/// @param file where it lies, under its name
/// @param pins what the sdist was built with, and its wheel will be
public record ProjectSdist(BuiltWheel built, SdistRequest file, PinSource.Project pins) {
  public PackagePlan wheel() {
    return new PackagePlan(file, pins, pins.plan().installer());
  }
}
