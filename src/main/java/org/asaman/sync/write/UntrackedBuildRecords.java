package org.asaman.sync.write;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.asaman.build.steps.output.OutputFolder;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.buildrecord.BuildRecordIgnoreFile;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.project.BuildOutputFolders;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.ProjectGit;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Keeps the build records of a project out of git, and deletes those that git has left behind.
record UntrackedBuildRecords(SyncPlan plan, TrackedFiles tracked, ProjectGit git, SyncLog log) {

  /// Makes git ignore the records that this sync is about to write. A project that commits its
  /// records, or has its own `.gitignore` in the wheel folder, stays as it is.
  void writeIgnoreFile(DiskCacheStore store) {
    Path folder = plan.request().output();
    Path file = folder.resolve(BuildRecordIgnoreFile.NAME);
    boolean writesRecords =
        plan.files().stream()
            .anyMatch(
                wheel -> wheel.origin() != WheelFile.Origin.KEPT && wheel.record().isPresent());
    if (writesRecords && Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
      // This creates the folder, in which git has to run.
      OutputFolder output = new OutputFolder(folder, store);
      if (!belongInGit()) {
        Path _ =
            output.write(BuildRecordIgnoreFile.NAME, store.putText(BuildRecordIgnoreFile.TEXT));
      }
    }
  }

  /// Whether the project commits its records, or needs them in each clone: `verify wheels` takes a
  /// trusted builder's result only for a wheel that has a record.
  private boolean belongInGit() {
    SyncRequest request = plan.request();
    boolean wasSynced = !plan.project().listed().text().isEmpty();
    return request.layout().settings().trust().isPresent()
        || (wasSynced && BuildOutputFolders.hasBuildRecords(request.output()))
        || tracked.hasBuildRecords();
  }

  /// Deletes the ignored records whose wheel is gone, or is now another one. A pull or a checkout
  /// changes the wheels, but not the files that git ignores.
  void removeStale() {
    Path folder = plan.request().output();
    Stream<Path> orphaned =
        ProjectDependencyFiles.glob(folder, "*.whl" + BuildRecord.SUFFIX).stream()
            .filter(record -> Files.notExists(wheelOf(record), LinkOption.NOFOLLOW_LINKS));
    Stream<Path> superseded =
        plan.files().stream()
            .filter(wheel ->
                wheel.origin() == WheelFile.Origin.KEPT
                    && !wheel.hasRecordFile()
                    && AvailableWheelInventory.hasRecord(wheel.file()))
            .map(wheel -> AvailableWheelInventory.recordPath(wheel.file()));
    for (Path record : git.ignored(Stream.concat(orphaned, superseded).toList()).keySet()) {
      // A read-only checkout keeps the record, which no command uses.
      if (record.toFile().delete()) {
        log.verbose("removed " + record + ", which describes the wheel of another commit");
        log.memory().trackWrite(folder);
      }
    }
  }

  private static Path wheelOf(Path record) {
    String path = record.toString();
    return Path.of(path.substring(0, path.length() - BuildRecord.SUFFIX.length()));
  }
}
