package org.asaman.engine.plan;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.asaman.engine.source.fetch.SdistRequest;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// One package to build.
public record PackagePlan(SdistRequest wanted, PinSource pins, InstallerConfig installer) {
  public PackagePlan(SdistRequest wanted, Optional<PinSource.Locked> locked, InstallerConfig installer) {
    this(wanted, locked.map(PinSource.class::cast).orElseGet(PinSource.None::new), installer);
  }

  /// The plan for a line of a requirements file, with its entry of asaman's lock if it has one.
  public static PackagePlan of(
      RequirementLine line,
      Config config,
      Optional<PinSource.Locked> locked,
      InstallerConfig installer) {
    SdistRequest wanted =
        new SdistRequest.Line(line, config, locked.map(pins -> pins.entry().sdist()));
    return new PackagePlan(wanted, locked, installer);
  }

  public Optional<PinSource.Locked> locked() {
    return pins instanceof PinSource.Locked entry ? Optional.of(entry) : Optional.empty();
  }

  /// The plan for another package of its lock, which it needs as a build tool.
  public PackagePlan ofTool(Release release) {
    PinSource.Locked user = locked().orElseThrow();
    LockedPackage entry = Objects.requireNonNull(user.lock().packages().get(release));
    return new PackagePlan(
        new SdistRequest.ForBuild(release, List.of(), installer.config(), entry.source()),
        new PinSource.Locked(user.pinFile(), user.lock(), entry),
        installer);
  }

  /// The toolchain that its lock or record names.
  public Optional<PinnedToolchain> toolchain() {
    return pins instanceof PinSource.Recorded record
        ? record.toolchain()
        : locked().flatMap(entry -> entry.lock().toolchain());
  }

  /// The installer's settings for its package. A lock decides, if there is one.
  public InstallerSettings settings(ProjectName name) {
    return switch (pins) {
      case PinSource.Locked locked -> locked.entry().installer();
      case PinSource.Project project -> project.plan().settings();
      case PinSource.None _, PinSource.Recorded _ -> installer.forPackage(name);
    };
  }
}
