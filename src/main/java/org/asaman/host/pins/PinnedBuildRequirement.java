package org.asaman.host.pins;

import java.util.List;
import java.util.stream.Collectors;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// A build requirement pinned to an exact version, with the hashes of all acceptable files.
public record PinnedBuildRequirement(ProjectName name, Version version, List<Hash> hashes) {

  public PinnedBuildRequirement {
    hashes = hashes.stream().sorted().toList();
    if (hashes.isEmpty()) {
      throw new IllegalArgumentException(name.value() + " has no hash");
    }
  }

  /// Parses the format of [#toString]: `name==version --hash=sha256:… --hash=sha256:…`.
  public static PinnedBuildRequirement parse(String line) {
    List<String> tokens = List.of(line.strip().split("\\s+", -1));
    Release release = Release.parse(tokens.getFirst());
    List<Hash> hashes =
        tokens.stream()
            .skip(1)
            .map(token -> Hash.parse(token.substring("--hash=".length())))
            .toList();
    return new PinnedBuildRequirement(release.name(), release.version(), hashes);
  }

  public Release release() {
    return new Release(name, version);
  }

  /// Formats the pin as a line of a requirements file.
  @Override
  public String toString() {
    return release() + hashes.stream().map(hash -> " --hash=" + hash).collect(Collectors.joining());
  }
}
