package org.asaman.engine.build.frontend;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.buildenv.resolver.BuildRequirements;
import org.asaman.engine.buildenv.resolver.ToolWheels;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Requirement;

/// Where the build requirements of one package come from.
public sealed interface RequirementSource {
  ToolWheels wheels();

  /// Nothing is installed: the interpreter's own packages are used.
  record Installed(ToolWheels wheels) implements RequirementSource {}

  /// They are resolved, and again if the backend asks for more.
  record Resolved(Function<List<Requirement>, BuildRequirements> resolver, ToolWheels wheels)
      implements RequirementSource {}

  /// They are in a lock, a record or a recipe, and nothing else is taken.
  ///
  /// @param dynamic what the backend asked for when the lock was made, as it worded it
  /// @param allowed requirements that may lead to tools, beside those of the source and its backend
  /// @param crates that the lock names; empty where the source's own Cargo.lock is to do
  record Locked(
      BuildRequirements requirements,
      List<String> dynamic,
      List<String> allowed,
      PinFile file,
      Optional<LockedCrates> crates,
      ToolWheels wheels)
      implements RequirementSource {}
}
