package org.asaman.build.steps.frontend;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.build.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Requirement;

/// Determines how a package gets its build requirements: preinstalled, resolved or locked.
public sealed interface BuildRequirementProvider {
  BuildToolWheelProvider wheelProvider();

  /// Uses the packages already installed in the interpreter, as with `--no-isolation`.
  record Preinstalled(BuildToolWheelProvider wheelProvider) implements BuildRequirementProvider {}

  /// Chooses the versions of the build requirements at build time. The resolver is called again if
  /// the build backend asks for additional requirements.
  record Resolved(
      Function<List<Requirement>, ResolvedBuildRequirements> resolver,
      BuildToolWheelProvider wheelProvider)
      implements BuildRequirementProvider {}

  /// Installs exactly the pinned build tools, without running a resolver.
  ///
  /// @param dynamicRequirements the additional requirements that the build backend requested when
  ///   the tools were pinned
  /// @param allowedRequirements build tools that may be pinned even if the package does not declare
  ///   them
  /// @param pinFile the file that pins the tools, such as the build lock
  /// @param crates the pinned Rust crates; empty to use the package's own `Cargo.lock`
  record Locked(
      ResolvedBuildRequirements requirements,
      List<String> dynamicRequirements,
      List<String> allowedRequirements,
      PinnedBuildInputsFile pinFile,
      Optional<LockedCrates> crates,
      BuildToolWheelProvider wheelProvider)
      implements BuildRequirementProvider {}
}
