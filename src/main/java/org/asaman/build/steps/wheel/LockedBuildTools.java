package org.asaman.build.steps.wheel;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildBackendResponse;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.sdist.PyprojectBuildSystem;

/// Reads a package's pinned build tools from the build lock. Throws if the lock is out of date, for
/// example because the package's build requirements have changed.
public final class LockedBuildTools {
  private LockedBuildTools() {}

  static ResolvedBuildRequirements forPackage(
      SourcePackage source, PinnedVersionsOrigin.Locked pins, PythonInterpreter interpreter) {
    LockedPackage entry = pins.entry();
    PyprojectBuildSystem buildSystem = source.buildSystem();
    if (!source.release().equals(entry.release())) {
      throw staleLockError(pins, "its sdist contains " + source.subject() + " instead");
    }
    if (!buildSystem.backend().equals(entry.backend())
        || !buildSystem.backendPath().equals(entry.backendPath())) {
      throw staleLockError(
          pins,
          "its build backend or `backend-path` changed, and it now uses " + buildSystem.backend());
    }
    if (!source.buildRequirements().equals(entry.requires())) {
      throw staleLockError(
          pins,
          "its build now requires "
              + (source.buildRequirements().isEmpty()
                  ? "nothing"
                  : BuildBackendResponse.abbreviate(source.buildRequirements())));
    }
    List<Requirement> directRequirements;
    try {
      directRequirements =
          Stream.concat(entry.requires().stream(), entry.dynamicRequires().stream())
              .map(Requirement::parse)
              .map(source.installer()::withRuntimeVersion)
              .filter(requirement -> requirement.appliesTo(interpreter.markers(), Set.of()))
              .toList();
    } catch (IllegalArgumentException e) {
      throw staleLockError(pins, BuildBackendResponse.abbreviate(String.valueOf(e.getMessage())));
    }
    ResolvedBuildRequirements requirements =
        new ResolvedBuildRequirements(
            directRequirements, pins.lock().toolPins(entry), entry.cutoff(), entry.undatedTools());
    for (Requirement requirement : directRequirements) {
      if (!requirements.satisfiesAll(List.of(requirement), interpreter.markers())) {
        throw staleLockError(
            pins,
            "no locked build dependency satisfies "
                + BuildBackendResponse.abbreviate(requirement.toString()));
      }
    }
    return requirements;
  }

  private static AsamanException staleLockError(PinnedVersionsOrigin.Locked pins, String reason) {
    return AsamanException.staleLock(
        pins.pinFile(),
        pins.entry().release().displayName() + ": " + reason,
        pins.entry().release().name().value());
  }

  /// Returns the locked build tools of the user's own project. Its sdist and its wheel are built
  /// with the same tools.
  static ResolvedBuildRequirements forProject(
      SourcePackage source, PinnedVersionsOrigin.Locked pins, TargetSystem system) {
    LockedPackage entry = pins.entry();
    PinnedBuildInputsFile pinFile = pins.pinFile();
    // `entry.requires()` lists the locked requirements for building both the sdist and the wheel.
    // The sdist build knows only its own requirements, so it just checks that they are in that
    // list. The wheel build knows both sets, so it checks that together they equal the list.
    if (!source.buildSystem().backend().equals(entry.backend())
        || !entry.requires().containsAll(source.buildRequirements())
        || (!source.isFolder() && !sdistAndWheelRequirements(source).equals(entry.requires()))) {
      throw AsamanException.staleLock(
          pinFile,
          source.buildSystem().backend().equals(entry.backend())
              ? "the project's build requirements have changed since it was locked with [%s]"
                  .formatted(BuildBackendResponse.abbreviate(entry.requires()))
              : "the project's build backend has changed from %s to %s"
                  .formatted(entry.backend(), source.buildSystem().backend()));
    }
    if (system.locksLibraries()
        && source.isFolder()
        && !source.config().libraryLockLines().equals(entry.settings())) {
      throw AsamanException.staleLock(pinFile, "the project's `libraries` setting has changed");
    }
    return new ResolvedBuildRequirements(
        List.of(), pins.lock().toolPins(entry), entry.cutoff(), new TreeSet<>());
  }

  /// Returns the union of the build requirements for a project's sdist and for its wheel.
  public static List<String> sdistAndWheelRequirements(SourcePackage sdist) {
    return Stream.concat(
            sdist.buildSystem().requires().stream(), sdist.buildRequirements().stream())
        .distinct()
        .toList();
  }

  /// Returns every build requirement that is allowed in a local project's build lock file. The list
  /// combines the requirements for building the sdist with those for building the wheel.
  static List<String> allowedProjectRequirements(
      SourcePackage source, PackageManagerBuildConfig installer) {
    return Stream.of(
            source.buildSystem().requires().stream(),
            PackagePins.impliedBuildTools(source.pins().switches(), source.name()).stream(),
            installer.config().packageEntries().stream()
                .map(ProjectConfig.PackageEntry::settings)
                .flatMap(packageConfig -> packageConfig.allBuildRequires().stream()))
        .flatMap(Function.identity())
        .toList();
  }
}
