package org.asaman.host.pins;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// A cached wheel that is installed into a build environment to satisfy a build requirement.
public record BuildToolWheel(
    ProjectName name, Version version, String fileName, Digest digest, Origin origin) {
  public static final Comparator<BuildToolWheel> BY_NAME =
      Comparator.comparing(BuildToolWheel::name).thenComparing(BuildToolWheel::fileName);

  /// Where a build tool's wheel came from. Do not rename the constants: their names are written to
  /// the build record, the JSON report of each build.
  public enum Origin {
    /// The wheel was downloaded from a package index.
    INDEX,
    /// asaman built the wheel from the tool's sdist.
    SOURCE,
    /// The wheel was downloaded to break a dependency cycle. If building tool A requires tool B and
    /// vice versa, one of them must first be installed from a published wheel.
    SEED,
    /// The wheel was downloaded because `--allow-binary` names this tool. The other build tools are
    /// built from source.
    ALLOWED;

    /// Returns the name in lowercase, such as `index`.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Describes the published wheel that was downloaded for `pin`.
  public static BuildToolWheel fromIndex(
      PinnedBuildRequirement pin, String fileName, Digest digest) {
    return new BuildToolWheel(pin.name(), pin.version(), fileName, digest, Origin.INDEX);
  }

  public BuildToolWheel withOrigin(Origin newOrigin) {
    return new BuildToolWheel(name, version, fileName, digest, newOrigin);
  }

  /// Returns a requirement that only this wheel satisfies: `name==version --hash=sha256:…`.
  public PinnedBuildRequirement toPin() {
    return new PinnedBuildRequirement(name, version, List.of(Hash.sha256(digest.hash())));
  }
}
