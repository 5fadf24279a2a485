package org.asaman.gate.facts;

import java.util.Optional;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;

/// Identifies what was verified, usually a wheel file. Fields that do not apply are empty strings,
/// such as `filename` for a whole release.
public record DistributionFileId(String name, String version, String filename, String sha256) {
  public static DistributionFileId of(WheelName wheel, String sha256) {
    return new DistributionFileId(
        wheel.name().toString(), wheel.version().toString(), wheel.fileName(), sha256);
  }

  public static DistributionFileId of(Release release) {
    return new DistributionFileId(release.name().toString(), release.version().toString(), "", "");
  }

  public static DistributionFileId of(ProjectName name, Optional<Version> version) {
    return new DistributionFileId(name.value(), version.map(Version::toString).orElse(""), "", "");
  }

  /// Creates an ID with only a name, for a directory or file that is not a package release.
  public static DistributionFileId ofName(String name) {
    return new DistributionFileId(name, "", "", "");
  }

  public Optional<Release> release() {
    return ExceptionTranslator.tryParse(() -> Release.parse(name + "==" + version));
  }

  public Optional<WheelName> wheelName() {
    return WheelName.tryParse(filename);
  }

  public boolean isPlatformSpecificWheel() {
    return filename.endsWith(".whl") && !filename.endsWith("-none-any.whl");
  }

  public static boolean isSdist(String filename) {
    return !filename.isEmpty() && !filename.endsWith(".whl");
  }

  /// Returns the package name and version, such as `six 1.16.0`.
  public String displayName() {
    return (name + " " + version).strip();
  }

  /// Returns the normalized package name (PEP 503).
  public String normalizedName() {
    return ProjectName.normalize(name);
  }
}
