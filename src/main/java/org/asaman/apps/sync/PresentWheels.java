package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.lockfile.LockedPackage;
import org.asaman.engine.output.WheelFolder;
import org.asaman.engine.process.Parallel;
import org.asaman.engine.records.ExpectedInputs;
import org.asaman.engine.records.RecordedWheel;
import org.asaman.engine.request.BuildDeps;
import org.asaman.engine.request.Settings;
import org.asaman.engine.system.Repair;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.project.ProjectFiles;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;

/// The wheels that the output folder had when the run began.
final class PresentWheels {
  private final SyncRequest request;
  private final ListedWheels listed;
  private final Map<Release, List<SyncedWheel>> byRelease;

  PresentWheels(SyncRequest request, ListedWheels listed) throws InterruptedException {
    this.request = request;
    this.listed = listed;
    List<Path> files =
        ProjectFiles.matching(request.wheels(), "*.whl").stream()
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

  /// The wheel whose hash is listed, and whose record fits the lock.
  Optional<SyncedWheel> kept(LockedPackage entry, SyncTarget target) {
    return of(entry.release())
        .filter(listed::has)
        .filter(wheel -> fits(wheel, entry, target))
        .findFirst();
  }

  Optional<SyncedWheel> kept(DistributionFile published) {
    return of(WheelName.parse(published.filename()).release())
        .filter(listed::has)
        .filter(wheel ->
            wheel.file().endsWith(published.filename())
                && published.hashes().equals(List.of(wheel.hash()))
                && !WheelFolder.hasRecord(wheel.file()))
        .findFirst();
  }

  private boolean fits(SyncedWheel wheel, LockedPackage entry, SyncTarget target) {
    if (wheel.record().isEmpty() || !target.lock().interpreter().installs(wheel.name())) {
      return false;
    }
    BuildRecord record = wheel.record().get();
    Settings settings = request.build().settings();
    ExpectedInputs expected =
        ExpectedInputs.of(
            wheel.name(),
            request.input(),
            target.input().lines(),
            Optional.of(target.lock()),
            target.input().installer());
    Repair asked = request.isHermetic() ? settings.repair().grafting() : settings.repair();
    return expected
            .locked()
            .filter(pins -> pins.entry().release().equals(entry.release()))
            .isPresent()
        && expected.differences(record.inputs()).isEmpty()
        && record.inputs().sourceDateEpoch() == settings.epoch()
        && record
            .inputs()
            .repair()
            .map(done -> new Repair(done.asked(), done.strip()).equals(asked))
            .orElse(record.wheel().pure() || settings.repair().isNone())
        && (!settings.fromSource()
            || new RecordedWheel(wheel.file(), wheel.digest(), record, false).buildDeps(expected)
                == BuildDeps.SOURCE);
  }
}
