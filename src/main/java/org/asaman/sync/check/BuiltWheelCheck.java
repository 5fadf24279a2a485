package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.source.fetch.PatchedSource;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.patch.PatchCheckReporter;
import org.asaman.build.steps.patch.PatchCheckResult;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PackageBuildConfig.Patch;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelContentsComparison;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.Fact;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.sync.build.PatchCheckRunner;
import org.asaman.sync.build.SdistPrefetcher;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.WheelFile;

/// Finds the faults of a project's new, self-built wheels: code that the build has put in, and
/// missing files of the published wheel or changes of patches. `asaman sync` and `asaman verify
/// wheels --since` hand the results to the gate.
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
    ParallelTasks.mapIo(built, this::compareWithPublished).forEach(results::addAll);
    for (PlannedWheel planned : built) {
      if (!planned.isFromIndex()) {
        findLfsPointers(planned.chosenWheel()).ifPresent(results::add);
      }
      if (!planned.patches().isEmpty()) {
        results.addAll(checkPatches(planned));
      }
    }
    return results;
  }

  private List<WheelVerificationResult> compareWithPublished(PlannedWheel planned) {
    try {
      List<DistributionFile> wheels = listPublishedWheels(planned);
      Optional<DistributionFile> file = choosePublishedWheel(planned, wheels);
      Optional<WheelContents> published = file.flatMap(this::readListing);
      Optional<WheelContents> built =
          published.flatMap(_ -> WheelContents.read(planned.chosenWheel().file()));
      if (built.isEmpty()) {
        return List.of();
      }
      SdistPrefetcher sources = new SdistPrefetcher(engine.store(), index);
      SourcePackage source = sources.fetch(planned);
      if (source.config().changesSource()) {
        sources.fetcher(planned).inputDirectory(source).storeFiles();
      }
      boolean mayCompile =
          wheels.stream().anyMatch(wheel -> !WheelName.parse(wheel.filename()).isForAnyPlatform());
      WheelContentsComparison listings = new WheelContentsComparison(built.get(), published.get());
      SortedMap<String, CodeOfBuild.File> code =
          new CodeOfBuild(source, engine.store(), mayCompile)
              .find(planned.chosenWheel(), listings, () -> download(file.get()));
      return Stream.of(
              describeCode(planned, code),
              describeMissedFiles(planned, findMissedFiles(planned, listings)))
          .flatMap(Optional::stream)
          .toList();
    } catch (AsamanException e) {
      return List.of(
          WheelVerificationResult.ofNoAnswer(
              planned.lockedRelease(),
              "cannot compare the built wheel with the published wheel",
              e.problem()));
    }
  }

  private static Optional<WheelVerificationResult> describeCode(
      PlannedWheel planned, SortedMap<String, CodeOfBuild.File> code) {
    if (code.isEmpty()) {
      return Optional.empty();
    }
    List<String> tools =
        planned.entry().orElseThrow().buildRequirements().stream()
            .map(Release::displayName)
            .toList();
    Message message =
        Message.of("the build put in code that neither the source nor the published wheel has")
            .withAbbreviatedDetails(List.copyOf(code.keySet()))
            .withDetails(
                tools.isEmpty()
                    ? List.of()
                    : List.of("built with " + ProblemFormatter.abbreviateList(tools, 10)))
            .withOutput(
                code.values().stream()
                    .flatMap(file -> file.newLines().stream())
                    .limit(CodeOfBuild.MAX_LINES)
                    .map(line -> "+" + DisplayTextSanitizer.truncate(line, 200))
                    .toList())
            .withHints(
                Hint.of("if a build tool did that, exclude its release with a build constraint"));
    Stream<String> lines =
        code.entrySet().stream().map(file -> file.getKey() + " " + file.getValue().sha256());
    return Optional.of(
        WheelVerificationResult.ofFault(
            planned.chosenWheel().id(),
            Fact.HAS_CODE_OF_BUILD,
            new AcceptedFinding.Cause("code-of-build", code.firstKey(), hash(lines)),
            withOnlyBinaryHint(message, planned)));
  }

  /// A commit and its archive have only pointers to the files in Git LFS.
  private static Optional<WheelVerificationResult> findLfsPointers(WheelFile wheel) {
    try (WheelFileTree files = new WheelFileTree(wheel.fileName(), wheel.file())) {
      List<String> paths = GitLfsPointerDetector.findPointers(files.paths(), files::readBytes);
      return paths.stream()
          .findFirst()
          .map(first ->
              WheelVerificationResult.ofFault(
                  wheel.id(),
                  Fact.LACKS_PUBLISHED_FILES,
                  new AcceptedFinding.Cause("lacks-files", first, hash(paths.stream())),
                  Message.of("the built wheel has Git LFS pointers instead of the files")
                      .withAbbreviatedDetails(paths)
                      .withHints(Hint.of("depend on a release or an archive that has the files"))));
    }
  }

  /// Suggests the published wheel, unless the package has patches, which that wheel would lack.
  private static Message withOnlyBinaryHint(Message message, PlannedWheel planned) {
    return planned.patches().isEmpty()
        ? message.withHints(
            NativeOrCrossBuildStrategy.of(planned.target().key().platform())
                .onlyBinaryHint(planned.lockedRelease().name()))
        : message;
  }

  private static Optional<WheelVerificationResult> describeMissedFiles(
      PlannedWheel planned, List<String> paths) {
    if (paths.isEmpty()) {
      return Optional.empty();
    }
    Message message =
        Message.of("the built wheel lacks files of the published wheel")
            .withAbbreviatedDetails(paths);
    return Optional.of(
        WheelVerificationResult.ofFault(
            planned.chosenWheel().id(),
            Fact.LACKS_PUBLISHED_FILES,
            new AcceptedFinding.Cause("lacks-files", paths.getFirst(), hash(paths.stream())),
            withOnlyBinaryHint(message, planned)));
  }

  private List<String> findMissedFiles(PlannedWheel planned, WheelContentsComparison listings) {
    List<String> paths = new MissedFiles(listings).list();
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
    return index
        .summarizeWheel(wheel, engine.store())
        .or(() -> WheelContents.read(download(wheel)));
  }

  private Path download(DistributionFile wheel) {
    return engine.store().verifiedPath(index.download(wheel, wheel.hashes(), engine.store()));
  }

  /// Returns the wheels that were published with the locked sdist.
  private List<DistributionFile> listPublishedWheels(PlannedWheel planned) {
    if (!planned.isFromIndex() || index.isOffline()) {
      return List.of();
    }
    // A `--find-links` directory may hold the user's own builds, so it is only the last resort.
    List<DistributionFile> files =
        (index.isIndexDisabled() ? index : index.withoutFindLinks())
            .listFilesIncluding(planned.lockedRelease(), List.of(planned.lockedFile())).stream()
                .filter(file -> file.belongsTo(planned.lockedRelease()))
                .toList();
    if (files.stream()
        .noneMatch(file -> !file.isWheel() && file.mayHaveAnyHash(planned.lockedFile().hashes()))) {
      return List.of();
    }
    return files.stream().filter(file -> WheelName.tryParse(file.filename()).isPresent()).toList();
  }

  /// Prefers a wheel that the application's lock allows, and then a pure one, which shows what the
  /// package needs at least. The choice does not depend on this machine, so that every machine
  /// gives the same verdict.
  private static Optional<DistributionFile> choosePublishedWheel(
      PlannedWheel planned, List<DistributionFile> wheels) {
    return wheels.stream()
        .filter(file -> planned.target().python().canInstall(WheelName.parse(file.filename())))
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
