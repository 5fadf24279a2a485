package org.asaman.build.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.python.PythonInterpreter;

/// Says where the versions of a package's build tools, compilers and libraries come from, such as a
/// lock file.
public sealed interface PinnedVersionsOrigin {
  /// No versions are pinned. The versions of the build tools, compilers and libraries are resolved
  /// at build time.
  record None() implements PinnedVersionsOrigin {}

  /// The versions of the build tools, compilers and libraries come from the build lock.
  record Locked(PinnedBuildInputsFile pinFile, BuildLock lock, LockedPackage entry)
      implements PinnedVersionsOrigin {
    public Path file() {
      return pinFile.path();
    }

    /// Returns the same entry in the lock that pins its build. That is another lock if another
    /// Python builds the wheel.
    public Locked inBuilder() {
      return new Locked(pinFile, lock.builderOf(entry.release()), entry);
    }

    public boolean pinsPython() {
      return lock.hermeticToolchain().isPresent();
    }

    /// Throws if the build lock file contradicts itself about which Python to use. Environment
    /// markers would then be evaluated for the wrong Python.
    ///
    /// The Python that the file pins from conda for all builds must match the file's `interpreter`
    /// table. An individual package must not pin a Python of its own.
    public void requireLockedPython(PythonInterpreter installedPython) {
      LockedInterpreter actualPython = LockedInterpreter.of(installedPython);
      if (pinsPython() && !actualPython.equals(lock.interpreter())) {
        throw pinFile.invalidPin(
            Message.of("the build lock names two different Pythons")
                .withDetail("`interpreter`: " + lock.interpreter())
                .withDetail("`toolchain`: " + actualPython));
      }
      if (entry.pins().packages().stream().anyMatch(pin -> pin.name().equals("python"))) {
        throw pinFile.invalidPin(
            "the entry for "
                + entry.release().displayName()
                + " must not lock a Python of its own");
      }
    }
  }

  /// Versions read from a wheel's build record (its `.build.json` file), in order to rebuild that
  /// wheel. The build record is untrusted input.
  ///
  /// @param tools the recorded build tools, or empty to resolve the build tools again
  record Recorded(
      PinnedBuildInputsFile file,
      Optional<List<PinnedBuildRequirement>> tools,
      List<String> dynamicRequires,
      LockedCrates crates,
      Optional<PinnedToolchain> toolchain,
      PackagePins packagePins)
      implements PinnedVersionsOrigin {}

  /// The versions that were used to build a local project's sdist. The project's wheel must be
  /// built with the same versions.
  ///
  /// @param cutoff the `--exclude-newer` date for resolving build tools, if the project has no
  ///   build lock
  /// @param packagePins the pinned compilers and native libraries
  record Project(LocalProjectBuildPlan plan, ExcludeNewerCutoff cutoff, PackagePins packagePins)
      implements PinnedVersionsOrigin {}
}
