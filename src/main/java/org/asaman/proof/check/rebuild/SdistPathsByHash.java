package org.asaman.proof.check.rebuild;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import java.util.Map;
import java.util.Set;
import org.asaman.engine.source.sdist.SdistFileListing;

/// What the files of an sdist hold.
///
/// @param pathsBySha256 of the files that hold the same, by its SHA-256
record SdistPathsByHash(Map<String, Set<String>> pathsBySha256) {

  static SdistPathsByHash of(SdistFileListing listing) {
    return new SdistPathsByHash(
        listing.files().entrySet().stream()
            .collect(
                groupingBy(file -> file.getValue().sha256(), mapping(Map.Entry::getKey, toSet()))));
  }

  /// Whether some file holds that, wherever it is.
  boolean containsHash(String sha256) {
    return pathsBySha256.containsKey(sha256);
  }

  /// The folders of the sdist in which a file of that path holds that: what is installed as
  /// `tool/core.py` may be `src/tool/core.py`, where `src/` is the folder.
  Set<String> findSourceRoots(String sha256, String path) {
    return pathsBySha256.getOrDefault(sha256, Set.of()).stream()
        .filter(file -> ("/" + file).endsWith("/" + path))
        .map(file -> file.substring(0, file.length() - path.length()))
        .collect(toSet());
  }
}
