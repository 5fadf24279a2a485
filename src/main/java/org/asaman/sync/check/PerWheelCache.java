package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.host.cache.FileFactCache;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;

/// Reads a list from each wheel of a plan, and opens only the wheels that may have changed.
final class PerWheelCache {
  private PerWheelCache() {}

  /// Returns the list of each wheel that exists and is readable.
  ///
  /// @param kind a part of the cache key, such as `modules`. The key also has asaman's version
  /// @param reader returns texts without NUL, or empty for an unreadable wheel
  static Map<Path, List<String>> read(
      SyncPlan plan,
      SharedBuildResources host,
      String kind,
      Function<Path, Optional<List<String>>> reader) {
    FileFactCache facts =
        new FileFactCache(host.store(), kind + " " + host.program(), plan.request().output());
    Map<Path, List<String>> lists = new HashMap<>();
    for (WheelFile wheel : plan.files()) {
      if (wheel.exists()) {
        facts
            .get(wheel.file(), file -> reader.apply(file).map(list -> String.join("\0", list)))
            .map(text -> text.isEmpty() ? List.<String>of() : List.of(text.split("\0")))
            .ifPresent(list -> lists.put(wheel.file(), list));
      }
    }
    facts.save();
    return lists;
  }
}
