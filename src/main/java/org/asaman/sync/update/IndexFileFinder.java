package org.asaman.sync.update;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.check.update.PackageUpdate;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.packagemanager.ProjectCooldown;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SyncProject;

/// Looks up the sdists and published wheels of a plan on the package index. The index is used
/// instead of the build lock because it has attestations, and upload times that a pull request
/// cannot forge.
final class IndexFileFinder {
  private final SyncProject project;
  private final Supplier<PackageIndexClient> index;

  IndexFileFinder(SyncProject project, BuildPlanner planner) {
    this.project = project;
    this.index = new Lazy<>(() -> project.indexesOfBuilds(planner).sdistIndex());
  }

  PackageIndexClient index() {
    return index.get();
  }

  private Stream<DistributionFile> listFiles(PlannedWheel planned) {
    Release release = planned.lockedRelease();
    return index().listFilesFromAllIndexes(release.name()).stream()
        .filter(file -> file.belongsTo(release));
  }

  private Optional<DistributionFile> findOnIndex(PlannedWheel planned) {
    DistributionFile locked = planned.lockedFile();
    return listFiles(planned)
        .filter(file ->
            file.matchesName(planned.lockedRelease(), locked.filename())
                && file.mayHaveAnyHash(locked.hashes()))
        .max(Comparator.comparing(file -> file.filename().equals(locked.filename())))
        .map(file -> locked.sha256().map(Hash::sha256).map(file::withHash).orElse(file));
  }

  /// Returns the index's entry for the locked sdist or published wheel. If the index does not list
  /// the file, returns the build lock's entry without its upload time.
  DistributionFile findLocked(PlannedWheel planned) {
    DistributionFile locked = planned.lockedFile();
    return findOnIndex(planned)
        .orElse(new DistributionFile(locked.filename(), locked.url(), locked.hashes()));
  }

  /// Returns the file that a wheel is compared with. For an `only-binary` package, that is an sdist
  /// that the application's lock allows, or the wheel itself if there is none. For a built wheel,
  /// it is the locked sdist.
  DistributionFile findSource(PlannedWheel planned) {
    return listFiles(planned)
        .filter(file ->
            planned.published().isPresent()
                && !file.isWheel()
                && file.isPermittedBy(planned.line()))
        .findFirst()
        .orElseGet(() -> findLocked(planned));
  }

  /// Returns true if the index lists the locked sdist or published wheel, and it was not uploaded
  /// in the last two weeks, or within the cooldown.
  boolean isOld(PlannedWheel planned, ProjectCooldown cooldown) {
    // Without an existing build lock, this run has just taken the file's upload time from the
    // index, so no lookup is needed.
    Optional<DistributionFile> file =
        project.committedLock().isEmpty()
            ? Optional.of(planned.lockedFile())
            : findOnIndex(planned);
    Instant cutoff = Instant.now().minus(cooldown.periodOf(planned.lockedRelease().name()));
    return file.filter(found ->
            !PackageUpdate.isRecent(found, Instant.now())
                && found.uploadTime().filter(cutoff::isBefore).isEmpty())
        .isPresent();
  }
}
