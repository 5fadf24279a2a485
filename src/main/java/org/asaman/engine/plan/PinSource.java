package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.problem.PinFile;

/// What decides the build tools, compilers and libraries of one package.
public sealed interface PinSource {
  /// They are chosen as of a date.
  record None() implements PinSource {}

  /// An entry of asaman's lock.
  record Locked(PinFile pinFile, BuildLock lock, LockedPackage entry) implements PinSource {
    public Path file() {
      return pinFile.path();
    }

    public boolean pinsPython() {
      return lock.hermeticToolchain().isPresent();
    }

    /// Markers are evaluated for the Python among the shared packages of a hermetic lock. Throws
    /// unless the lock names that Python, and this build gets no other.
    public void requirePython(Interpreter shared) {
      LockedInterpreter actual = LockedInterpreter.of(shared);
      if (pinsPython() && !actual.equals(lock.interpreter())) {
        throw pinFile.refuse("it names " + lock.interpreter() + ", but pins " + actual);
      }
      if (entry.pins().packages().stream().anyMatch(pin -> pin.name().equals("python"))) {
        throw pinFile.refuse(
            entry.release().subject() + ": its pins replace the Python of all builds");
      }
    }
  }

  /// What a build record claims.
  ///
  /// @param tools empty if asaman chooses them, as a build does
  record Recorded(
      PinFile file,
      Optional<List<PinnedBuildRequirement>> tools,
      List<String> dynamic,
      LockedCrates crates,
      Optional<PinnedToolchain> toolchain,
      PackagePins own)
      implements PinSource {}

  /// The sdist and the wheel of a project folder share their tools: those of its lock, or else of
  /// one date.
  ///
  /// @param own what the build of its sdist got
  record Project(ProjectPlan plan, ResolutionCutoff date, PackagePins own) implements PinSource {}
}
