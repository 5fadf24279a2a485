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

/// The requirements that apply to one interpreter, from a requirements file or an application's
/// lock, together with that file's settings.
///
/// @param installer the pip or uv settings, which are loaded only for builds
public record RequirementsInput(
    Path path,
    RequirementsFile file,
    List<RequirementLine> lines,
    ProjectConfig config,
    UnselectedPackages omissions,
    InstallerConfig installer) {

  /// Returns the settings, including all build tools that may be used as published wheels. A
  /// project without `[tool.asaman.sync]` stores its `--seed` and `--allow-binary` names in the
  /// build lock.
  ProjectConfig configWithBinariesOf(BuildLock lock) {
    return config.findSyncConfig(path).isPresent()
        ? config
        : config.withSeedsAndAllowBinary(
            lock.binaryTools(BuildToolWheel.Origin.SEED),
            lock.binaryTools(BuildToolWheel.Origin.ALLOWED));
  }

  /// Returns true if the requirement's published wheel is used instead of a build. Throws if such a
  /// requirement has a patch, which could not be applied.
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

  RequirementsInput withSourcesOf(List<RequirementsInput> inputs) {
    return new RequirementsInput(
        path,
        file,
        lines,
        config,
        omissions,
        inputs.stream()
            .map(RequirementsInput::installer)
            .reduce(installer, InstallerConfig::withSourcesOf));
  }
}
