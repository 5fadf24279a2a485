package org.asaman.sync;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.host.cache.RunInputs;
import org.asaman.host.event.ProgressEvent;

/// The result of a successful `asaman sync`.
///
/// @param nextRun the output that the launcher can replay if nothing changes; empty if the next
///   sync must run in full anyway
public record SyncResult(SyncReport report, Optional<NextRun> nextRun) {
  /// What the same command would report next time, provided that `inputs` are unchanged.
  ///
  /// @param repeatsSync false if only `asaman run` has nothing to do
  /// @param messages the notes and warnings to print again
  public record NextRun(
      RunInputs.Snapshot inputs,
      boolean repeatsSync,
      List<ProgressEvent> messages,
      SyncReport report) {}

  /// An environment that was found without a sync, and the inputs that its place depends on.
  public record Located(Path environment, Optional<RunInputs.Snapshot> inputs) {}
}
