package org.asaman.sync;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.host.cache.RunInputs;

/// What a successful `asaman sync` did.
///
/// @param nextRun empty if the next sync must do its own work, even if nothing changes until then
public record SyncResult(SyncReport report, Optional<NextRun> nextRun) {
  /// What the same command would report next time, provided that `inputs` are unchanged.
  ///
  /// @param messages its notes and warnings
  public record NextRun(
      RunInputs.Snapshot inputs, List<ProgressEvent> messages, SyncReport report) {}
}
