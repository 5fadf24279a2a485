package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.toolchain.platform.PythonBuildTarget;
import org.asaman.formats.applock.UnselectedPackages;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.Version;

/// The requirements that apply to one Python, read from a file such as `requirements.txt` or
/// `uv.lock`.
///
/// @param config the asaman settings found next to that file
/// @param installer the pip or uv settings, which are loaded only for builds
public record ApplicableRequirements(
    Path path,
    RequirementsFile file,
    List<RequirementLine> lines,
    ProjectConfig config,
    UnselectedPackages omissions,
    InstallerConfig installer) {

  /// Returns the project's settings. If the project has no `[tool.asaman.sync]` table, fills in the
  /// `--seed` and `--allow-binary` lists from the build lock. Both lists name build tools that may
  /// be downloaded as wheels.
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

  ApplicableRequirements withSourcesOf(List<ApplicableRequirements> inputs) {
    return new ApplicableRequirements(
        path,
        file,
        lines,
        config,
        omissions,
        inputs.stream()
            .map(ApplicableRequirements::installer)
            .reduce(installer, InstallerConfig::withSourcesOf));
  }
}
