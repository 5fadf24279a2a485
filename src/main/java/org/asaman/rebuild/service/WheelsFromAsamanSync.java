package org.asaman.rebuild.service;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.build.plan.buildrecord.WheelRebuildRequest;
import org.asaman.build.request.BuildRequest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult;

/// The wheels that `asaman sync` built or downloaded for one lock or requirements file.
///
/// @param input the parsed file, which also names the package indexes to use
public record WheelsFromAsamanSync(
    BuildRequest buildRequest,
    InterpreterFilteredRequirements input,
    List<LocallyBuiltWheel> builtWheels,
    List<OnlyBinaryWheel> publishedWheels) {
  /// A wheel that `asaman sync` builds from source.
  ///
  /// @param rebuildResult the result of comparing the wheel with a rebuild; empty if no rebuild has
  ///   run yet
  /// @param hintsIfModified the hints to print if someone changed the wheel file after the build
  public record LocallyBuiltWheel(
      WheelRebuildRequest rebuildRequest,
      Optional<WheelReproducibilityResult> rebuildResult,
      List<Hint> hintsIfModified) {}

  /// A published wheel that is used instead of a local build because of `only-binary`.
  ///
  /// @param isNamedInSettings true if the user's settings list the package under `only-binary`;
  ///   false if only the generated lock file does
  /// @param canRebuild false if the wheel is compiled for another CPU architecture than the
  ///   builder's, in which case only its files are compared
  public record OnlyBinaryWheel(
      RequirementLine line,
      Path file,
      WheelName name,
      String sha256,
      boolean isNamedInSettings,
      boolean canRebuild) {
    /// Returns true if the user's lock or requirements file allows only files with certain hashes.
    public boolean isPinnedByHash() {
      return !line.hashes().isEmpty() || !line.files().isEmpty();
    }
  }
}
