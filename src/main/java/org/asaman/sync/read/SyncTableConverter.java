package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.build.lock.file.BuildLockFile;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.build.plan.buildrecord.RecordedBuild;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.BuildSettings;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.sync.read.ProjectLayout.ChoiceSource;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedComments;

/// Derives the `[tool.asaman.sync]` table of a project that has none from its generated files.
/// Early versions of `asaman sync` wrote no table, and `asaman lock` does not either. The next sync
/// without `--locked` saves the derived table in the settings.
///
/// Nobody reviews the generated files. So a derived table may select what is built and how, but it
/// relaxes no check: see [ProjectLayout#choosesPublished].
final class SyncTableConverter {
  private static final int MOST_BYTES = 1 << 20;

  private SyncTableConverter() {}

  /// Tells from the generated files why a lock or requirements file has no table.
  static ChoiceSource findSource(Path input) {
    Path lock = BuildLockPaths.pathFor(input);
    return switch (BuildLockFile.readSelection(lock).createdBy()) {
      case SYNC -> ChoiceSource.DELETED_TABLE;
      case EARLIER_SYNC -> ChoiceSource.DERIVED_TABLE;
      // The earliest syncs left no trace in the build lock, only comments in the verified file.
      case LOCK ->
          FileAccessTracker.exists(lock)
                  && !VerifiedComments.inputs(
                          ProjectDependencyFiles.readPrefix(
                              OutputFormat.REQUIREMENTS.beside(input), MOST_BYTES))
                      .isEmpty()
              ? ChoiceSource.DERIVED_TABLE
              : ChoiceSource.NONE;
    };
  }

  /// Whether no sync has written files for this lock or requirements file.
  static boolean isNeverSynced(Path input) {
    return !FileAccessTracker.exists(OutputFormat.REQUIREMENTS.beside(input))
        && findSource(input) == ChoiceSource.NONE;
  }

  /// Returns the choices that the project's table would have.
  static DependencySelectionOptions derive(ProjectLayout layout) {
    Path input = layout.input();
    DependencySelectionOptions inLock = readSelection(input);
    BuildLockOptions kind =
        BuildLockFile.readHeader(BuildLockPaths.pathFor(input), () -> BuildLockFile.read(input))
            .options()
            .orElse(BuildLockOptions.newHermetic(List.of(), List.of()));
    return DependencySelectionOptions.ofSync(
        inLock.selection(), inLock.onlyBinary(), kind, layout.output());
  }

  /// Returns the groups, extras and `only-binary` packages stored in the build lock. If `asaman
  /// lock` wrote that lock, every package with a pinned published wheel also counts as
  /// `only-binary`.
  static DependencySelectionOptions readSelection(Path input) {
    DependencySelectionOptions inLock = BuildLockFile.readSelection(BuildLockPaths.pathFor(input));
    ParsedProjectFileCache files = new ParsedProjectFileCache(Map.of(), inLock.selection());
    return inLock.isSynced()
        ? inLock
        : files
            .lockOf(input)
            .tryRead()
            .filter(lock ->
                lock.locks().stream().anyMatch(target -> !target.publishedWheels().isEmpty()))
            .map(lock -> inLock.withOnlyBinaryFrom(lock.locks(), files.parse(input).allEntries()))
            .orElse(inLock);
  }

  /// Returns the folder of the wheels. A sync without a table kept them in the current folder.
  static Path deriveOutput(Path input) {
    Path beside = ProjectDependencyFiles.projectFolderOf(input).resolve("wheels");
    Path here = Path.of("wheels");
    return !FileAccessTracker.exists(beside)
            && (FileAccessTracker.exists(here) || !input.startsWith(".."))
        ? here
        : beside;
  }

  /// Recovers `--source-date-epoch` and `--repair`, which only the build records of the wheels
  /// have.
  static SyncRequest withRecordedOptions(SyncRequest request) throws InterruptedException {
    List<WheelWithBuildRecord> recorded =
        WheelFile.readAll(request.output()).values().stream()
            .flatMap(List::stream)
            .filter(ProjectReader.verifiedFile(request)::has)
            .flatMap(wheel -> wheel.recorded().stream())
            .toList();
    if (recorded.isEmpty()) {
      return request;
    }
    BuildRequest build = request.build();
    BuildSettings settings =
        build
            .settings()
            .forRebuild(
                request.output(),
                recorded.getFirst().record().inputs().sourceDateEpoch(),
                build.settings().buildDeps(),
                recorded.stream()
                    .map(wheel -> new RecordedBuild(wheel).repairSettings())
                    .filter(repair -> !repair.isNone())
                    .findFirst()
                    .orElse(WheelRepairSettings.NONE));
    return SyncRequest.of(
        request.layout(),
        build.withRequirementsAndSettings(build.requirements(), settings),
        request.mode());
  }
}
