package org.asaman.build.steps.loadtest;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.requirements.ProjectName;

/// A wheel that is reused from an earlier sync or from another target, although the application
/// locks a different version of a package that the wheel was built with, such as numpy.
///
/// @param entry the build lock entry with the pins that the wheel was built with
/// @param updatedTools the wheel's build tools that the application locks at a different version
/// @param workingWheels the wheels of its dependencies from before the update, if they still exist
public record KeptWheel(
    Path file,
    LockedPackage entry,
    PackageSettingsFile settingsFile,
    Set<ProjectName> updatedTools,
    Map<ProjectName, Path> workingWheels) {}
