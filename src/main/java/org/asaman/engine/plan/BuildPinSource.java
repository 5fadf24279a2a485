package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.problem.PinnedBuildInputsFile;

/// Says where the versions of a package's build tools, compilers and libraries come from, such as a
/// lock file.
public sealed interface BuildPinSource {
  /// Nothing is pinned, so the build resolves the versions.
  record None() implements BuildPinSource {}

  /// The versions of the build tools, compilers and libraries come from asaman's lock file.
  record Locked(PinnedBuildInputsFile pinFile, BuildLock lock, LockedPackage entry)
      implements BuildPinSource {
    public Path file() {
      return pinFile.path();
    }

    public boolean pinsPython() {
      return lock.hermeticToolchain().isPresent();
    }

    /// Throws if the conda packages in the build lock would install a different Python than the
    /// build lock declares. The two must agree, because environment markers are evaluated for the
    /// declared Python.
    ///
    /// @param sharedPython the Python that was actually installed
    public void requireLockedPython(PythonInterpreter sharedPython) {
      LockedInterpreter actualPython = LockedInterpreter.of(sharedPython);
      if (pinsPython() && !actualPython.equals(lock.interpreter())) {
        throw pinFile.invalidPin("it names " + lock.interpreter() + ", but pins " + actualPython);
      }
      if (entry.pins().packages().stream().anyMatch(pin -> pin.name().equals("python"))) {
        throw pinFile.invalidPin(
            entry.release().displayName() + ": its pins replace the Python of all builds");
      }
    }
  }

  /// The pinned versions come from the untrusted `.build.json` file of an earlier build.
  ///
  /// @param tools the pinned build tools. If absent, asaman resolves them as in a normal build
  record Recorded(
      PinnedBuildInputsFile file,
      Optional<List<PinnedBuildRequirement>> tools,
      List<String> dynamicRequires,
      LockedCrates crates,
      Optional<PinnedToolchain> toolchain,
      PackagePins packagePins)
      implements BuildPinSource {}

  /// The package is a local project. Its wheel must be built with the same tool versions as its
  /// sdist.
  ///
  /// @param cutoff the `--exclude-newer` date for resolving those tools if the project has no lock
  /// @param packagePins the compilers and libraries that the sdist was built with
  record Project(LocalProjectBuildPlan plan, ExcludeNewerCutoff cutoff, PackagePins packagePins)
      implements BuildPinSource {}
}
