package org.asaman.engine.plan;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// One package to build: where its sdist comes from, and what pins its build environment.
public record PackagePlan(SdistRequest sdistRequest, PinSource pins, InstallerConfig installer) {
  public PackagePlan(
      SdistRequest sdistRequest, Optional<PinSource.Locked> lockedPins, InstallerConfig installer) {
    this(
        sdistRequest,
        lockedPins.map(PinSource.class::cast).orElseGet(PinSource.None::new),
        installer);
  }

  /// Creates the plan for a requirement, with its entry in the build lock if it has one.
  public static PackagePlan of(
      RequirementLine line,
      ProjectConfig config,
      Optional<PinSource.Locked> lockedPins,
      InstallerConfig installer) {
    SdistRequest sdistRequest =
        new SdistRequest.FromRequirement(
            line, config, lockedPins.map(pins -> pins.entry().sdist()));
    return new PackagePlan(sdistRequest, lockedPins, installer);
  }

  public Optional<PinSource.Locked> lockedPins() {
    return pins instanceof PinSource.Locked lockedPins ? Optional.of(lockedPins) : Optional.empty();
  }

  /// Returns the plan for one of this package's build tools, which must be in the same build lock.
  public PackagePlan planBuildTool(Release release) {
    PinSource.Locked dependentPins = lockedPins().orElseThrow();
    LockedPackage entry = Objects.requireNonNull(dependentPins.lock().packages().get(release));
    return new PackagePlan(
        new SdistRequest.BuildTool(release, List.of(), installer.config(), entry.source()),
        new PinSource.Locked(dependentPins.pinFile(), dependentPins.lock(), entry),
        installer);
  }

  /// Returns the toolchain pinned by this package's build lock or build record.
  public Optional<PinnedToolchain> toolchain() {
    return pins instanceof PinSource.Recorded recordedPins
        ? recordedPins.toolchain()
        : lockedPins().flatMap(lockedPins -> lockedPins.lock().toolchain());
  }

  /// Returns the pip or uv settings for this package. Locked settings take precedence over the
  /// current ones.
  public InstallerBuildSettings installerSettings(ProjectName name) {
    return switch (pins) {
      case PinSource.Locked lockedPins -> lockedPins.entry().installer();
      case PinSource.Project project -> project.plan().installerSettings();
      case PinSource.None _, PinSource.Recorded _ -> installer.forPackage(name);
    };
  }
}
