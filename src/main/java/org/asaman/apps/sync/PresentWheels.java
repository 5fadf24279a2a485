package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;

/// The wheels that the output folder had when the run began.
final class PresentWheels {

  private final Map<Release, List<SyncedWheel>> byRelease;

  /// Those that the plan may take instead, though they are not in the folder.
  private final List<SyncedWheel> offers;

  private PresentWheels(Map<Release, List<SyncedWheel>> byRelease, List<SyncedWheel> offers) {
    this.byRelease = byRelease;
    this.offers = offers;
  }

  PresentWheels(Path folder) throws InterruptedException {
    this.offers = List.of();
    List<Path> files =
        ProjectFiles.matching(folder, "*.whl").stream()
            .filter(file -> WheelName.tryParse(String.valueOf(file.getFileName())).isPresent())
            .toList();
    this.byRelease =
        Parallel.build(Runtime.getRuntime().availableProcessors(), files, PresentWheels::read)
            .stream()
            .collect(
                Collectors.groupingBy(
                    wheel -> wheel.name().release().withoutLocal(),
                    TreeMap::new,
                    Collectors.toList()));
  }

  /// A record that does not describe its wheel counts as none.
  private static SyncedWheel read(Path file) {
    try {
      RecordedWheel wheel = RecordedWheel.read(file, false);
      return new SyncedWheel(
          file, wheel.digest(), Optional.of(wheel.record()), SyncedWheel.How.KEPT);
    } catch (AsamanException _) {
      return new SyncedWheel(
          file, RecordedWheel.digest(file), Optional.empty(), SyncedWheel.How.KEPT);
    }
  }

  List<SyncedWheel> all() {
    return byRelease.values().stream().flatMap(List::stream).toList();
  }

  Stream<SyncedWheel> of(Release release) {
    return byRelease.getOrDefault(release.withoutLocal(), List.of()).stream();
  }

  PresentWheels withOffers(List<SyncedWheel> others) {
    return new PresentWheels(byRelease, others);
  }

  List<SyncedWheel> offers() {
    return offers;
  }

  Set<Hash> hashes() {
    return all().stream().map(SyncedWheel::hash).collect(Collectors.toSet());
  }
}
