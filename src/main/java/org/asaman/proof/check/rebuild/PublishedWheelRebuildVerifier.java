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
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.SdistFileTree;

/// Rebuilds published wheels: it fetches the files, has a [RebuildRecipeFinder] find the nearest
/// build, and ends with a [ClosestRebuildVerifier].
///
/// @param maxAttempts how many recipes are tried for one wheel; with none it is only looked for
/// @param checksMachineCode whether to prove machine code with the publisher's compiler
public record PublishedWheelRebuildVerifier(
    DiskCacheStore cache,
    PublishedDistributionFetcher fetcher,
    RebuildInterpreterSelector interpreters,
    int maxAttempts,
    boolean checksMachineCode,
    ProgressListener listener) {

  /// Says of a wheel only what the index knows.
  public PublishedWheelRebuildVerifier withoutBuilds() {
    return new PublishedWheelRebuildVerifier(cache, fetcher, interpreters, 0, false, listener);
  }

  /// Rebuilds one wheel and compares it.
  ///
  /// @param unexplainedPaths the files that the comparison without a build could not explain
  public WheelVerificationResult reproduce(
      WheelToVerify wheelToVerify,
      PerReleaseRebuildCache releaseCache,
      Set<String> unexplainedPaths)
      throws InterruptedException {
    return reproduce(wheelToVerify, releaseCache, unexplainedPaths, Optional.empty());
  }

  /// The same with a commit in the place of the sdist. No recipe can name that.
  public WheelVerificationResult reproduce(WheelToVerify wheelToVerify, SourcePackage commit)
      throws InterruptedException {
    WheelVerificationResult result =
        reproduce(wheelToVerify, new PerReleaseRebuildCache(), Set.of(), Optional.of(commit));
    return result.withLocalRebuild(result.localRebuild().withoutRecipe());
  }

  private WheelVerificationResult reproduce(
      WheelToVerify wheelToVerify,
      PerReleaseRebuildCache releaseCache,
      Set<String> unexplainedPaths,
      Optional<SourcePackage> commit)
      throws InterruptedException {
    RebuildResultCollector resultCollector = new RebuildResultCollector(wheelToVerify, fetcher);
    try {
      return rebuild(resultCollector, releaseCache, unexplainedPaths, commit);
    } catch (AsamanException e) {
      return resultCollector.createFailureResult(e.problem());
    } catch (OutOfMemoryError _) {
      return resultCollector.createFailureResult(
          Problem.tooLarge(wheelToVerify.release().displayName()));
    }
  }

  private WheelVerificationResult rebuild(
      RebuildResultCollector resultCollector,
      PerReleaseRebuildCache releaseCache,
      Set<String> unexplainedPaths,
      Optional<SourcePackage> commit)
      throws InterruptedException {
    WheelToVerify wheelToVerify = resultCollector.wheelToVerify;
    PublishedDistributionFetcher.WheelAndSdist files = fetcher.findWheelAndSdist(wheelToVerify);

    resultCollector.uploadTime = files.wheel().flatMap(DistributionFile::uploadTime);
    if (maxAttempts == 0) {
      return resultCollector.createNotComparedResult(
          MismatchOrFailureCause.NOT_REBUILT, false, List.of());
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
      resultCollector.inspectedWheel =
          wheelToVerify instanceof WheelToVerify.OnDisk(Path path, WheelName name, _)
              ? Optional.of(
                  InspectedPublishedWheel.inspect(
                      cache.putFile(path), name, tempDirectory.resolve("given"), cache))
              : publishedWheel;
      InspectedPublishedWheel referenceWheel =
          publishedWheel.or(() -> resultCollector.inspectedWheel).orElseThrow();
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
              new RustCrateCutoffDateSelector(
                  source.cargo(),
                  interpreters
                      .preferredRebuilder()
                      .requestedCutoff()
                      .or(() -> resultCollector.uploadTime)
                      .or(resultCollector::lockedTime)),
              new PublishedToRebuiltWheelComparer(cache, referenceWheel, sdist, project));
      RebuildRecipeFinder recipeFinder =
          new RebuildRecipeFinder(
              context,
              resultCollector,
              releaseCache,
              unexplainedPaths,
              interpreters,
              maxAttempts,
              checksMachineCode,
              listener);
      RebuildRecipeWithResult closestRebuild =
          wheelToVerify instanceof WheelToVerify.ByRecipe byRecipe
              ? recipeFinder.buildFromRecipe(byRecipe)
              : recipeFinder.findClosestRebuild();
      WheelVerificationResult verificationResult =
          new ClosestRebuildVerifier(
                  context, resultCollector, interpreters, checksMachineCode, listener)
              .verify(publishedWheel, resultCollector.inspectedWheel.orElseThrow(), closestRebuild);
      return accountForOlderPython(resultCollector, closestRebuild, verificationResult);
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

  /// Reports the wheel as not compared if its build tools need an older Python, and other tools may
  /// have caused the difference.
  private static WheelVerificationResult accountForOlderPython(
      RebuildResultCollector resultCollector,
      RebuildRecipeWithResult closestRebuild,
      WheelVerificationResult verificationResult) {
    boolean mayDifferDueToTools =
        resultCollector.matchesIndex
            && verificationResult.matchLevel() == WheelMatchLevel.DIFFERS
            && !closestRebuild.comparison().differsWithAnyTools();
    return resultCollector.suggestedOlderPython.isPresent() && mayDifferDueToTools
        ? resultCollector.createNotComparedResult(
            MismatchOrFailureCause.OLD_PYTHON,
            false,
            List.of(
                "needs build tools that fail on a Python as new as yours; "
                    + RebuildResultCollector.formatPythonInstallHint(
                        resultCollector.suggestedOlderPython.get())))
        : verificationResult;
  }
}
