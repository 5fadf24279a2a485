package org.asaman.engine.build;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.crates.LockedCrates;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.environment.BuildPin;
import org.asaman.engine.environment.BuildRequirements;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.source.BuildSystem;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Requirement;

/// Where the build requirements of one package come from.
sealed interface RequirementSource {

  /// Nothing is installed: the interpreter's own packages are used.
  record Installed() implements RequirementSource {}

  /// They are resolved, as of the first of these moments at which that can be done.
  ///
  /// @param buildsTools whether a tool without a wheel is built from its source
  record Resolved(Supplier<List<AsOf>> choices, InstallerConfig installer, boolean buildsTools)
      implements RequirementSource {
    Resolved(Supplier<List<AsOf>> choices) {
      this(choices, InstallerConfig.NONE, false);
    }
  }

  /// They are in a lock or a record, and nothing else is taken.
  ///
  /// @param dynamic what the backend asked for when the lock was made, as it worded it
  /// @param file the lock or the record, for messages
  /// @param crates that the lock names; empty where the source's own Cargo.lock is to do
  /// @param allowed requirements that may lead to tools, beside those of the source and its backend
  record Locked(
      BuildRequirements requirements,
      List<String> dynamic,
      List<String> allowed,
      PinFile file,
      Optional<LockedCrates> crates)
      implements RequirementSource {

    /// Exactly these wheels.
    static Locked to(
        List<BuildPin> pins,
        List<String> dynamic,
        List<String> allowed,
        Path file,
        Optional<LockedCrates> crates) {
      return new Locked(
          BuildRequirements.of(pins),
          dynamic,
          allowed,
          new PinFile(file, PinFile.Kind.RECORD_OR_RECIPE),
          crates);
    }

    /// What a lock names for a package, held against the package's source.
    static Locked of(SourcePackage source, Job.Locked locked, Interpreter interpreter) {
      LockedPackage entry = locked.entry();
      BuildSystem system = source.buildSystem();
      if (!source.release().equals(entry.release())) {
        throw stale(locked, "its sdist is " + source.subject());
      }
      if (!system.backend().equals(entry.backend())
          || !system.backendPath().equals(entry.backendPath())) {
        throw stale(locked, "its sdist has the build backend " + system.backend());
      }
      if (!source.requires().equals(entry.requires())) {
        throw stale(locked, "its sdist requires " + Backend.shown(source.requires()));
      }
      List<Requirement> asked;
      try {
        asked =
            Stream.concat(entry.requires().stream(), entry.dynamicRequires().stream())
                .map(Requirement::parse)
                .filter(requirement -> requirement.appliesTo(interpreter.markers(), Set.of()))
                .toList();
      } catch (IllegalArgumentException e) {
        throw stale(locked, Backend.shown(String.valueOf(e.getMessage())));
      }
      BuildRequirements requirements =
          new BuildRequirements(asked, locked.lock().pins(entry), entry.asOf(), entry.undated());
      for (Requirement requirement : asked) {
        if (!requirements.satisfy(List.of(requirement), interpreter.markers())) {
          throw stale(
              locked, "no locked build requirement meets " + Backend.shown(requirement.toString()));
        }
      }
      return new Locked(
          requirements,
          entry.dynamicRequires(),
          List.of(),
          locked.pinFile(),
          Optional.of(entry.crates()));
    }

    private static AsamanException stale(Job.Locked locked, String what) {
      return new AsamanException(
          new Problem.StaleLock(
              locked.pinFile(),
              locked.entry().release().subject() + ": " + what,
              locked.entry().release().name().value()));
    }
  }
}
