package org.asaman.engine.plan;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.formats.config.Config;
import org.asaman.formats.applock.OmittedPackages;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;

/// A requirements file, or the lock file of another program, as far as it applies to an
/// interpreter, and the settings beside it.
///
/// @param installer is read only for builds
public record RequirementsInput(
    Path path,
    RequirementsFile file,
    List<RequirementLine> lines,
    Config config,
    OmittedPackages omissions,
    InstallerConfig installer) {

  /// Returns the settings, with all build tools that may be published wheels. A project without
  /// `[tool.asaman.sync]` keeps the names of `--seed` and `--allow-binary` in its lock.
  Config configWithBinariesOf(BuildLock lock) {
    return config.findSyncTable(path).isPresent()
        ? config
        : config.withSeedsAndAllowBinary(
            lock.binaryTools(BuildToolWheel.Origin.SEED), lock.binaryTools(BuildToolWheel.Origin.ALLOWED));
  }

  /// Whether the published wheel of a line is taken. No patch can apply to that.
  public boolean takesPublished(RequirementLine line, PackageSelection choice, PythonTarget target) {
    if (!choice.usesPublishedWheel(line, config, target)) {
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

  /// Whether the settings have a patch that may be for this line.
  public boolean isPatched(RequirementLine line) {
    Optional<Version> version =
        line.target() instanceof RequirementTarget.Named(Requirement named)
            ? named.specifier().pin()
            : Optional.empty();
    return config.entries().stream()
        .anyMatch(entry ->
            line.project().equals(Optional.of(entry.name()))
                && !entry.settings().patches().isEmpty()
                && version.map(entry.versions()::contains).orElse(true));
  }

  RequirementsInput withSourcesOf(List<RequirementsInput> all) {
    return new RequirementsInput(
        path,
        file,
        lines,
        config,
        omissions,
        all.stream()
            .map(RequirementsInput::installer)
            .reduce(installer, InstallerConfig::withSourcesOf));
  }
}
