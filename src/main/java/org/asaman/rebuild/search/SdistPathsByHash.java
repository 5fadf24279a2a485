package org.asaman.rebuild.search;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import java.util.Map;
import java.util.Set;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.sdist.SdistFileListing;

/// The paths of an sdist's files, indexed by the SHA-256 of their content.
record SdistPathsByHash(Map<String, Set<String>> pathsBySha256) {

  static SdistPathsByHash of(SdistFileListing listing) {
    return new SdistPathsByHash(
        listing.files().entrySet().stream()
            .collect(
                groupingBy(file -> file.getValue().sha256(), mapping(Map.Entry::getKey, toSet()))));
  }

  /// Returns true if any file in the sdist has the given hash.
  boolean containsHash(String sha256) {
    return pathsBySha256.containsKey(sha256);
  }

  /// Returns the sdist directories under which a wheel's `member` exists with the given hash. For
  /// example, returns `src/` for `tool/core.py` if `src/tool/core.py` matches.
  Set<String> findSourceRoots(String sha256, String member) {
    String path = WheelPath.of(member).installedPath();
    return pathsBySha256.getOrDefault(sha256, Set.of()).stream()
        .filter(file -> ("/" + file).endsWith("/" + path))
        .map(file -> file.substring(0, file.length() - path.length()))
        .collect(toSet());
  }
}
