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
import org.asaman.proof.check.content.ContentCheck;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.input.UnlistedDependencies;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.project.Project;
import org.asaman.proof.tree.SdistTree;
import org.asaman.proof.tree.WheelTree;

/// Fetches wheels and their source distributions, and compares them without a build.
final class QuickCheck {
  /// Each comparison holds the list of a source distribution in memory.
  private static final int COMPARISONS_AT_ONCE = 2;

  private final HostedWheels hosted;
  private final DiskCacheStore store;
  private final ContentCache cache;
  private final Semaphore comparing = new Semaphore(COMPARISONS_AT_ONCE);

  QuickCheck(HostedWheels hosted, String program) {
    this.hosted = hosted;
    this.store = hosted.store();
    this.cache = new ContentCache(store, program);
  }

  private record Source(String filename, Digest content) {}

  /// @param published the SHA-256 of the index's wheel of this name
  private record Fetched(
      WheelName name, Path file, String sha256, Optional<String> published, Source source) {}

  /// The result of an earlier run; it needs no index.
  Optional<VerificationResult> cached(Original original) {
    return original instanceof Original.Published wheel
        ? cache
            .find(wheel)
            .map(outcome -> result(Artifact.of(wheel.name(), wheel.sha256()), outcome))
        : Optional.empty();
  }

  /// Checks wheels of one release, and reads their source distribution once.
  Map<Original, VerificationResult> check(List<Original> wheels) throws InterruptedException {
    Map<Original, VerificationResult> results = new LinkedHashMap<>();
    Map<Original, Fetched> fetched = new LinkedHashMap<>();
    for (Original wheel : wheels) {
      try {
        fetched.put(wheel, fetch(wheel));
      } catch (AsamanException e) {
        results.put(wheel, failed(wheel, e.problem()));
      }
    }
    Map<Source, SdistTree> sources = new HashMap<>();
    Map<Source, Project> projects = new HashMap<>();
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
                              Project.read(
                                  sources.computeIfAbsent(
                                      source,
                                      _ ->
                                          SdistTree.read(
                                              source.filename(),
                                              store.verifiedPath(source.content()),
                                              store)),
                                  files.name().release()))));
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
          results.put(wheel, failed(wheel, Failure.problemOf(wheel.release(), e)));
        }
      });
    } finally {
      comparing.release();
      sources.values().forEach(SdistTree::close);
    }
    return results;
  }

  private Fetched fetch(Original original) {
    ProjectName project = original.release().name();
    HostedWheels.Files files = hosted.find(original);
    DistributionFile sdist = files.sdist();
    Source source =
        new Source(
            sdist.filename(),
            sdist
                .sha256()
                .flatMap(store::findBySha256)
                .orElseGet(() -> hosted.fetch(project, sdist)));
    if (original instanceof Original.OnDisk wheel) {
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

  private VerificationResult compare(Fetched wheel, Function<Source, Project> projects) {
    Original.Published pair =
        new Original.Published(
            wheel.name().fileName(), wheel.sha256(), Optional.of(wheel.source().content().hash()));
    Screening outcome =
        cache
            .find(pair)
            .orElseGet(() -> {
              Project source = projects.apply(wheel.source());
              try (WheelTree files = new WheelTree(wheel.name().fileName(), wheel.file())) {
                files
                    .content(files.infoFolder(wheel.name().release()) + "METADATA")
                    .ifPresent(metadata ->
                        UnlistedDependencies.remember(
                            store, wheel.sha256(), PackageMetadataHeaders.parse(metadata)));
                return cache.keep(pair, ContentCheck.compare(wheel.name(), files, source));
              }
            });
    return ifPublished(
        result(Artifact.of(wheel.name(), wheel.sha256()), outcome), wheel.published());
  }

  private static VerificationResult result(Artifact wheel, Screening outcome) {
    return VerificationResult.of(wheel, outcome).with(Publication.Status.PUBLISHED);
  }

  /// Another file than the published one never passes: its machine code could be anything.
  private static VerificationResult ifPublished(
      VerificationResult wheel, Optional<String> published) {
    if (published.equals(Optional.of(wheel.artifact().sha256()))) {
      return wheel;
    }
    String remark = Publication.mismatch(published);
    return wheel
        .with(
            WheelOutcome.of(
                published.isPresent() ? Result.DIFFERS : Result.UNKNOWN,
                remark,
                List.of(),
                List.of(remark),
                wheel.outcome().withoutNotes()))
        .with(Publication.Status.ALTERED);
  }

  VerificationResult failed(Original original, Problem problem) {
    VerificationResult failure =
        Failure.of(problem).resultOf(original.release(), ProblemFormatter.lines(problem));
    Artifact artifact =
        switch (original) {
          case Original.Published wheel -> Artifact.of(wheel.name(), wheel.sha256());
          case Original.OnDisk wheel -> Artifact.of(wheel.name(), wheel.digest().hash());
          case Original.ByRecipe _ -> failure.artifact();
        };
    VerificationResult result =
        VerificationResult.of(artifact, failure.outcome()).with(failure.publication());
    try {
      return original instanceof Original.OnDisk wheel && !problem.isTransient()
          ? ifPublished(result, hosted.sha256(wheel))
          : result;
    } catch (AsamanException _) {
      return result; // it already says what is wrong with the index
    }
  }
}
