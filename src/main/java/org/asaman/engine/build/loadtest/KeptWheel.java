package org.asaman.engine.build.loadtest;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.requirements.ProjectName;

/// A wheel of an earlier sync, which was built with a package that the application has now updated.
///
/// @param entry the pins that the wheel was built with
/// @param updatedTools those of its build tools that the application has updated
/// @param previousWheels the wheels that the application ran with before the update, where they
///   still exist
public record KeptWheel(
    Path file,
    LockedPackage entry,
    PackageSettingsFile settingsFile,
    Set<ProjectName> updatedTools,
    Map<ProjectName, Path> previousWheels) {}
