package org.asaman.build.plan;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.pins.PinnedToolchain;

/// Describes one package to build: where to get its sdist, and where the versions of its build
/// tools come from.
///
/// @param wheelTargets the Pythons that will install the wheel, if another Python builds it for
///   them
public record PackageBuildPlan(
    SdistFetchRequest sdistRequest,
    PinnedVersionsOrigin pins,
    PackageManagerBuildConfig installer,
    List<LockedInterpreter> wheelTargets) {
  public PackageBuildPlan {
    if (pins instanceof PinnedVersionsOrigin.Locked lockedPins) {
      sdistRequest = sdistRequest.withPatchesAsLockedIn(lockedPins.entry().settings());
    }
  }

  public PackageBuildPlan(
      SdistFetchRequest sdistRequest,
      PinnedVersionsOrigin pins,
      PackageManagerBuildConfig installer) {
    this(sdistRequest, pins, installer, List.of());
  }

  public PackageBuildPlan(
      SdistFetchRequest sdistRequest,
      Optional<PinnedVersionsOrigin.Locked> lockedPins,
      PackageManagerBuildConfig installer) {
    this(
        sdistRequest,
        lockedPins.map(PinnedVersionsOrigin.class::cast).orElseGet(PinnedVersionsOrigin.None::new),
        installer);
  }

  public static PackageBuildPlan of(
      RequirementLine line,
      ProjectConfig config,
      Optional<PinnedVersionsOrigin.Locked> lockedPins,
      PackageManagerBuildConfig installer) {
    SdistFetchRequest sdistRequest =
        new SdistFetchRequest.FromRequirement(
            line, config, lockedPins.map(pins -> pins.entry().sdist()));
    List<LockedInterpreter> wheelTargets =
        lockedPins.stream()
            .filter(pins -> pins.lock().builders().containsKey(pins.entry().release()))
            .map(pins -> pins.lock().interpreter())
            .toList();
    return new PackageBuildPlan(
            sdistRequest, lockedPins.map(PinnedVersionsOrigin.Locked::inBuilder), installer)
        .withWheelTargets(wheelTargets);
  }

  PackageBuildPlan withWheelTargets(List<LockedInterpreter> targets) {
    return new PackageBuildPlan(sdistRequest, pins, installer, targets);
  }

  /// Returns true if the wheel is built with another Python than the one that will install it.
  boolean usesOtherPython() {
    return !wheelTargets.isEmpty();
  }

  /// Returns the user's requirement for this package. Build tools and local files have none.
  public Optional<RequirementLine> requirementLine() {
    return sdistRequest instanceof SdistFetchRequest.FromRequirement request
        ? Optional.of(request.line())
        : Optional.empty();
  }

  public Optional<PinnedVersionsOrigin.Locked> lockedPins() {
    return pins instanceof PinnedVersionsOrigin.Locked lockedPins
        ? Optional.of(lockedPins)
        : Optional.empty();
  }

  /// Returns the package's entry in the build lock, which must exist.
  public LockedPackage lockEntry() {
    return lockedPins().orElseThrow().entry();
  }

  /// Returns true if the purpose of this build is to verify an existing wheel.
  public boolean isVerification() {
    return pins instanceof PinnedVersionsOrigin.Recorded || verifiesLock();
  }

  /// Returns true if this build verifies a wheel against a build lock.
  public boolean verifiesLock() {
    return lockedPins().filter(lockedPins -> lockedPins.pinFile().strict()).isPresent();
  }

  /// Returns a plan to build one of this package's build tools from source. The tool must have an
  /// entry in the same lock file.
  public PackageBuildPlan planBuildTool(Release release) {
    PinnedVersionsOrigin.Locked dependentPins = lockedPins().orElseThrow();
    LockedPackage entry = Objects.requireNonNull(dependentPins.lock().packages().get(release));
    return new PackageBuildPlan(
        new SdistFetchRequest.BuildTool(release, List.of(), installer.config(), entry.source()),
        new PinnedVersionsOrigin.Locked(dependentPins.pinFile(), dependentPins.lock(), entry),
        installer);
  }

  /// Returns the exact compiler versions for building this package. They come from the build lock,
  /// or from the record of an earlier build (`.build.json`).
  public Optional<PinnedToolchain> toolchain() {
    return pins instanceof PinnedVersionsOrigin.Recorded recordedPins
        ? recordedPins.toolchain()
        : lockedPins().flatMap(lockedPins -> lockedPins.lock().toolchain());
  }

  /// Returns the pip or uv settings for this package. If the build uses a build lock file, the
  /// settings come from that file. Otherwise they are the user's current settings.
  public InstallerBuildSettings installerSettings(ProjectName name) {
    return switch (pins) {
      case PinnedVersionsOrigin.Locked lockedPins -> lockedPins.entry().installer();
      case PinnedVersionsOrigin.Project project -> project.plan().installerSettings();
      case PinnedVersionsOrigin.None _, PinnedVersionsOrigin.Recorded _ ->
          installer.forPackage(name);
    };
  }
}
