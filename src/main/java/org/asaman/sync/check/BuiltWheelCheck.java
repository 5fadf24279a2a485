package org.asaman.sync.check;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.patch.PatchCheckReporter;
import org.asaman.engine.build.patch.PatchCheckResult;
import org.asaman.engine.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.source.fetch.PatchedSource;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PackageBuildConfig.Patch;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.result.Fact;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.sync.build.PatchCheckRunner;
import org.asaman.sync.build.SdistPrefetcher;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Finds what a project's new, self-built wheels lack: files of the published wheel, and changes of
/// their patches. `asaman sync` and `asaman verify wheels --since` hand the results to the gate.
///
/// @param index the index that has the sdists and the published wheels
public record BuiltWheelCheck(
    WheelBuildService engine, BuildPlanner planner, SyncPlan plan, PackageIndexClient index) {
  /// Returns one result for each fault, and none for a complete wheel. Skips published wheels.
  public List<WheelVerificationResult> run(List<PlannedWheel> wheels) throws InterruptedException {
    List<PlannedWheel> built =
        wheels.stream()
            .filter(planned -> planned.entry().isPresent() && planned.chosenWheel().exists())
            .toList();
    List<WheelVerificationResult> results = new ArrayList<>();
    ParallelTasks.mapIo(built, this::compareWithPublished)
        .forEach(result -> result.ifPresent(results::add));
    for (PlannedWheel planned : built) {
      if (!planned.patches().isEmpty()) {
        results.addAll(checkPatches(planned));
      }
    }
    return results;
  }

  private Optional<WheelVerificationResult> compareWithPublished(PlannedWheel planned) {
    List<String> paths;
    try {
      paths = findMissedFiles(planned);
    } catch (AsamanException e) {
      return Optional.of(
          WheelVerificationResult.ofNoAnswer(
              planned.lockedRelease(),
              "cannot compare the built wheel with the published wheel",
              e.problem()));
    }
    if (paths.isEmpty()) {
      return Optional.empty();
    }
    Message message =
        Message.of("the built wheel lacks files of the published wheel")
            .withAbbreviatedDetails(paths);
    // The published wheel of a patched package would lack the patches.
    if (planned.patches().isEmpty()) {
      message =
          message.withHints(
              NativeOrCrossBuildStrategy.of(planned.target().key().platform())
                  .onlyBinaryHint(planned.lockedRelease().name()));
    }
    return Optional.of(
        WheelVerificationResult.ofFault(
            planned.chosenWheel().id(),
            Fact.LACKS_PUBLISHED_FILES,
            new AcceptedFinding.Cause("lacks-files", paths.getFirst(), hash(paths.stream())),
            message));
  }

  private List<String> findMissedFiles(PlannedWheel planned) {
    List<String> paths =
        findPublishedWheel(planned)
            .flatMap(this::readListing)
            .flatMap(published ->
                WheelContents.read(planned.chosenWheel().file())
                    .map(built -> new MissedFiles(built, published).list()))
            .orElse(List.of());
    if (paths.isEmpty()) {
      return paths;
    }
    Set<String> deletedNames = findNamesDeletedByPatches(planned);
    Set<String> installedPaths =
        plan.finished(planned.target()).values().stream()
            .flatMap(wheel -> WheelContents.read(wheel).stream())
            .flatMap(wheel -> MissedFiles.installedPaths(wheel).stream())
            .collect(Collectors.toSet());
    return paths.stream()
        .filter(path ->
            !installedPaths.contains(path)
                && !deletedNames.contains(ArchiveMemberPaths.fileName(path)))
        .toList();
  }

  /// Returns empty for a wheel that is no ZIP archive. Throws if the index does not serve the
  /// wheel.
  private Optional<WheelContents> readListing(DistributionFile wheel) {
    DiskCacheStore store = engine.store();
    return index
        .summarizeWheel(wheel, store)
        .or(() ->
            WheelContents.read(store.verifiedPath(index.download(wheel, wheel.hashes(), store))));
  }

  /// Returns a wheel that was published with the locked sdist. It prefers a wheel that the
  /// application's lock allows, and then a pure one, which shows what the package needs at least.
  /// The choice does not depend on this machine, so that every machine gives the same verdict.
  private Optional<DistributionFile> findPublishedWheel(PlannedWheel planned) {
    if (!planned.isFromIndex() || index.isOffline()) {
      return Optional.empty();
    }
    // A `--find-links` directory may hold the user's own builds, so it is only the last resort.
    List<DistributionFile> files =
        (index.isIndexDisabled() ? index : index.withoutFindLinks())
            .listFilesIncluding(planned.lockedRelease(), List.of(planned.lockedFile())).stream()
                .filter(file -> file.belongsTo(planned.lockedRelease()))
                .toList();
    if (files.stream()
        .noneMatch(file -> !file.isWheel() && file.mayHaveAnyHash(planned.lockedFile().hashes()))) {
      return Optional.empty();
    }
    return files.stream()
        .filter(file ->
            WheelName.tryParse(file.filename())
                .filter(planned.target().python()::canInstall)
                .isPresent())
        .min(
            Comparator.comparing((DistributionFile file) -> !file.isLockedBy(planned.line()))
                .thenComparing(file -> !WheelName.parse(file.filename()).isForAnyPlatform())
                .thenComparing(file -> file.filename().contains("musllinux"))
                .thenComparing(DistributionFile::filename));
  }

  private Set<String> findNamesDeletedByPatches(PlannedWheel planned) {
    if (planned.patches().isEmpty()) {
      return Set.of();
    }
    SdistPrefetcher sources = new SdistPrefetcher(engine.store(), index);
    PatchedSource patched = sources.fetcher(planned).readPatched(sources.fetch(planned));
    return patched.tree().changesFrom(patched.sdist().tree()).stream()
        .filter(path -> patched.tree().findFile(path).isEmpty())
        .map(ArchiveMemberPaths::fileName)
        .collect(Collectors.toSet());
  }

  private List<WheelVerificationResult> checkPatches(PlannedWheel planned)
      throws InterruptedException {
    PatchCheckRunner runner = new PatchCheckRunner(engine, planner, plan);
    ValueOrProblem<PatchCheckResult> check =
        runner.run(planned, plan.request().sources().mayBuild());
    if (check.value().isEmpty()) {
      return List.of(
          WheelVerificationResult.ofNoAnswer(
              planned.lockedRelease(),
              PatchCheckReporter.UNCHECKED,
              check.problem().orElseThrow()));
    }
    List<WheelVerificationResult> results = new ArrayList<>();
    for (Patch patch : planned.patches()) {
      List<PatchCheckResult.Finding> findings = check.value().get().findingsOf(patch);
      if (!PatchCheckReporter.areAllowed(findings)) {
        Stream<String> faults =
            findings.stream().map(finding -> finding.reason().name() + " " + finding.path());
        results.add(
            WheelVerificationResult.ofFault(
                planned.chosenWheel().id(),
                Fact.LACKS_PATCH,
                new AcceptedFinding.Cause("lacks-patch", patch.name(), hash(faults)),
                runner.reporter(planned).explain(patch, findings, /* namesCommand= */ true)));
      }
    }
    return List.copyOf(results);
  }

  /// Returns the hash by which an accepted finding covers exactly these lines.
  static String hash(Stream<String> lines) {
    return Digest.ofLines(lines.sorted().toArray(String[]::new)).hash();
  }
}
