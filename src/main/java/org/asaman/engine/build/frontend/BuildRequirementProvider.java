package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.buildenv.resolver.BuildToolWheelProvider;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Requirement;

/// Where the build requirements of one package come from.
public sealed interface BuildRequirementProvider {
  BuildToolWheelProvider wheels();

  /// Nothing is installed: the interpreter's own packages are used.
  record Installed(BuildToolWheelProvider wheels) implements BuildRequirementProvider {}

  /// They are resolved, and again if the backend asks for more.
  record Resolved(Function<List<Requirement>, ResolvedBuildRequirements> resolver, BuildToolWheelProvider wheels)
      implements BuildRequirementProvider {}

  /// They are in a lock, a record or a recipe, and nothing else is taken.
  ///
  /// @param dynamic what the backend asked for when the lock was made, as it worded it
  /// @param allowed requirements that may lead to tools, beside those of the source and its backend
  /// @param crates that the lock names; empty where the source's own Cargo.lock is to do
  record Locked(
      ResolvedBuildRequirements requirements,
      List<String> dynamic,
      List<String> allowed,
      PinFile file,
      Optional<LockedCrates> crates,
      BuildToolWheelProvider wheels)
      implements BuildRequirementProvider {}
}
