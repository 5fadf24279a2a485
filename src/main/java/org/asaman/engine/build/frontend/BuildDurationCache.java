package org.asaman.engine.build.frontend;

import java.time.Duration;
import java.util.Optional;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;

/// Remembers how long the last long build of each package took with this cache.
public record BuildDurationCache(CacheStore store) {
  private static final Duration SHORTEST = Duration.ofSeconds(30);

  public Optional<Duration> of(ProjectName name) {
    return store
        .cachedText(key(name))
        .filter(text -> text.matches("\\d{1,9}"))
        .map(text -> Duration.ofSeconds(Long.parseLong(text)));
  }

  void remember(ProjectName name, Duration time) {
    if (time.compareTo(SHORTEST) >= 0) {
      store.cache(key(name), Long.toString(time.toSeconds()));
    }
  }

  private static Digest key(ProjectName name) {
    return Digest.ofUtf8("build time 1\n" + name);
  }
}
