package org.asaman.proof.check.rebuild;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SdistFetchRequest;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.buildsystem.StaticallyAnalyzedProject;
import org.asaman.proof.compare.filetree.ArchiveMemberPaths;
import org.asaman.proof.compare.filetree.PathMappedFileTree;
import org.asaman.proof.compare.filetree.SdistFileTree;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.result.VerificationResultCause;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.WheelVerificationResult;

/// Verifies a published wheel by rebuilding it from source and comparing the two wheels.
///
/// @param maxAttempts the number of build configurations to try per wheel; 0 disables rebuilding
/// @param checksMachineCode whether to also verify machine code, using the publisher's compiler
///   version
public record RebuildingWheelVerifier(
    DiskCacheStore cache,
    PublishedDistributionFetcher fetcher,
    RebuildInterpreterSelector interpreters,
    int maxAttempts,
    boolean checksMachineCode,
    ProgressListener listener) {

  /// Returns a verifier for `--no-rebuild`, which looks each wheel up on the index and reports it
  /// as not rebuilt.
  public RebuildingWheelVerifier withoutBuilds() {
    return new RebuildingWheelVerifier(cache, fetcher, interpreters, 0, false, listener);
  }

  /// Rebuilds a wheel from its sdist, and compares the rebuild with the original wheel.
  ///
  /// @param pathsNotInSdist the wheel's files that match no sdist file; used to give up early if a
  ///   rebuild does not produce them either
  public WheelVerificationResult rebuildAndCompare(
      WheelToVerify wheelToVerify, PerReleaseRebuildCache releaseCache, Set<String> pathsNotInSdist)
      throws InterruptedException {
    return rebuildAndCompare(wheelToVerify, releaseCache, pathsNotInSdist, Optional.empty());
  }

  /// Rebuilds a wheel from a Git commit, and compares the rebuild with the original wheel.
  public WheelVerificationResult rebuildAndCompare(
      WheelToVerify wheelToVerify, SourcePackage commit) throws InterruptedException {
    // The result omits the saved build settings (the recipe), because their format can only name an
    // sdist as the source.
    WheelVerificationResult result =
        rebuildAndCompare(
            wheelToVerify, new PerReleaseRebuildCache(), Set.of(), Optional.of(commit));
    return result.withLocalRebuild(result.localRebuild().withoutRecipe());
  }

  private WheelVerificationResult rebuildAndCompare(
      WheelToVerify wheelToVerify,
      PerReleaseRebuildCache releaseCache,
      Set<String> pathsNotInSdist,
      Optional<SourcePackage> commit)
      throws InterruptedException {
    RebuildDetailsCollector detailsCollector = new RebuildDetailsCollector(wheelToVerify, fetcher);
    try {
      return rebuild(detailsCollector, releaseCache, pathsNotInSdist, commit);
    } catch (AsamanException e) {
      return detailsCollector.createFailureResult(e.problem());
    } catch (OutOfMemoryError _) {
      return detailsCollector.createFailureResult(
          Problem.tooLarge(wheelToVerify.release().displayName()));
    }
  }

  private WheelVerificationResult rebuild(
      RebuildDetailsCollector detailsCollector,
      PerReleaseRebuildCache releaseCache,
      Set<String> pathsNotInSdist,
      Optional<SourcePackage> commit)
      throws InterruptedException {
    WheelToVerify wheelToVerify = detailsCollector.wheelToVerify;
    PublishedDistributionFetcher.WheelAndSdist files = fetcher.findWheelAndSdist(wheelToVerify);

    detailsCollector.uploadTime = files.wheel().flatMap(DistributionFile::uploadTime);
    if (maxAttempts == 0) {
      return detailsCollector.createNotComparedResult(
          VerificationResultCause.NOT_REBUILT,
          false,
          Message.of(
              VerificationResultCause.NOT_REBUILT.description(),
              Hint.of("run `asaman verify` without `--no-rebuild`")),
          List.of());
    }
    SourcePackage source = commit.orElseGet(() -> fetchSdist(wheelToVerify, files));
    SdistFileListing sdistListing =
        releaseCache.sdistListings.computeIfAbsent(
            source.sdist().digest(),
            digest -> SdistFileListing.read(source.sdist().fileName(), digest, cache));
    SdistPathsByHash sdist = SdistPathsByHash.of(sdistListing);
    List<SdistFileTree> openSdists = new ArrayList<>();
    Path tempDirectory = cache.createTempFolder("hosted");
    try {
      Optional<InspectedPublishedWheel> publishedWheel =
          fetchPublishedWheel(wheelToVerify, files, tempDirectory);
      detailsCollector.inspectedWheel =
          wheelToVerify instanceof WheelToVerify.OnDisk(Path path, WheelName name, _)
              ? Optional.of(
                  InspectedPublishedWheel.inspect(
                      cache.putFile(path), name, tempDirectory.resolve("given"), cache))
              : publishedWheel;
      InspectedPublishedWheel referenceWheel =
          publishedWheel.or(() -> detailsCollector.inspectedWheel).orElseThrow();
      Lazy<StaticallyAnalyzedProject> project =
          new Lazy<>(() -> {
            openSdists.add(openSdist(source));
            return StaticallyAnalyzedProject.analyze(
                commit.isPresent()
                    ? PathMappedFileTree.ofSubdirectory(
                        openSdists.getLast(),
                        ArchiveMemberPaths.toDirectoryPath(source.config().directory()))
                    : openSdists.getLast(),
                wheelToVerify.release());
          });
      WheelRebuildContext context =
          new WheelRebuildContext(
              files,
              source,
              sdistListing,
              new RustDependencyVersionPolicy(
                  source.cargo(),
                  interpreters
                      .preferredRebuilder()
                      .requestedCutoff()
                      .or(() -> detailsCollector.uploadTime)
                      .or(detailsCollector::lockedTime)),
              new PublishedToRebuiltWheelComparer(cache, referenceWheel, sdist, project));
      RebuildRecipeFinder recipeFinder =
          new RebuildRecipeFinder(
              context,
              detailsCollector,
              releaseCache,
              pathsNotInSdist,
              interpreters,
              maxAttempts,
              checksMachineCode,
              listener);
      WheelRebuildAttempt closestRebuild =
          wheelToVerify instanceof WheelToVerify.ByRecipe byRecipe
              ? recipeFinder.buildFromRecipe(byRecipe)
              : recipeFinder.findClosestRebuild();
      WheelVerificationResult verificationResult =
          new BestRebuildAttemptEvaluator(
                  context, detailsCollector, interpreters, checksMachineCode, listener)
              .verify(
                  publishedWheel, detailsCollector.inspectedWheel.orElseThrow(), closestRebuild);
      return markInconclusiveIfPythonTooNew(detailsCollector, closestRebuild, verificationResult);
    } finally {
      openSdists.forEach(SdistFileTree::close);
      cache.deleteTempFolder(tempDirectory);
    }
  }

  private SourcePackage fetchSdist(
      WheelToVerify wheelToVerify, PublishedDistributionFetcher.WheelAndSdist files) {
    ProjectName project = wheelToVerify.release().name();
    return interpreters
        .preferredRebuilder()
        .fetchSdist(
            new SdistFetchRequest.BuildTool(
                new Release(
                    project,
                    files.sdist().version(project).orElse(wheelToVerify.release().version())),
                List.of(),
                ProjectConfig.NONE,
                Optional.of(files.sdist())));
  }

  private Optional<InspectedPublishedWheel> fetchPublishedWheel(
      WheelToVerify wheelToVerify,
      PublishedDistributionFetcher.WheelAndSdist files,
      Path tempDirectory) {
    return files
        .wheel()
        .map(wheel ->
            InspectedPublishedWheel.inspect(
                fetcher.download(wheelToVerify.release().name(), wheel),
                WheelName.parse(wheel.filename()),
                tempDirectory.resolve("hosted"),
                cache));
  }

  private SdistFileTree openSdist(SourcePackage source) {
    return SdistFileTree.read(
        source.sdist().fileName(), cache.verifiedPath(source.sdist().digest()), cache);
  }

  /// Changes a mismatch to an inconclusive result if the installed Python was too new to run the
  /// wheel's original build dependencies. The newer dependencies used instead may have caused the
  /// mismatch.
  private static WheelVerificationResult markInconclusiveIfPythonTooNew(
      RebuildDetailsCollector detailsCollector,
      WheelRebuildAttempt closestRebuild,
      WheelVerificationResult verificationResult) {
    boolean mayDifferDueToDependencies =
        detailsCollector.matchesIndex
            && verificationResult.matchLevel() == WheelMatchLevel.DIFFERS
            && !closestRebuild.comparison().differsRegardlessOfDependencies();
    return detailsCollector.suggestedOlderPython.isPresent() && mayDifferDueToDependencies
        ? detailsCollector.createNotComparedResult(
            VerificationResultCause.OLD_PYTHON,
            false,
            Message.of("its build dependencies fail on a Python as new as yours")
                .withHints(
                    RebuildDetailsCollector.suggestOlderPython(
                        detailsCollector.suggestedOlderPython.get())),
            List.of())
        : verificationResult;
  }
}
