package org.asaman.engine.build.frontend;

import java.time.Duration;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;

/// Remembers how long each package took to build, in order to estimate future build times. Builds
/// under 30 seconds are not stored.
public record BuildDurationCache(DiskCacheStore store) {
  private static final Duration MIN_RECORDED_DURATION = Duration.ofSeconds(30);

  public Optional<Duration> find(ProjectName name) {
    return store
        .findText(cacheKey(name))
        .filter(text -> text.matches("\\d{1,9}"))
        .map(text -> Duration.ofSeconds(Long.parseLong(text)));
  }

  void put(ProjectName name, Duration duration) {
    if (duration.compareTo(MIN_RECORDED_DURATION) >= 0) {
      store.putValue(cacheKey(name), Long.toString(duration.toSeconds()));
    }
  }

  private static Digest cacheKey(ProjectName name) {
    return Digest.ofUtf8("build time 1\n" + name);
  }
}
