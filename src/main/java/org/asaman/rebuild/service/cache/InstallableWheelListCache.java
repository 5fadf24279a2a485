package org.asaman.rebuild.service.cache;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.asaman.check.compare.diff.JvmHeapTrimmer;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.gate.facts.FindingType;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.index.PackageIndexClient;
import tools.jackson.databind.json.JsonMapper;

/// Caches the list of installable wheels that the package index offers for each dependency.
public final class InstallableWheelListCache {
  /// How long to cache a dependency's wheel list if a new upload could change the list. Matches the
  /// HTTP cache lifetime of PyPI's project pages.
  private static final Duration UNPINNED_ENTRY_TTL = Duration.ofMinutes(10);

  private final DiskCacheStore store;
  private final PackageIndexClient index;
  private final InstallableWheelFinder wheelFinder;
  private final String settingsCacheKey;

  /// The releases served from expired cache entries because the index was unreachable. Each maps to
  /// the day its entry was last refreshed, in days since 1970.
  private final Map<String, Long> staleEpochDayByRelease = new ConcurrentSkipListMap<>();

  /// The cached wheel list for one dependency.
  ///
  /// @param second the Unix time, in seconds, at which this entry was last refreshed
  /// @param validators HTTP headers, such as `If-None-Match`, for asking the index whether the list
  ///   has changed
  /// @param selected the dependency's installable wheels
  private record CacheEntry(
      long second, Map<String, String> validators, InstallableWheelFinder.WheelSelection selected) {
    long epochDay() {
      return Duration.ofSeconds(second).toDays();
    }
  }

  public InstallableWheelListCache(InstallableWheelFinder wheelFinder, String settingsCacheKey) {
    this.store = wheelFinder.store();
    this.index = wheelFinder.indexClient();
    this.wheelFinder = wheelFinder;
    this.settingsCacheKey = settingsCacheKey;
  }

  public InstallableWheelFinder.WheelSelection selectWheels(DependencyToVerify dependency) {
    ProjectName name = dependency.release().name();
    Digest key =
        Digest.ofLines(
            "selection 2 by rules " + FindingType.RULES_VERSION,
            settingsCacheKey,
            dependency.release() + " " + dependency.hashes() + dependency.files());
    Optional<CacheEntry> cachedEntry =
        store
            .findValue(key)
            .filter(bytes -> bytes.length > 0)
            .map(bytes -> JsonMapper.shared().readValue(bytes, CacheEntry.class));
    // If the wheels are pinned by hash and have an sdist, only a removal can change the entry, so
    // revalidate daily. Other entries expire after ten minutes, because a new upload could change
    // them.
    boolean isPinnedByHash =
        cachedEntry.filter(entry -> isPinned(dependency, entry.selected())).isPresent();
    if (cachedEntry
        .filter(entry ->
            isPinnedByHash
                ? entry.epochDay() == currentEpochDay()
                : isFresh(entry) && index.isRemote(name))
        .isPresent()) {
      return cachedEntry.get().selected();
    }
    try {
      JvmHeapTrimmer.collectGarbageIfHeapGrew();
      if (cachedEntry.isPresent() && index.isPageUnchanged(name, cachedEntry.get().validators())) {
        return putEntry(key, cachedEntry.get().validators(), cachedEntry.get().selected());
      }
      InstallableWheelFinder.WheelSelection selection = wheelFinder.select(dependency);
      if (isPinned(dependency, selection) || (isComplete(selection) && index.isRemote(name))) {
        return putEntry(key, index.conditionalHeaders(name), selection);
      }
      cachedEntry.ifPresent(_ -> invalidate(key));
      return selection;
    } catch (AsamanException e) {
      if (!isPinnedByHash || !e.problem().isTransient()) {
        cachedEntry.ifPresent(_ -> invalidate(key));
        throw e;
      }
      staleEpochDayByRelease.put(dependency.release().displayName(), cachedEntry.get().epochDay());
      return cachedEntry.get().selected();
    }
  }

  private static boolean isFresh(CacheEntry entry) {
    return Math.abs(Instant.now().getEpochSecond() - entry.second())
        < UNPINNED_ENTRY_TTL.toSeconds();
  }

  private static boolean isComplete(InstallableWheelFinder.WheelSelection selection) {
    return selection.missing().isEmpty()
        && selection.leftOut().stream()
            .noneMatch(skippedFile -> skippedFile.reason() == VerificationScope.SkipReason.HASH);
  }

  private static boolean isPinned(
      DependencyToVerify dependency, InstallableWheelFinder.WheelSelection selection) {
    return isComplete(selection)
        && !selection.wheels().isEmpty()
        && selection.wheels().stream()
            .allMatch(wheel ->
                wheel.source().isPresent()
                    && dependency.hashes().contains(Hash.sha256(wheel.sha256())));
  }

  private InstallableWheelFinder.WheelSelection putEntry(
      Digest key,
      Map<String, String> conditionalHeaders,
      InstallableWheelFinder.WheelSelection selection) {
    store.putValue(
        key,
        JsonMapper.shared()
            .writeValueAsBytes(
                new CacheEntry(Instant.now().getEpochSecond(), conditionalHeaders, selection)));
    return selection;
  }

  private void invalidate(Digest key) {
    // Erase the entry, because expired entries are still used while the index is unreachable. A
    // release that was removed from the index could otherwise pass verification.
    store.putValue(key, new byte[0]);
  }

  /// Returns a warning if expired cache entries were used because the index was unreachable. The
  /// warning gives the age of the oldest entry.
  public Optional<ProgressEvent> createStaleCacheWarning() {
    if (staleEpochDayByRelease.isEmpty()) {
      return Optional.empty();
    }
    long epochDay = Collections.min(staleEpochDayByRelease.values());
    String age = ProblemFormatter.pluralize(currentEpochDay() - epochDay, "day");
    String packageCount = ProblemFormatter.pluralize(staleEpochDayByRelease.size(), "package");
    String example = staleEpochDayByRelease.keySet().iterator().next();
    return Optional.of(
        new ProgressEvent.Warning(
            Message.of(
                    "using cached index data from %s, which is %s old"
                        .formatted(LocalDate.ofEpochDay(epochDay), age))
                .withCause("the index did not respond for " + packageCount + ", such as " + example)
                .withHints(Hint.of("to check newer uploads, run again once the index is back"))));
  }

  private static long currentEpochDay() {
    return LocalDate.now(ZoneOffset.UTC).toEpochDay();
  }
}
