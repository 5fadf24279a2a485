package org.asaman.check.update;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.repository.GitRepositoryCheck;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.check.update.PackageHistory.Replaced;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.git.GitRetryPolicy;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;

/// Runs the check of updates on the published wheels of a [HostedPackageFixture], without a build.
final class UpdateCheckFixture {
  private UpdateCheckFixture() {}

  static PackageHistory locked(Upload old) {
    return PackageHistory.withoutComments(
        Optional.of(Replaced.ofLock(old.release(), old.hashes())));
  }

  static UpdateCheckResult run(
      HostedPackageFixture demo,
      Path cache,
      GitRepositoryConfig config,
      Map<String, String> environment,
      Upload upload,
      PackageHistory history)
      throws InterruptedException {
    PackageIndexClient index =
        new PackageIndexClient(
            IndexOptionsFixture.DEFAULT,
            () -> IndexConfiguration.of(demo.index.indexUrl()),
            Map.of());
    try (DiskCacheStore store = DiskCacheStore.open(cache)) {
      Supplier<GitRepositoryCheck> repositories =
          new Lazy<>(() ->
              new GitRepositoryCheck(
                  store, index, config, environment, _ -> {}, GitRetryPolicy.FAIL_FAST));
      return new UpdateCheck(
              new UpdateCheck.Resources(
                  new PublishedDistributionFetcher(store, index),
                  repositories,
                  List::of,
                  List::of,
                  config))
          .run(
              List.of(
                  new PackageUpdate(
                      WheelName.of(upload.wheel),
                      upload.wheel,
                      PackageUpdate.WheelOrigin.PUBLISHED,
                      index.listFiles(upload.release()).stream()
                          .filter(file -> !file.isWheel())
                          .findFirst()
                          .orElseThrow(),
                      upload.hashes(),
                      history,
                      UpdateBuild.NONE,
                      HiddenRequirementFinder.NONE,
                      PackageUpdate.OtherFiles.NONE)),
              _ -> {},
              (_, _) -> {})
          .get(upload.release());
    }
  }

  static WheelVerificationVerdict decide(UpdateCheckResult result) {
    return VerificationPolicy.of(Optional.empty(), VerificationConfig.NONE)
        .evaluate(WheelVerificationResult.ofUpdate(DistributionFileId.ofName("demo"), result));
  }

  /// Returns the problems and findings that stop the update, and its minor findings.
  static GitRepositoryCheckResult listStops(UpdateCheckResult result) {
    return decide(result).updateStops().orElseThrow();
  }

  /// Returns what stops the update, or else why it is unchecked, or else its repository.
  static String summarize(UpdateCheckResult result) {
    return Optional.of(decide(result))
        .filter(WheelVerificationVerdict::fails)
        .flatMap(WheelVerificationVerdict::updateStops)
        .map(changes ->
            Stream.concat(
                    changes.problems().stream().map(problem -> problem.reason().toString()),
                    changes.blockingFindings().stream().map(VerificationFinding::path))
                .collect(Collectors.joining(" ", "stopped: ", "")))
        .or(() ->
            result
                .obstacle()
                .map(problem ->
                    result.isIncomplete() ? "pending" : "unchecked: " + problem.reason()))
        .orElseGet(() -> result.comparison().source().orElseThrow().repositoryUrl());
  }
}
