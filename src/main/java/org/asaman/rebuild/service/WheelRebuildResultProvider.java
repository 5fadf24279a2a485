package org.asaman.rebuild.service;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.rebuild.search.PerReleaseRebuildCache;
import org.asaman.rebuild.search.RebuildInterpreterSelector;
import org.asaman.rebuild.search.WheelRebuildVerifier;
import org.asaman.rebuild.service.cache.WheelRebuildResultCache;

/// Obtains a wheel's rebuild result from trusted builders' attestations, from the local cache, or
/// by rebuilding the wheel.
record WheelRebuildResultProvider(
    WheelRebuildVerifier rebuildVerifier,
    WheelRebuildResultCache cache,
    Optional<TrustedBuilders> trustedBuilders,
    WhenToRebuildWheelLocally rebuildPolicy,
    Map<WheelToVerify, Lazy<TrustedBuilderResults>> builderResultCache) {
  static WheelRebuildResultProvider create(
      WheelBuildService.RebuildSession session,
      PublishedDistributionFetcher fetcher,
      VerifyOptions options,
      Optional<TrustedBuilders> trustedBuilders,
      ProgressListener listener) {
    PublishedWheelRebuilder defaultRebuilder = session.rebuilders().getFirst();
    String downloadLocations =
        session.index().describeLocations()
            + options
                .buildRequest()
                .settings()
                .toolchain()
                .mirror()
                .map(" with "::concat)
                .orElse("");
    String buildSettingsKey =
        List.of(
                    options.asamanVersion(),
                    session.rebuilders().stream()
                        .map(rebuilder -> rebuilder.interpreter().fingerprint())
                        .toList(),
                    options.maxBuildAttempts(),
                    defaultRebuilder.rootfs().map(RootfsDirectory::digest),
                    downloadLocations)
                .toString()
            + defaultRebuilder.requestedCutoff().map(date -> " as of " + date).orElse("");
    return new WheelRebuildResultProvider(
        new WheelRebuildVerifier(
            fetcher.store(),
            fetcher,
            new RebuildInterpreterSelector(session.rebuilders()),
            options.maxBuildAttempts(),
            options.machineCodeProver(),
            listener),
        new WheelRebuildResultCache(
            fetcher.store(),
            options.checksMachineCode()
                ? buildSettingsKey + " with machine code"
                : buildSettingsKey,
            List.of(
                    options.asamanVersion(),
                    defaultRebuilder.rootfs().map(RootfsDirectory::digest),
                    downloadLocations)
                .toString(),
            new Lazy<>(defaultRebuilder::toolchainFingerprint)),
        trustedBuilders,
        options.rebuildPolicy(),
        new ConcurrentHashMap<>());
  }

  /// Returns the result of comparing the wheel with a rebuild, made either locally or by trusted
  /// builders.
  ///
  /// @param quickCheck the result of comparing the wheel's files with its sdist, if available
  WheelVerificationResult check(
      WheelToVerify wheel,
      PerReleaseRebuildCache releaseCache,
      Optional<QuickVerificationResult> quickCheck)
      throws InterruptedException {
    Optional<TrustedBuilderResults> builderResults = collectBuilderResults(wheel);
    if (builderResults.isEmpty()) {
      return rebuildUnlessCached(wheel, releaseCache, quickCheck);
    }
    Optional<WheelToVerify.Published> published = findPublishedWheelWithSdist(wheel);
    if (published.isPresent() && shouldSkipLocalRebuild(builderResults.get())) {
      return combineBuilderResults(published.get(), builderResults.get())
          .withPublication(
              new WheelPublicationInfo(
                  WheelPublicationInfo.Status.NOT_ASKED,
                  rebuildVerifier.fetcher().findPublisher(published.get().name()),
                  Optional.empty()));
    }
    return rebuildPolicy == WhenToRebuildWheelLocally.NEVER
        ? rebuildVerifier.withoutBuilds().rebuildAndCompare(wheel, releaseCache, Set.of())
        : rebuildUnlessCached(wheel, releaseCache, quickCheck)
            .withBuilderAndLocalResults(builderResults.get());
  }

  /// Returns true if asaman must try out build settings locally to find those that reproduce the
  /// wheel.
  boolean needsBuildSettingsSearch(WheelToVerify wheel) {
    // No search is needed if a `.recipe.json` file supplies the settings, or if trusted builders'
    // results replace the local rebuild.
    return !(wheel instanceof WheelToVerify.ByRecipe)
        && collectBuilderResults(wheel).filter(this::shouldSkipLocalRebuild).isEmpty();
  }

  /// Returns the trusted builders' result for the wheel, if enough of them reproduced the wheel or
  /// any of them reported a mismatch.
  Optional<WheelVerificationResult> findTrustedBuilderResult(WheelToVerify wheel) {
    return collectBuilderResults(wheel)
        .flatMap(builderResults ->
            findPublishedWheelWithSdist(wheel)
                .map(publishedWheel -> combineBuilderResults(publishedWheel, builderResults))
                .flatMap(result ->
                    builderResults.reachesQuorum()
                        ? Optional.of(result)
                        : findReportedDifference(builderResults).map(result::withWheelComparison)));
  }

  /// Returns the cached result of an earlier local rebuild of the wheel, if a usable one exists.
  Optional<WheelVerificationResult> findCachedLocalResult(WheelToVerify wheel) {
    // Ignore the cached result if enough trusted builders have verified the wheel, because their
    // result takes precedence.
    return cache
        .findLatest(wheel)
        .or(() ->
            findPublishedWheelWithSdist(wheel)
                .filter(publishedWheel -> !publishedWheel.equals(wheel))
                .flatMap(cache::findLatest))
        .filter(_ ->
            collectBuilderResults(wheel).filter(TrustedBuilderResults::reachesQuorum).isEmpty())
        .map(result ->
            rebuildVerifier.prover().isPresent() ? result : result.withoutMachineCodeProof())
        .map(result ->
            collectBuilderResults(wheel).map(result::withBuilderAndLocalResults).orElse(result));
  }

  /// Returns a failing result if any trusted builder's rebuild differed from the published wheel.
  private static Optional<WheelToSdistComparisonResult> findReportedDifference(
      TrustedBuilderResults builderResults) {
    // A mismatch from a single builder overrides a passing `--quick` check.
    return builderResults.votes().stream()
        .filter(
            builderResult -> builderResult.result().equals(Optional.of(WheelMatchLevel.DIFFERS)))
        .findFirst()
        .map(builderResult ->
            WheelToSdistComparisonResult.of(
                WheelMatchLevel.DIFFERS,
                "does not match the wheel rebuilt by " + builderResult.builder()));
  }

  private boolean shouldSkipLocalRebuild(TrustedBuilderResults builderResults) {
    return rebuildPolicy == WhenToRebuildWheelLocally.NEVER
        || (rebuildPolicy == WhenToRebuildWheelLocally.MISSING
            && builderResults.reachesQuorum()
            && !(rebuildVerifier.prover().isPresent()
                && builderResults.quorumMatchLevel() == WheelMatchLevel.COMPILED));
  }

  private Optional<TrustedBuilderResults> collectBuilderResults(WheelToVerify wheel) {
    return trustedBuilders.map(collector ->
        builderResultCache
            .computeIfAbsent(
                wheel,
                _ ->
                    new Lazy<>(() ->
                        collector.collectForPublishedWheel(findPublishedWheelWithSdist(wheel))))
            .get());
  }

  private Optional<WheelToVerify.Published> findPublishedWheelWithSdist(WheelToVerify wheel) {
    return rebuildVerifier
        .fetcher()
        .findPublishedWheel(wheel)
        .filter(publishedWheel -> publishedWheel.source().isPresent());
  }

  private static WheelVerificationResult combineBuilderResults(
      WheelToVerify.Published wheel, TrustedBuilderResults builderResults) {
    return WheelVerificationResult.of(
            DistributionFileId.of(wheel.name(), wheel.sha256()),
            builderResults.toComparisonResult())
        .withBuilderResults(builderResults);
  }

  private WheelVerificationResult rebuildUnlessCached(
      WheelToVerify wheel,
      PerReleaseRebuildCache releaseCache,
      Optional<QuickVerificationResult> quickCheck)
      throws InterruptedException {
    Optional<WheelVerificationResult> cachedResult = cache.find(wheel);
    if (cachedResult.isEmpty()) {
      return rebuildIgnoringCache(wheel, releaseCache, quickCheck);
    }
    cache.putLatest(wheel, cachedResult.get());
    return cachedResult.get();
  }

  WheelVerificationResult rebuildIgnoringCache(
      WheelToVerify wheel,
      PerReleaseRebuildCache releaseCache,
      Optional<QuickVerificationResult> quickCheck)
      throws InterruptedException {
    // Knowing which files differ from the sdist helps the rebuild to avoid needless build attempts.
    Set<String> unexplainedPaths =
        quickCheck.stream()
            .flatMap(outcome -> outcome.majorFindings().stream())
            .map(VerificationFinding::path)
            .collect(Collectors.toSet());
    WheelVerificationResult result =
        rebuildVerifier.rebuildAndCompare(wheel, releaseCache, unexplainedPaths);
    cache.put(wheel, result);
    return result;
  }
}
