package org.asaman.sync.update;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.UpdateCheckResult;

/// The updates that a sync has installed unchecked, because their code host did not answer. Later
/// syncs on this machine check them again. This class also records the stopped updates.
record PendingUpdates(DiskCacheStore store, Path input) {
  /// Do not rename these fields: they are the JSON in the cache.
  ///
  /// @param previous the release that the update replaced
  record Entry(String release, Optional<String> previous) {}

  record Entries(List<Entry> updates) {}

  private Digest key() {
    return Digest.ofLines("unchecked updates 1", PathCanonicalizer.of(input).toString());
  }

  /// Returns each update with the release that it replaced.
  Map<Release, Optional<Release>> read() {
    return JsonCache.find(store, key(), Entries.class).stream()
        .flatMap(entries -> entries.updates().stream())
        .collect(
            Collectors.toMap(
                entry -> Release.parse(entry.release()),
                entry -> entry.previous().map(Release::parse)));
  }

  /// Whether an earlier sync of this project has stopped the update to this release.
  boolean wasStopped(Release release) {
    return store.findText(stopKey(release)).isPresent();
  }

  void markStopped(Release release) {
    store.putValue(stopKey(release), "stopped");
  }

  private Digest stopKey(Release release) {
    return Digest.ofLines("stopped update", key().toString(), release.toString());
  }

  void replaceWith(Map<Release, UpdateCheckResult> results) {
    List<Entry> entries = new ArrayList<>();
    results.forEach((release, result) -> {
      // Do not retry if only a submodule failed, because it may be unreachable permanently.
      if (result.isIncomplete()
          && result.unchecked().orElseThrow().reason()
              == GitRepositoryCheckResult.ProblemReason.UNREACHABLE) {
        entries.add(
            new Entry(
                release.toString(),
                result.previous().map(version -> new Release(release.name(), version).toString())));
      }
    });
    if (!entries.isEmpty() || !read().isEmpty()) {
      JsonCache.put(store, key(), new Entries(entries));
    }
  }
}
