package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.FileFactCache;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;

/// Reads a list from each wheel of a plan, and opens only the wheels that may have changed.
final class PerWheelCache {
  private PerWheelCache() {}

  /// Returns the list of each wheel that exists.
  ///
  /// @param kind names the list in the cache. Change it whenever `reader` gives other results
  static Map<Path, List<String>> read(
      SyncPlan plan, DiskCacheStore store, String kind, Function<Path, List<String>> reader) {
    FileFactCache facts = new FileFactCache(store, kind, plan.request().output());
    Map<Path, List<String>> lists = new HashMap<>();
    for (WheelFile wheel : plan.files()) {
      if (wheel.exists()) {
        String text = facts.get(wheel.file(), file -> String.join("\0", reader.apply(file)));
        lists.put(wheel.file(), text.isEmpty() ? List.of() : List.of(text.split("\0")));
      }
    }
    facts.save();
    return lists;
  }
}
