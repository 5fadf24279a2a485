package org.asaman.engine.build.loadtest;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.requirements.ProjectName;

/// A wheel of an earlier sync or of another target. It was built with a package that it now has to
/// run with in another version.
///
/// @param entry the pins that the wheel was built with
/// @param updatedTools those of its build tools that have another version now
/// @param workingWheels the wheels that it ran with before, where they still exist
public record KeptWheel(
    Path file,
    LockedPackage entry,
    PackageSettingsFile settingsFile,
    Set<ProjectName> updatedTools,
    Map<ProjectName, Path> workingWheels) {}
