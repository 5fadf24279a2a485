package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.crates.LockedCrates;
import org.asaman.engine.environment.AsOf;
import org.asaman.engine.environment.BuildPin;
import org.asaman.engine.lockfile.BuildLock;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.problem.PinFile;

/// What decides the build tools, compilers and libraries of one package.
public sealed interface Pins {
  /// They are chosen as of a date.
  record None() implements Pins {}

  /// An entry of asaman's lock.
  record Locked(PinFile pinFile, BuildLock lock, LockedPackage entry) implements Pins {
    public Path file() {
      return pinFile.path();
    }
  }

  /// What a build record claims.
  ///
  /// @param tools empty if asaman chooses them, as a build does
  record Recorded(
      PinFile file,
      Optional<List<BuildPin>> tools,
      List<String> dynamic,
      LockedCrates crates,
      Optional<PinnedToolchain> toolchain,
      PackagePins own)
      implements Pins {}

  /// The sdist and the wheel of a project folder share their tools: those of its lock, or else of
  /// one date.
  ///
  /// @param own what the build of its sdist got
  record Project(ProjectPlan plan, AsOf date, PackagePins own) implements Pins {}
}
