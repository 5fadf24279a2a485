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
    List<Own> built,
    List<Published> published) {
  /// A wheel that the project builds.
  ///
  /// @param verdict how it compares with its rebuild; empty if none has run yet
  /// @param hint what the user should do if somebody has changed the wheel
  public record Own(
      WheelRebuildRequest build, Optional<WheelReproducibilityResult> verdict, Hint hint) {}

  /// A wheel that `only-binary` takes.
  ///
  /// @param stated whether the settings name it, and not asaman's lock alone
  /// @param rebuilds false if it is compiled for another processor than the builder's. Then only
  ///   its files are compared
  public record Published(
      RequirementLine line,
      Path file,
      WheelName name,
      String sha256,
      boolean stated,
      boolean rebuilds) {}
}
