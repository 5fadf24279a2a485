package org.asaman.engine.buildenv.resolver;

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

  /// The provenance of a build tool's wheel. The constant names are stored in build records.
  public enum Origin {
    /// The wheel was downloaded from a package index.
    INDEX,
    /// asaman built the wheel from its locked sdist.
    SOURCE,
    /// The wheel was downloaded from an index, only to bootstrap a cycle of build dependencies.
    SEED,
    /// The wheel was downloaded from an index, because the user exempted it from building all build
    /// tools from source.
    ALLOWED;

    /// Returns the lowercase name used in build records.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public BuildToolWheel withOrigin(Origin newOrigin) {
    return new BuildToolWheel(name, version, fileName, digest, newOrigin);
  }

  /// Returns a pin whose hash matches only this wheel.
  public PinnedBuildRequirement toPin() {
    return new PinnedBuildRequirement(name, version, List.of(Hash.sha256(digest.hash())));
  }
}
