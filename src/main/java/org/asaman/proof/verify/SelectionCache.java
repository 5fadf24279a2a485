package org.asaman.proof.verify;

import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Optional;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import org.asaman.proof.input.WheelSelector;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Dependency;
import tools.jackson.databind.json.JsonMapper;

/// Remembers which wheels the hashes of a dependency stand for, so that an unchanged lock needs no
/// index.
///
/// A lock fixes the file names too. With hashes alone, the index could offer the same bytes under
/// another name, so it is asked again each day.
record SelectionCache(Store store, WheelSelector selector, String conditions) {
  private record Entry(long day, WheelSelector.Selected selected) {}

  WheelSelector.Selected select(Dependency dependency) {
    Digest key =
        Digest.ofUtf8(
            String.join(
                "\n",
                "complete selection by rules " + Verifier.RULES,
                conditions,
                dependency.release() + " " + dependency.hashes() + dependency.files()));
    long today = LocalDate.now(ZoneOffset.UTC).toEpochDay();
    Optional<Entry> known =
        store.cached(key).map(bytes -> JsonMapper.shared().readValue(bytes, Entry.class));
    if (known.isPresent() && (known.get().day() == today || !dependency.files().isEmpty())) {
      return known.get().selected();
    }
    try {
      Heap.trim();
      WheelSelector.Selected selected = selector.select(dependency);
      if (!selected.wheels().isEmpty()
          && selected.missing().isEmpty()
          && selected.leftOut().stream().noneMatch(one -> one.reason() == Coverage.Reason.HASH)
          && selected.wheels().stream()
              .allMatch(wheel ->
                  wheel.source().isPresent()
                      && dependency.hashes().contains(new Hash("sha256", wheel.sha256())))) {
        store.cache(key, JsonMapper.shared().writeValueAsBytes(new Entry(today, selected)));
      }
      return selected;
    } catch (AsamanException e) {
      return known.filter(_ -> e.problem().mayPass()).orElseThrow(() -> e).selected();
    }
  }
}
