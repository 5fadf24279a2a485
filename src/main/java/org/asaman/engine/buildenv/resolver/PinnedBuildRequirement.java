package org.asaman.engine.buildenv.resolver;

import java.util.List;
import java.util.stream.Collectors;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// One build requirement at the version that was resolved, with the hashes of all files that may
/// stand for it.
public record PinnedBuildRequirement(ProjectName name, Version version, List<Hash> hashes) {

  public PinnedBuildRequirement {
    hashes = hashes.stream().sorted().toList();
    if (hashes.isEmpty()) {
      throw new IllegalArgumentException(name.value() + " has no hash");
    }
  }

  /// Reads what [#toString] gives: `name==version --hash=sha256:… --hash=sha256:…`.
  public static PinnedBuildRequirement parse(String line) {
    List<String> words = List.of(line.strip().split("\\s+", -1));
    Release release = Release.parse(words.getFirst());
    List<Hash> hashes =
        words.stream().skip(1).map(w -> Hash.parse(w.substring("--hash=".length()))).toList();
    return new PinnedBuildRequirement(release.name(), release.version(), hashes);
  }

  public Release release() {
    return new Release(name, version);
  }

  /// The pin as a line of a requirements file.
  @Override
  public String toString() {
    return release() + hashes.stream().map(h -> " --hash=" + h).collect(Collectors.joining());
  }
}
