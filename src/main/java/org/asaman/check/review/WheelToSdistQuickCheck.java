package org.asaman.check.review;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.OpenArchives;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.UnlistedDependencyFinder;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.quick.WheelToSdistComparer;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;

/// Downloads wheels and compares their files with their sdists, without running a build. Implements
/// `asaman verify --quick`.
public final class WheelToSdistQuickCheck {
  /// The maximum number of parallel comparisons. The limit saves memory, because each comparison
  /// holds an sdist's entire file list.
  private static final int MAX_CONCURRENT_COMPARISONS = 2;

  private final PublishedDistributionFetcher fetcher;
  private final DiskCacheStore store;
  private final WheelToSdistComparisonCache cache;
  private final Semaphore comparisonPermits = new Semaphore(MAX_CONCURRENT_COMPARISONS);

  public WheelToSdistQuickCheck(PublishedDistributionFetcher fetcher, String asamanVersion) {
    this.fetcher = fetcher;
    this.store = fetcher.store();
    this.cache = new WheelToSdistComparisonCache(store, asamanVersion);
  }

  private record FetchedSdist(String filename, Digest digest) {}

  /// A wheel and its sdist, both stored in the local cache.
  ///
  /// @param publishedSha256 the SHA-256 that the index lists for this wheel's file name, if any
  private record FetchedWheel(
      WheelName name,
      Path file,
      String sha256,
      Optional<String> publishedSha256,
      FetchedSdist sdist) {}

  /// Returns the wheel's cached result from an earlier run, without contacting the package index.
  public Optional<WheelVerificationResult> findCachedResult(WheelToVerify target) {
    return target instanceof WheelToVerify.Published wheel
        ? cache
            .find(wheel)
            .map(outcome ->
                createResult(DistributionFileId.of(wheel.name(), wheel.sha256()), outcome))
        : Optional.empty();
  }

  /// Compares the wheels of one release with their sdist, which is read only once.
  ///
  /// @param archives keeps the files open for a later check
  public Map<WheelToVerify, WheelVerificationResult> check(
      List<WheelToVerify> wheels, OpenArchives archives) throws InterruptedException {
    Map<WheelToVerify, WheelVerificationResult> results = new LinkedHashMap<>();
    Map<WheelToVerify, FetchedWheel> fetchedWheels = new LinkedHashMap<>();
    for (WheelToVerify wheel : wheels) {
      try {
        fetchedWheels.put(wheel, fetchWheelAndSdist(wheel));
      } catch (AsamanException e) {
        results.put(wheel, createErrorResult(wheel, e.problem()));
      }
    }
    Map<FetchedSdist, StaticallyAnalyzedProject> projects = new HashMap<>();
    comparisonPermits.acquire();
    try {
      fetchedWheels.forEach((wheel, fetched) -> {
        Supplier<StaticallyAnalyzedProject> projectLoader =
            () ->
                projects.computeIfAbsent(
                    fetched.sdist(),
                    sdist ->
                        StaticallyAnalyzedProject.analyze(
                            archives.open(sdist.filename(), sdist.digest()).files(),
                            fetched.name().release()));
        try {
          results.put(wheel, compare(fetched, projectLoader, archives));
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
          Problem problem = VerificationErrorClassification.toReleaseProblem(wheel.release(), e);
          results.put(wheel, createErrorResult(wheel, problem));
        }
        archives.closeSurplusWheels();
      });
    } finally {
      comparisonPermits.release();
    }
    return results;
  }

  private FetchedWheel fetchWheelAndSdist(WheelToVerify target) {
    ProjectName project = target.release().name();
    PublishedDistributionFetcher.WheelAndSdist indexFiles = fetcher.findWheelAndSdist(target);
    DistributionFile sdist = indexFiles.sdist();
    FetchedSdist fetchedSdist =
        new FetchedSdist(sdist.filename(), fetcher.findOrDownload(project, sdist));
    if (target instanceof WheelToVerify.OnDisk wheel) {
      // Copy the wheel into the cache, so that the file cannot change between hashing and
      // comparison.
      Digest copyDigest = store.putFile(wheel.path());
      return new FetchedWheel(
          wheel.name(),
          store.verifiedPath(copyDigest),
          copyDigest.hash(),
          fetcher.findExpectedSha256(wheel),
          fetchedSdist);
    }
    DistributionFile wheel = indexFiles.wheel().orElseThrow();
    Digest wheelDigest = fetcher.download(project, wheel);
    return new FetchedWheel(
        WheelName.parse(wheel.filename()),
        store.verifiedPath(wheelDigest),
        wheelDigest.hash(),
        Optional.of(wheelDigest.hash()),
        fetchedSdist);
  }

