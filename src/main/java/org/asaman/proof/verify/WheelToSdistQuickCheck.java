package org.asaman.proof.verify;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.content.WheelToSdistComparer;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.UnlistedDependencyFinder;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.VerificationErrorClassification;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.SdistFileTree;
import org.asaman.proof.tree.WheelFileTree;

/// Fetches wheels and their source distributions, and compares them without a build.
final class WheelToSdistQuickCheck {
  /// Each comparison holds the list of a source distribution in memory.
  private static final int COMPARISONS_AT_ONCE = 2;

  private final PublishedDistributionFetcher hosted;
  private final DiskCacheStore store;
  private final QuickCheckResultCache cache;
  private final Semaphore comparing = new Semaphore(COMPARISONS_AT_ONCE);

  WheelToSdistQuickCheck(PublishedDistributionFetcher hosted, String program) {
    this.hosted = hosted;
    this.store = hosted.store();
    this.cache = new QuickCheckResultCache(store, program);
  }

  private record Source(String filename, Digest content) {}

  /// @param published the SHA-256 of the index's wheel of this name
  private record Fetched(
      WheelName name, Path file, String sha256, Optional<String> published, Source source) {}

  /// The result of an earlier run; it needs no index.
  Optional<WheelVerificationResult> cached(WheelToVerify original) {
    return original instanceof WheelToVerify.Published wheel
        ? cache
            .find(wheel)
            .map(outcome -> result(DistributionFileId.of(wheel.name(), wheel.sha256()), outcome))
        : Optional.empty();
  }

  /// Checks wheels of one release, and reads their source distribution once.
  Map<WheelToVerify, WheelVerificationResult> check(List<WheelToVerify> wheels)
      throws InterruptedException {
    Map<WheelToVerify, WheelVerificationResult> results = new LinkedHashMap<>();
    Map<WheelToVerify, Fetched> fetched = new LinkedHashMap<>();
    for (WheelToVerify wheel : wheels) {
      try {
        fetched.put(wheel, fetch(wheel));
      } catch (AsamanException e) {
        results.put(wheel, failed(wheel, e.problem()));
      }
    }
    Map<Source, SdistFileTree> sources = new HashMap<>();
    Map<Source, StaticallyAnalyzedProject> projects = new HashMap<>();
    comparing.acquire();
    try {
      fetched.forEach((wheel, files) -> {
        try {
          results.put(
              wheel,
              compare(
                  files,
                  source ->
                      projects.computeIfAbsent(
                          source,
                          _ ->
                              StaticallyAnalyzedProject.read(
                                  sources.computeIfAbsent(
                                      source,
                                      _ ->
                                          SdistFileTree.read(
                                              source.filename(),
                                              store.verifiedPath(source.content()),
                                              store)),
                                  files.name().release()))));
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
          results.put(
              wheel, failed(wheel, VerificationErrorClassification.problemOf(wheel.release(), e)));
        }
      });
    } finally {
      comparing.release();
      sources.values().forEach(SdistFileTree::close);
    }
    return results;
  }

  private Fetched fetch(WheelToVerify original) {
    ProjectName project = original.release().name();
    PublishedDistributionFetcher.Files files = hosted.find(original);
    DistributionFile sdist = files.sdist();
    Source source =
        new Source(
            sdist.filename(),
            sdist
                .sha256()
                .flatMap(store::findBySha256)
                .orElseGet(() -> hosted.fetch(project, sdist)));
    if (original instanceof WheelToVerify.OnDisk wheel) {
      // A copy cannot change between hashing and comparing.
      Digest copy = store.putFile(wheel.path());
      return new Fetched(
          wheel.name(), store.verifiedPath(copy), copy.hash(), hosted.sha256(wheel), source);
    }
    DistributionFile wheel = files.wheel().orElseThrow();
    Digest content = hosted.fetch(project, wheel);
    return new Fetched(
        WheelName.parse(wheel.filename()),
        store.verifiedPath(content),
        content.hash(),
        Optional.of(content.hash()),
        source);
  }

  private WheelVerificationResult compare(
      Fetched wheel, Function<Source, StaticallyAnalyzedProject> projects) {
    WheelToVerify.Published pair =
        new WheelToVerify.Published(
            wheel.name().fileName(), wheel.sha256(), Optional.of(wheel.source().content().hash()));
    QuickCheckResult outcome =
        cache
            .find(pair)
            .orElseGet(() -> {
              StaticallyAnalyzedProject source = projects.apply(wheel.source());
              try (WheelFileTree files = new WheelFileTree(wheel.name().fileName(), wheel.file())) {
                files
                    .content(files.infoFolder(wheel.name().release()) + "METADATA")
                    .ifPresent(metadata ->
                        UnlistedDependencyFinder.remember(
                            store, wheel.sha256(), PackageMetadataHeaders.parse(metadata)));
                return cache.keep(pair, WheelToSdistComparer.compare(wheel.name(), files, source));
              }
            });
    return ifPublished(
        result(DistributionFileId.of(wheel.name(), wheel.sha256()), outcome), wheel.published());
  }

  private static WheelVerificationResult result(
      DistributionFileId wheel, QuickCheckResult outcome) {
    return WheelVerificationResult.of(wheel, outcome).with(WheelPublicationInfo.Status.PUBLISHED);
  }

  /// Another file than the published one never passes: its machine code could be anything.
  private static WheelVerificationResult ifPublished(
      WheelVerificationResult wheel, Optional<String> published) {
    if (published.equals(Optional.of(wheel.artifact().sha256()))) {
      return wheel;
    }
    String remark = WheelPublicationInfo.mismatch(published);
    return wheel
        .with(
            WheelToSdistStageResult.of(
                published.isPresent() ? WheelMatchLevel.DIFFERS : WheelMatchLevel.UNKNOWN,
                remark,
                List.of(),
                List.of(remark),
                wheel.outcome().withoutNotes()))
        .with(WheelPublicationInfo.Status.ALTERED);
  }

  WheelVerificationResult failed(WheelToVerify original, Problem problem) {
    WheelVerificationResult failure =
        VerificationErrorClassification.of(problem)
            .resultOf(original.release(), ProblemFormatter.lines(problem));
    DistributionFileId artifact =
        switch (original) {
          case WheelToVerify.Published wheel -> DistributionFileId.of(wheel.name(), wheel.sha256());
          case WheelToVerify.OnDisk wheel ->
              DistributionFileId.of(wheel.name(), wheel.digest().hash());
          case WheelToVerify.ByRecipe _ -> failure.artifact();
        };
    WheelVerificationResult result =
        WheelVerificationResult.of(artifact, failure.outcome()).with(failure.publication());
    try {
      return original instanceof WheelToVerify.OnDisk wheel && !problem.isTransient()
          ? ifPublished(result, hosted.sha256(wheel))
          : result;
    } catch (AsamanException _) {
      return result; // it already says what is wrong with the index
    }
  }
}
