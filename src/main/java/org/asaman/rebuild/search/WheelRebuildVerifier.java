package org.asaman.rebuild.search;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.diff.MachineCodeProver;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.sdist.SdistFileListing;

/// Verifies a published wheel by rebuilding it from source and comparing the two wheels.
///
/// @param maxAttempts the number of build configurations to try per wheel; 0 disables rebuilding
/// @param prover if present, also verifies machine code, using the publisher's compiler version
public record WheelRebuildVerifier(
    DiskCacheStore cache,
    PublishedDistributionFetcher fetcher,
    RebuildInterpreterSelector interpreters,
    int maxAttempts,
    Optional<MachineCodeProver> prover,
    ProgressListener listener) {

  /// Returns a copy of this verifier that skips all rebuilds, for `--no-rebuild`.
  public WheelRebuildVerifier withoutBuilds() {
    return new WheelRebuildVerifier(cache, fetcher, interpreters, 0, Optional.empty(), listener);
  }

  /// Rebuilds a wheel from its sdist, and compares the rebuild with the original wheel.
  ///
  /// @param pathsNotInSdist the original wheel's files that are already known to have no match in
  ///   the sdist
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
    WheelRebuildResultBuilder resultBuilder = new WheelRebuildResultBuilder(wheelToVerify, fetcher);
    try {
      return rebuild(resultBuilder, releaseCache, pathsNotInSdist, commit);
    } catch (AsamanException e) {
      return resultBuilder.createFailureResult(e.problem());
    } catch (OutOfMemoryError _) {
      return resultBuilder.createFailureResult(
          Problem.tooLarge(wheelToVerify.release().displayName()));
    }
  }

  private WheelVerificationResult rebuild(
      WheelRebuildResultBuilder resultBuilder,
      PerReleaseRebuildCache releaseCache,
      Set<String> pathsNotInSdist,
      Optional<SourcePackage> commit)
      throws InterruptedException {
    WheelToVerify wheelToVerify = resultBuilder.wheelToVerify;
    PublishedDistributionFetcher.WheelAndSdist files = fetcher.findWheelAndSdist(wheelToVerify);

    resultBuilder.uploadTime = files.wheel().flatMap(DistributionFile::uploadTime);
    if (maxAttempts == 0) {
      return resultBuilder.createNotComparedResult(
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
      Optional<PublishedWheelFile> publishedWheel =
          files
              .wheel()
              .map(wheel ->
                  PublishedWheelFile.copyFromCache(
                      fetcher.download(wheelToVerify.release().name(), wheel),
                      WheelName.parse(wheel.filename()),
                      tempDirectory.resolve("hosted"),
                      cache));
      resultBuilder.inspectedWheel =
          wheelToVerify instanceof WheelToVerify.OnDisk(Path path, WheelName name, _, _)
              ? Optional.of(
                  PublishedWheelFile.copyFromCache(
                      cache.putFile(path), name, tempDirectory.resolve("given"), cache))
              : publishedWheel;
      PublishedWheelFile referenceWheel =
          publishedWheel.or(() -> resultBuilder.inspectedWheel).orElseThrow();
      Lazy<StaticallyAnalyzedProject> project =
          new Lazy<>(() -> {
            openSdists.add(openSdist(source));
            return StaticallyAnalyzedProject.analyze(
                commit.isPresent()
                    ? FileTreeWithRenamedPaths.ofSubdirectory(
                        openSdists.getLast(),
                        ArchiveMemberPaths.toDirectoryPath(source.config().directory()))
                    : openSdists.getLast(),
                wheelToVerify.release());
          });
      Optional<Instant> crateCutoff =
          interpreters.preferredRebuilder().requestedCutoff().or(resultBuilder::publicationTime);
      WheelRebuildInputs context =
          new WheelRebuildInputs(
              files,
              source,
              sdistListing,
              crateCutoff,
              new PublishedToRebuiltWheelComparer(cache, referenceWheel, sdist, project));
      // The search for build settings stops early if only the files in `pathsNotInSdist` still
      // differ.
      WheelBuildSettingsFinder settingsFinder =
          new WheelBuildSettingsFinder(
              context,
              resultBuilder,
              releaseCache,
              pathsNotInSdist,
              interpreters,
              maxAttempts,
              prover.isPresent(),
              listener);
      WheelRebuildAttempt closestRebuild =
          wheelToVerify instanceof WheelToVerify.ByRecipe byRecipe
              ? settingsFinder.rebuildFromSettingsFile(byRecipe)
              : settingsFinder.findClosestRebuild();
      WheelVerificationResult verificationResult =
          new RebuildVerificationResultFactory(
                  context, resultBuilder, interpreters, prover, listener)
              .verify(publishedWheel, resultBuilder.inspectedWheel.orElseThrow(), closestRebuild);
      return markInconclusiveIfPythonTooNew(resultBuilder, closestRebuild, verificationResult);
    } finally {
      openSdists.forEach(SdistFileTree::close);
      cache.deleteTempFolder(tempDirectory);
    }
  }

  private SourcePackage fetchSdist(
      WheelToVerify wheelToVerify, PublishedDistributionFetcher.WheelAndSdist files) {
    ProjectName project = wheelToVerify.release().name();
    Release release =
        new Release(
            project, files.sdist().version(project).orElse(wheelToVerify.release().version()));
    return interpreters
        .preferredRebuilder()
        .fetchSdist(
            new SdistFetchRequest.BuildTool(
                release, List.of(), ProjectConfig.NONE, Optional.of(files.sdist())));
  }

  private SdistFileTree openSdist(SourcePackage source) {
    return SdistFileTree.read(
        source.sdist().fileName(), cache.verifiedPath(source.sdist().digest()), cache);
  }

  /// Marks a mismatch as inconclusive if the installed Python was too new to run the wheel's
  /// original build dependencies, unless the wheel would differ with any build dependencies.
  private static WheelVerificationResult markInconclusiveIfPythonTooNew(
      WheelRebuildResultBuilder resultBuilder,
      WheelRebuildAttempt closestRebuild,
      WheelVerificationResult verificationResult) {
    // The rebuild had to use newer build dependencies, which may have caused the mismatch.
    boolean mayDifferDueToDependencies =
        resultBuilder.matchesIndex
            && verificationResult.matchLevel() == WheelMatchLevel.DIFFERS
            && !closestRebuild.comparison().differsRegardlessOfDependencies();
    return resultBuilder.suggestedOlderPython.isPresent() && mayDifferDueToDependencies
        ? resultBuilder.createNotComparedResult(
            VerificationResultCause.OLD_PYTHON,
            false,
            Message.of("its build dependencies fail on a Python as new as yours")
                .withHints(
                    WheelRebuildResultBuilder.suggestOlderPython(
                        resultBuilder.suggestedOlderPython.get())),
            List.of())
        : verificationResult;
  }
}
