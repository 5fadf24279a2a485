package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.plan.packagemanager.PackageManagerBuildConfig;
import org.asaman.engine.toolchain.platform.PythonBuildTarget;
import org.asaman.formats.applock.SkippedDependencyReport;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.Version;

/// The requirements from a file such as `requirements.txt` or `uv.lock`, filtered for one Python
/// interpreter.
///
/// @param config the project's asaman settings
/// @param installer the project's pip or uv settings. Only commands that build wheels load them
public record RequirementsForInterpreter(
    Path path,
    RequirementsFile file,
    List<RequirementLine> lines,
    ProjectConfig config,
    SkippedDependencyReport omissions,
    PackageManagerBuildConfig installer) {

  /// Returns the project's settings, with the `--seed` and `--allow-binary` values copied from the
  /// build lock. These options let build tools be downloaded instead of built.
  ///
  /// Copies nothing if the project has a `[tool.asaman.sync]` table, which takes precedence.
  ProjectConfig configWithBinariesOf(BuildLock lock) {
    return config.findSyncConfig(path).isPresent()
        ? config
        : config.withSeedsAndAllowBinary(
            lock.binaryTools(BuildToolWheel.Origin.SEED),
            lock.binaryTools(BuildToolWheel.Origin.ALLOWED));
  }

  /// Returns true if the package is downloaded as a wheel instead of being built. Throws if the
  /// user also configured a patch for it, because patches apply only to source builds.
  public boolean usesPublishedWheel(
      RequirementLine line, PackageSelection selection, PythonBuildTarget target) {
    if (!selection.usesPublishedWheel(line, config, target)) {
      return false;
    }
    if (isPatched(line)) {
      throw AsamanException.badFile(
          config.file(),
          "has a patch for " + line.project().orElseThrow() + ", whose published wheel is taken",
          "remove the patch, or take the package out of only-binary");
    }
    return true;
  }

  /// Returns true if the settings have a patch that may apply to this requirement.
  public boolean isPatched(RequirementLine line) {
    Optional<Version> version =
        line.target() instanceof RequirementTarget.Named(Requirement requirement)
            ? requirement.specifier().pinnedVersion()
            : Optional.empty();
    return config.packageEntries().stream()
        .anyMatch(entry ->
            line.project().equals(Optional.of(entry.name()))
                && !entry.settings().patches().isEmpty()
                && version.map(entry.versions()::contains).orElse(true));
  }

  RequirementsForInterpreter withSourcesOf(List<RequirementsForInterpreter> inputs) {
    return new RequirementsForInterpreter(
        path,
        file,
        lines,
        config,
        omissions,
        inputs.stream()
            .map(RequirementsForInterpreter::installer)
            .reduce(installer, PackageManagerBuildConfig::withSourcesOf));
  }
}
