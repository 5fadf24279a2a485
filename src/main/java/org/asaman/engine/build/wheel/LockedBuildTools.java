package org.asaman.engine.build.wheel;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BackendResponse;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.plan.PinSource;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.source.sdist.BuildSystemTable;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Requirement;

/// The build tools that a lock has for a source. Throws if the lock is out of date.
public final class LockedBuildTools {
  private LockedBuildTools() {}

  static ResolvedBuildRequirements of(SourcePackage source, PinSource.Locked locked, Interpreter interpreter) {
    LockedPackage entry = locked.entry();
    BuildSystemTable system = source.buildSystem();
    if (!source.release().equals(entry.release())) {
      throw stale(locked, "its sdist is " + source.subject());
    }
    if (!system.backend().equals(entry.backend())
        || !system.backendPath().equals(entry.backendPath())) {
      throw stale(locked, "its sdist has the build backend " + system.backend());
    }
    if (!source.requires().equals(entry.requires())) {
      throw stale(
          locked,
          "its sdist requires "
              + (source.requires().isEmpty() ? "nothing" : BackendResponse.shown(source.requires())));
    }
    List<Requirement> asked;
    try {
      asked =
          Stream.concat(entry.requires().stream(), entry.dynamicRequires().stream())
              .map(Requirement::parse)
              .filter(requirement -> requirement.appliesTo(interpreter.markers(), Set.of()))
              .toList();
    } catch (IllegalArgumentException e) {
      throw stale(locked, BackendResponse.shown(String.valueOf(e.getMessage())));
    }
    ResolvedBuildRequirements requirements =
        new ResolvedBuildRequirements(asked, locked.lock().pins(entry), entry.asOf(), entry.undated());
    for (Requirement requirement : asked) {
      if (!requirements.satisfiesAll(List.of(requirement), interpreter.markers())) {
        throw stale(
            locked, "no locked build requirement meets " + BackendResponse.shown(requirement.toString()));
      }
    }
    return requirements;
  }

  private static AsamanException stale(PinSource.Locked locked, String what) {
    return new AsamanException(
        new Problem.StaleLock(
            locked.pinFile(),
            locked.entry().release().subject() + ": " + what,
            locked.entry().release().name().value()));
  }

  /// A project's sdist and wheel share their tools.
  static ResolvedBuildRequirements ofProject(
      SourcePackage source, BuildLock lock, PinFile file, TargetSystem system) {
    LockedPackage entry = lock.project();
    // Settings can add tools for the wheel, so the folder may ask for fewer.
    if (!source.buildSystem().backend().equals(entry.backend())
        || !entry.requires().containsAll(source.requires())
        || (!source.isFolder() && !requires(source).equals(entry.requires()))) {
      throw AsamanException.staleLock(
          file, "the project has another build backend or other build requirements");
    }
    if (system.locksLibraries()
        && source.isFolder()
        && !source.config().libraryLockLines().equals(entry.settings())) {
      throw AsamanException.staleLock(file, "the project has other libraries in its settings");
    }
    return new ResolvedBuildRequirements(List.of(), lock.pins(entry), entry.asOf(), new TreeSet<>());
  }

  /// What the source distribution and the wheel need together.
  public static List<String> requires(SourcePackage sdist) {
    return Stream.concat(sdist.buildSystem().requires().stream(), sdist.requires().stream())
        .distinct()
        .toList();
  }

  /// The sdist and the wheel share their tools, and settings or switches may change those of the
  /// wheel.
  static List<String> ofOtherStep(SourcePackage source, InstallerConfig installer) {
    return Stream.of(
            source.buildSystem().requires().stream(),
            PackagePins.impliedBuildTools(source.pins().switches(), source.name()).stream(),
            installer.config().entries().stream()
                .map(Config.PackageEntry::settings)
                .flatMap(one -> one.allBuildRequires().stream()))
        .flatMap(Function.identity())
        .toList();
  }
}
