package org.asaman.proof.input;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.engine.plan.buildrecord.WheelRebuildRequest;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.stress.WheelReproducibilityResult;

/// The wheels that the plan of a synced project has for one input file.
///
/// @param input names the indexes
public record SyncedWheelsToVerify(
    BuildRequest request,
    InterpreterFilteredRequirements input,
    List<LocallyBuiltWheel> builtWheels,
    List<OnlyBinaryWheel> publishedWheels) {
  /// A wheel that the project builds.
  ///
  /// @param rebuildResult how it compares with its rebuild; empty if none has run yet
  /// @param hint what the user should do if somebody has changed the wheel
  public record LocallyBuiltWheel(
      WheelRebuildRequest rebuildRequest,
      Optional<WheelReproducibilityResult> rebuildResult,
      Hint hint) {}

  /// A wheel that `only-binary` takes.
  ///
  /// @param isNamedInSettings whether the settings name it, and not asaman's lock alone
  /// @param canRebuild false if it is compiled for another processor than the builder's. Then only
  ///   its files are compared
  public record OnlyBinaryWheel(
      RequirementLine line,
      Path file,
      WheelName name,
      String sha256,
      boolean isNamedInSettings,
      boolean canRebuild) {}
}
