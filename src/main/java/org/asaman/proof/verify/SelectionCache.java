package org.asaman.proof.verify;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.asaman.engine.event.Event;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.compare.Heap;
import org.asaman.proof.input.WheelSelector;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Rule;
import tools.jackson.databind.json.JsonMapper;

/// Remembers which wheels the hashes of a dependency stand for. The index is asked again each day,
/// since it may have withdrawn a file, and only whether its page has changed.
final class SelectionCache {
  private final Store store;
  private final PackageIndex index;
  private final WheelSelector selector;
  private final String conditions;

  /// The day of the last answer, for each package that the index did not answer for today.
  private final Map<String, Long> unconfirmed = new ConcurrentSkipListMap<>();

  /// @param validators the headers that ask whether the page has changed
  private record Entry(long day, Map<String, String> validators, WheelSelector.Selected selected) {}

  SelectionCache(Store store, PackageIndex index, WheelSelector selector, String conditions) {
    this.store = store;
    this.index = index;
    this.selector = selector;
    this.conditions = conditions;
  }

  WheelSelector.Selected select(Dependency dependency) {
    ProjectName name = dependency.release().name();
    Digest key =
        Digest.ofUtf8(
            String.join(
                "\n",
                "complete selection by rules " + Rule.VERSION,
                conditions,
                dependency.release() + " " + dependency.hashes() + dependency.files()));
    Optional<Entry> known =
        store
            .cached(key)
            .filter(bytes -> bytes.length > 0)
            .map(bytes -> JsonMapper.shared().readValue(bytes, Entry.class));
    if (known.isPresent() && known.get().day() == today()) {
      return known.get().selected();
    }
    try {
      Heap.trim();
      if (known.isPresent() && index.isUnchanged(name, known.get().validators())) {
        return keep(key, known.get().validators(), known.get().selected());
      }
      WheelSelector.Selected selected = selector.select(dependency);
      if (isComplete(dependency, selected)) {
        return keep(key, index.validators(name), selected);
      }
      known.ifPresent(_ -> forget(key));
      return selected;
    } catch (AsamanException e) {
      if (known.isEmpty() || !e.problem().mayPass()) {
        known.ifPresent(_ -> forget(key));
        throw e;
      }
      unconfirmed.put(dependency.release().subject(), known.get().day());
      return known.get().selected();
    }
  }

  private static boolean isComplete(Dependency dependency, WheelSelector.Selected selected) {
    return !selected.wheels().isEmpty()
        && selected.missing().isEmpty()
        && selected.leftOut().stream().noneMatch(one -> one.reason() == Coverage.Reason.HASH)
        && selected.wheels().stream()
            .allMatch(wheel ->
                wheel.source().isPresent()
                    && dependency.hashes().contains(new Hash("sha256", wheel.sha256())));
  }

  private WheelSelector.Selected keep(
      Digest key, Map<String, String> validators, WheelSelector.Selected selected) {
    store.cache(
        key, JsonMapper.shared().writeValueAsBytes(new Entry(today(), validators, selected)));
    return selected;
  }

  /// A release that was withdrawn must not pass again when the index is down.
  private void forget(Digest key) {
    store.cache(key, new byte[0]);
  }

  /// Says how old the answers are that the index could not confirm.
  Optional<Event> warning() {
    return unconfirmed.values().stream()
        .min(Comparator.naturalOrder())
        .map(day ->
            new Event.Warning(
                "the index did not answer for %s, such as %s; using its answer of %s, which is %s old"
                    .formatted(
                        Wording.count(unconfirmed.size(), "package"),
                        unconfirmed.keySet().iterator().next(),
                        LocalDate.ofEpochDay(day),
                        Wording.count(today() - day, "day"))));
  }

  private static long today() {
    return LocalDate.now(ZoneOffset.UTC).toEpochDay();
  }
}
