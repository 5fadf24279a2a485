package org.asaman.proof.verify;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.compare.JvmHeapTrimmer;
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationCoverage;
import tools.jackson.databind.json.JsonMapper;

/// Remembers which wheels a dependency stands for. The index is asked again each day, since it may
/// have withdrawn a file, and only whether its page has changed.
///
/// Without hashes or without an sdist, a new upload changes the answer. So that holds only for
/// minutes.
final class InstallableWheelListCache {
  /// The public index lets installers keep its pages this long.
  private static final Duration FRESH = Duration.ofMinutes(10);

  private final DiskCacheStore store;
  private final PackageIndexClient index;
  private final InstallableWheelFinder selector;
  private final String conditions;

  /// The day of the last answer, for each package that the index did not answer for today.
  private final Map<String, Long> unconfirmed = new ConcurrentSkipListMap<>();

  /// @param validators the headers that ask whether the page has changed
  private record Entry(
      long second, Map<String, String> validators, InstallableWheelFinder.Selected selected) {
    long day() {
      return Duration.ofSeconds(second).toDays();
    }
  }

  InstallableWheelListCache(InstallableWheelFinder selector, String conditions) {
    this.store = selector.store();
    this.index = selector.index();
    this.selector = selector;
    this.conditions = conditions;
  }

  InstallableWheelFinder.Selected select(DependencyToVerify dependency) {
    ProjectName name = dependency.release().name();
    Digest key =
        Digest.ofLines(
            "selection by rules " + FindingType.VERSION,
            conditions,
            dependency.release() + " " + dependency.hashes() + dependency.files());
    Optional<Entry> known =
        store
            .findValue(key)
            .filter(bytes -> bytes.length > 0)
            .map(bytes -> JsonMapper.shared().readValue(bytes, Entry.class));
    boolean pinned = known.filter(entry -> isPinned(dependency, entry.selected())).isPresent();
    if (known
        .filter(entry -> pinned ? entry.day() == today() : isFresh(entry) && index.isRemote(name))
        .isPresent()) {
      return known.get().selected();
    }
    try {
      JvmHeapTrimmer.trim();
      if (known.isPresent() && index.isPageUnchanged(name, known.get().validators())) {
        return keep(key, known.get().validators(), known.get().selected());
      }
      InstallableWheelFinder.Selected selected = selector.select(dependency);
      if (isPinned(dependency, selected) || (isComplete(selected) && index.isRemote(name))) {
        return keep(key, index.conditionalHeaders(name), selected);
      }
      known.ifPresent(_ -> forget(key));
      return selected;
    } catch (AsamanException e) {
      if (!pinned || !e.problem().isTransient()) {
        known.ifPresent(_ -> forget(key));
        throw e;
      }
      unconfirmed.put(dependency.release().displayName(), known.get().day());
      return known.get().selected();
    }
  }

  private static boolean isFresh(Entry entry) {
    return Math.abs(Instant.now().getEpochSecond() - entry.second()) < FRESH.toSeconds();
  }

  private static boolean isComplete(InstallableWheelFinder.Selected selected) {
    return selected.missing().isEmpty()
        && selected.leftOut().stream()
            .noneMatch(one -> one.reason() == VerificationCoverage.Reason.HASH);
  }

  private static boolean isPinned(
      DependencyToVerify dependency, InstallableWheelFinder.Selected selected) {
    return isComplete(selected)
        && !selected.wheels().isEmpty()
        && selected.wheels().stream()
            .allMatch(wheel ->
                wheel.source().isPresent()
                    && dependency.hashes().contains(Hash.sha256(wheel.sha256())));
  }

  private InstallableWheelFinder.Selected keep(
      Digest key, Map<String, String> validators, InstallableWheelFinder.Selected selected) {
    store.putValue(
        key,
        JsonMapper.shared()
            .writeValueAsBytes(new Entry(Instant.now().getEpochSecond(), validators, selected)));
    return selected;
  }

  /// A release that was withdrawn must not pass again when the index is down.
  private void forget(Digest key) {
    store.putValue(key, new byte[0]);
  }

  /// Says how old the answers are that the index could not confirm.
  Optional<ProgressEvent> warning() {
    return unconfirmed.values().stream()
        .min(Comparator.naturalOrder())
        .map(day ->
            new ProgressEvent.Warning(
                "the index did not answer for %s, such as %s; using its answer of %s, which is %s old"
                    .formatted(
                        ProblemFormatter.pluralize(unconfirmed.size(), "package"),
                        unconfirmed.keySet().iterator().next(),
                        LocalDate.ofEpochDay(day),
                        ProblemFormatter.pluralize(today() - day, "day"))));
  }

  private static long today() {
    return LocalDate.now(ZoneOffset.UTC).toEpochDay();
  }
}
