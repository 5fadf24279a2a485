package org.asaman.sync.update;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.check.input.IndexChange;
import org.asaman.check.input.ReleaseIndexFinder;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.update.PackageHistory.Replaced;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.sync.plan.PlannedWheel;

/// Finds out whether a planned wheel comes from another index than the release that it replaces.
final class IndexChangeFinder {
  private final ReleaseHistory history;
  private final PackageIndexClient index;
  private final Map<String, String> environment;
  private final Map<SyncRevision, List<IndexUrl>> indexesByRevision = new HashMap<>();

  IndexChangeFinder(
      ReleaseHistory history, PackageIndexClient index, Map<String, String> environment) {
    this.history = history;
    this.index = index;
    this.environment = environment;
  }

  static DependencyToVerify toDependency(PlannedWheel planned) {
    RequirementLine line = planned.line();
    return new DependencyToVerify(
        planned.lockedRelease(),
        planned.lockedFile().hashes(),
        line.files(),
        Optional.of(line.origin()),
        line.index());
  }

  Optional<IndexChange> find(PlannedWheel planned, Replaced old) {
    // Only a commit still says which indexes the project used for the old release.
    Optional<SyncRevision> revision = history.findPinning(old);
    Optional<DependencyToVerify> pin =
        revision.flatMap(commit -> commit.findLine(old)).flatMap(DependencyToVerify::of);
    List<IndexUrl> earlierIndexes =
        revision
            .map(commit ->
                indexesByRevision.computeIfAbsent(
                    commit, _ -> commit.listIndexes(environment, planned.target().markers())))
            .orElse(List.of());
    DependencyToVerify replaced =
        new DependencyToVerify(
            pin.map(DependencyToVerify::release).orElse(old.release()),
            old.allHashes(),
            pin.map(DependencyToVerify::files).orElse(List.of()),
            Optional.empty(),
            pin.flatMap(DependencyToVerify::index));
    // A synced release always has hashes, which identify it whatever indexes were added since.
    return new ReleaseIndexFinder(
            index,
            new ReleaseIndexFinder.IndexHistory(earlierIndexes, List.of(), /* hasChanged= */ false),
            environment)
        .find(toDependency(planned), Optional.of(replaced))
        .change();
  }
}
