package org.asaman.host.event;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.problem.SkippedOnlineChecks;

/// Collects the checks that an offline run skips, so that they are reported once. Passes all other
/// events on.
public final class SkippedCheckCollector implements ProgressListener {
  private final ProgressListener listener;
  private final Map<OnlineCheck, Set<String>> subjects = new ConcurrentHashMap<>();

  public SkippedCheckCollector(ProgressListener listener) {
    this.listener = listener;
  }

  @Override
  public void onEvent(ProgressEvent event) {
    if (event instanceof ProgressEvent.SkippedOffline(OnlineCheck check, List<String> names)) {
      subjects.computeIfAbsent(check, _ -> ConcurrentHashMap.newKeySet()).addAll(names);
    } else {
      listener.onEvent(event);
    }
  }

  public boolean isEmpty() {
    return subjects.isEmpty();
  }

  /// Returns the checks so far. No offline run can learn what an index has withdrawn.
  public SkippedOnlineChecks result(Path bundle) {
    SortedMap<OnlineCheck, List<String>> sorted =
        new TreeMap<>(Map.of(OnlineCheck.YANKED, List.of()));
    subjects.forEach((check, names) -> sorted.put(check, names.stream().sorted().toList()));
    return new SkippedOnlineChecks(bundle, sorted, /* hasKnownHash= */ false);
  }
}