  private WheelVerificationResult compare(
      FetchedWheel wheel,
      Supplier<StaticallyAnalyzedProject> projectLoader,
      OpenArchives archives) {
    WheelToVerify.Published cacheKey =
        new WheelToVerify.Published(
            wheel.name().fileName(), wheel.sha256(), Optional.of(wheel.sdist().digest().hash()));
    QuickVerificationResult outcome =
        cache
            .find(cacheKey)
            .orElseGet(
                () -> cache.put(cacheKey, compareFiles(wheel, projectLoader.get(), archives)));
    return failUnlessHashMatchesIndex(
        createResult(DistributionFileId.of(wheel.name(), wheel.sha256()), outcome),
        wheel.publishedSha256());
  }

  private QuickVerificationResult compareFiles(
      FetchedWheel wheel, StaticallyAnalyzedProject project, OpenArchives archives) {
    WheelFileTree wheelFiles =
        (WheelFileTree) archives.open(wheel.name().fileName(), wheel.file()).files();
    wheelFiles
        .readBytes(wheelFiles.findDistInfoDirectory(wheel.name().release()) + "METADATA")
        .map(PackageMetadataHeaders::parse)
        .ifPresent(
            headers -> UnlistedDependencyFinder.cacheRequiresDist(store, wheel.sha256(), headers));
    return WheelToSdistComparer.compare(wheel.name(), wheelFiles, project);
  }

  private static WheelVerificationResult createResult(
      DistributionFileId wheelId, QuickVerificationResult outcome) {
    return WheelVerificationResult.of(wheelId, outcome)
        .withPublicationStatus(WheelPublicationInfo.Status.PUBLISHED);
  }

  /// Returns `result` unchanged if the wheel's hash equals the hash on the index, and a failure
  /// otherwise.
  private static WheelVerificationResult failUnlessHashMatchesIndex(
      WheelVerificationResult result, Optional<String> publishedSha256) {
    // This check does not inspect machine code, so a local copy with tampered binaries would pass
    // without this hash comparison.
    if (publishedSha256.equals(Optional.of(result.artifact().sha256()))) {
      return result;
    }
    String mismatchMessage = WheelPublicationInfo.formatMismatchMessage(publishedSha256);
    return result
        .withWheelComparison(
            WheelToSdistComparisonResult.ofFailure(
                    publishedSha256.isPresent() ? WheelMatchLevel.DIFFERS : WheelMatchLevel.UNKNOWN,
                    Message.of(mismatchMessage),
                    List.of(),
                    List.of(mismatchMessage))
                .withFindings(result.wheelComparison().majorFindings()))
        .withPublicationStatus(WheelPublicationInfo.Status.ALTERED);
  }

  public WheelVerificationResult createErrorResult(WheelToVerify target, Problem problem) {
    WheelVerificationResult failure =
        VerificationErrorClassification.classify(problem)
            .toVerificationResult(target.release(), problem);
    DistributionFileId artifact =
        switch (target) {
          case WheelToVerify.Published wheel -> DistributionFileId.of(wheel.name(), wheel.sha256());
          case WheelToVerify.OnDisk wheel ->
              DistributionFileId.of(wheel.name(), wheel.digest().hash());
          case WheelToVerify.ByRecipe _ -> failure.artifact();
        };
    WheelVerificationResult result =
        WheelVerificationResult.of(artifact, failure.wheelComparison())
            .withPublication(failure.publication());
    try {
      return target instanceof WheelToVerify.OnDisk wheel && !problem.isTransient()
          ? failUnlessHashMatchesIndex(result, fetcher.findExpectedSha256(wheel))
          : result;
    } catch (AsamanException _) {
      return result; // The result already describes the index error.
    }
  }
}
