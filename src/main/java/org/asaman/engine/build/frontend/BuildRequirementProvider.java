package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.formats.problem.PinFile;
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

  /// Uses only the build tools pinned in a build lock, build record or recipe.
  ///
  /// @param dynamicRequirements the requirements that the backend reported at locking time,
  ///   verbatim
  /// @param allowedRequirements requirements that may justify a pinned tool, in addition to those
  ///   of the package and its backend
  /// @param crates the pinned Rust crates, or empty to rely on the package's own `Cargo.lock`
  record Locked(
      ResolvedBuildRequirements requirements,
      List<String> dynamicRequirements,
      List<String> allowedRequirements,
      PinFile pinFile,
      Optional<LockedCrates> crates,
      BuildToolWheelProvider wheelProvider)
      implements BuildRequirementProvider {}
}
