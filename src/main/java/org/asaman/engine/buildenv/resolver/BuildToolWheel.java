package org.asaman.engine.buildenv.resolver;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// The wheel of one build requirement that is installed: a file of the store, and where it is from.
public record BuildToolWheel(
    ProjectName name, Version version, String fileName, Digest digest, Origin origin) {
  public static final Comparator<BuildToolWheel> ORDER =
      Comparator.comparing(BuildToolWheel::name).thenComparing(BuildToolWheel::fileName);

  public enum Origin {
    /// Whoever uploaded it to the index.
    INDEX,
    /// This program, from its locked sdist.
    SOURCE,
    /// As `INDEX`; taken only to break a cycle of packages that need each other to be built.
    SEED,
    /// As `INDEX`; the user allows it in a chain that is built from source otherwise.
    ALLOWED;

    /// As records spell it.
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public BuildToolWheel from(Origin other) {
    return new BuildToolWheel(name, version, fileName, digest, other);
  }

  /// The pin that only this wheel meets.
  public PinnedBuildRequirement pin() {
    return new PinnedBuildRequirement(name, version, List.of(Hash.sha256(digest.hash())));
  }
}
