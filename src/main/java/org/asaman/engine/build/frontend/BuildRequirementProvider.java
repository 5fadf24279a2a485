package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Requirement;

/// Determines how a package gets its build requirements: preinstalled, resolved or locked.
public sealed interface BuildRequirementProvider {
  BuildToolWheelProvider wheelProvider();

  /// Uses the packages already installed in the interpreter, as with `--no-isolation`.
  record Preinstalled(BuildToolWheelProvider wheelProvider) implements BuildRequirementProvider {}

  /// Resolves the build requirements, and resolves again if the backend reports additional ones.
  record Resolved(
      Function<List<Requirement>, ResolvedBuildRequirements> resolver,
      BuildToolWheelProvider wheelProvider)
      implements BuildRequirementProvider {}

  /// Installs only the build tools that a file pins, such as asaman's lock file. Nothing is
  /// resolved.
  ///
  /// @param dynamicRequirements what `get_requires_for_build_wheel` returned when the pins were
  ///   written
  /// @param allowedRequirements extra tools that the file may pin, although the package does not
  ///   require them
  /// @param crates the pinned Rust crates, or empty to rely on the package's own `Cargo.lock`
  record Locked(
      ResolvedBuildRequirements requirements,
      List<String> dynamicRequirements,
      List<String> allowedRequirements,
      PinnedBuildInputsFile pinFile,
      Optional<LockedCrates> crates,
      BuildToolWheelProvider wheelProvider)
      implements BuildRequirementProvider {}
}
