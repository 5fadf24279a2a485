package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.problem.PinFile;

/// The source of the pins for one package's build tools, compilers and libraries.
public sealed interface PinSource {
  /// Nothing is pinned, so versions are resolved as of a cutoff date.
  record None() implements PinSource {}

  /// Pins from an entry of the build lock.
  record Locked(PinFile pinFile, BuildLock lock, LockedPackage entry) implements PinSource {
    public Path file() {
      return pinFile.path();
    }

    public boolean pinsPython() {
      return lock.hermeticToolchain().isPresent();
    }

    /// Throws if a hermetic lock declares a different Python than its shared toolchain contains, or
    /// if this entry pins its own Python. Markers are evaluated for the shared Python, so the build
    /// must use that one.
    public void requireLockedPython(Interpreter sharedPython) {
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

  /// Pins from a build record, which is an unverified claim.
  ///
  /// @param tools empty if asaman must resolve the build tools, as in a normal build
  record Recorded(
      PinFile file,
      Optional<List<PinnedBuildRequirement>> tools,
      List<String> dynamicRequires,
      LockedCrates crates,
      Optional<PinnedToolchain> toolchain,
      PackagePins packagePins)
      implements PinSource {}

  /// Pins for a local project, whose sdist and wheel use the same build tools: either locked, or
  /// resolved with the same cutoff date.
  ///
  /// @param packagePins the pins that the project's sdist was built with
  record Project(ProjectPlan plan, ExcludeNewerCutoff cutoff, PackagePins packagePins)
      implements PinSource {}
}
