package org.asaman.proof.verify;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.proof.check.rebuild.PerReleaseRebuildCache;
import org.asaman.proof.check.rebuild.PublishedWheelRebuildVerifier;
import org.asaman.proof.check.rebuild.RebuildInterpreterSelector;
import org.asaman.proof.evidence.TrustedBuilderVoteCollector;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;

/// Gets the result of a rebuild: from trusted builders, from the cache, or by building.
record RebuildCheckResultProvider(
    PublishedWheelRebuildVerifier reproducer,
    RebuildCheckResultCache cache,
    Optional<TrustedBuilderVoteCollector> witnesses,
    LocalRebuildPolicy rebuild,
    Map<WheelToVerify, Lazy<TrustedBuilderVotes>> asked) {
  static RebuildCheckResultProvider of(
      WheelBuildService.RebuildSession builds,
      PublishedDistributionFetcher hosted,
      VerifyOptions options,
      Optional<TrustedBuilderVoteCollector> witnesses,
      ProgressListener listener) {
    PublishedWheelRebuilder first = builds.rebuilders().getFirst();
    String places =
        builds.index().describeLocations()
            + options.request().settings().toolchain().mirror().map(" with "::concat).orElse("");
    String conditions =
        List.of(
                    options.program(),
                    builds.rebuilders().stream()
                        .map(one -> one.interpreter().fingerprint())
                        .toList(),
                    options.tries(),
                    first.rootfs().map(RootfsDirectory::digest),
                    places)
                .toString()
            + first.requestedCutoff().map(date -> " as of " + date).orElse("");
    return new RebuildCheckResultProvider(
        new PublishedWheelRebuildVerifier(
            hosted.store(),
            hosted,
            new RebuildInterpreterSelector(builds.rebuilders()),
            options.tries(),
            options.machineCode(),
            listener),
        new RebuildCheckResultCache(
            hosted.store(),
            options.machineCode() ? conditions + " with machine code" : conditions,
            List.of(options.program(), first.rootfs().map(RootfsDirectory::digest), places)
                .toString(),
            new Lazy<>(first::toolchainFingerprint)),
        witnesses,
        options.rebuild(),
        new ConcurrentHashMap<>());
  }

  /// @param contents the comparison without a build, which shortens the search
  WheelVerificationResult check(
      WheelToVerify wheel, PerReleaseRebuildCache siblings, Optional<QuickCheckResult> contents)
      throws InterruptedException {
    Optional<TrustedBuilderVotes> votes = votes(wheel);
    if (votes.isEmpty()) {
      return rebuilt(wheel, siblings, contents);
    }
    Optional<WheelToVerify.Published> published = published(wheel);
    if (published.isPresent() && replaceRebuild(votes.get())) {
      return signed(published.get(), votes.get())
          .with(
              new WheelPublicationInfo(
                  WheelPublicationInfo.Status.NOT_ASKED,
                  reproducer.hostedWheels().publisher(published.get().name()),
                  Optional.empty()));
    }
    return rebuild == LocalRebuildPolicy.NEVER
        ? reproducer.withoutBuilds().reproduce(wheel, siblings, Set.of())
        : rebuilt(wheel, siblings, contents).countedWith(votes.get());
  }

  /// Whether the result comes from a search for a recipe on this machine.
  boolean searchesHere(WheelToVerify wheel) {
    return !(wheel instanceof WheelToVerify.ByRecipe)
        && votes(wheel).filter(this::replaceRebuild).isEmpty();
  }

  /// What enough trusted builders signed, or the difference that one found.
  Optional<WheelVerificationResult> ofBuilders(WheelToVerify wheel) {
    return votes(wheel)
        .flatMap(votes ->
            published(wheel)
                .map(one -> signed(one, votes))
                .flatMap(result ->
                    votes.suffice() ? Optional.of(result) : objection(votes).map(result::with)));
  }

  /// What an earlier run on this machine found, unless builders have settled it.
  Optional<WheelVerificationResult> cached(WheelToVerify wheel) {
    return cache
        .latest(wheel)
        .or(() -> published(wheel).filter(one -> !one.equals(wheel)).flatMap(cache::latest))
        .filter(_ -> votes(wheel).filter(TrustedBuilderVotes::suffice).isEmpty())
        .map(result -> reproducer.machineCode() ? result : result.withoutProof())
        .map(result -> votes(wheel).map(result::countedWith).orElse(result));
  }

  /// A difference that one trusted builder found outweighs a comparison without a build.
  private static Optional<WheelToSdistStageResult> objection(TrustedBuilderVotes votes) {
    return votes.votes().stream()
        .filter(vote -> vote.result().equals(Optional.of(WheelMatchLevel.DIFFERS)))
        .findFirst()
        .map(vote ->
            WheelToSdistStageResult.of(WheelMatchLevel.DIFFERS, "as rebuilt by " + vote.builder()));
  }

  private boolean replaceRebuild(TrustedBuilderVotes votes) {
    return rebuild == LocalRebuildPolicy.NEVER
        || (rebuild == LocalRebuildPolicy.MISSING
            && votes.suffice()
            && !(reproducer.machineCode() && votes.result() == WheelMatchLevel.COMPILED));
  }

  private Optional<TrustedBuilderVotes> votes(WheelToVerify wheel) {
    return witnesses.map(trusted ->
        asked.computeIfAbsent(wheel, _ -> new Lazy<>(() -> trusted.on(published(wheel)))).get());
  }

  private Optional<WheelToVerify.Published> published(WheelToVerify wheel) {
    return reproducer.hostedWheels().published(wheel).filter(one -> one.source().isPresent());
  }

  private static WheelVerificationResult signed(
      WheelToVerify.Published wheel, TrustedBuilderVotes votes) {
    return WheelVerificationResult.of(
            DistributionFileId.of(wheel.name(), wheel.sha256()), votes.outcome())
        .with(votes);
  }

  private WheelVerificationResult rebuilt(
      WheelToVerify wheel, PerReleaseRebuildCache siblings, Optional<QuickCheckResult> contents)
      throws InterruptedException {
    Optional<WheelVerificationResult> known = cache.find(wheel);
    if (known.isEmpty()) {
      return withoutCache(wheel, siblings, contents);
    }
    cache.keepAsLatest(wheel, known.get());
    return known.get();
  }

  WheelVerificationResult withoutCache(
      WheelToVerify wheel, PerReleaseRebuildCache siblings, Optional<QuickCheckResult> contents)
      throws InterruptedException {
    Set<String> unexplained =
        contents.stream()
            .flatMap(outcome -> outcome.withoutNotes().stream())
            .map(VerificationFinding::member)
            .collect(Collectors.toSet());
    WheelVerificationResult result = reproducer.reproduce(wheel, siblings, unexplained);
    cache.keep(wheel, result);
    return result;
  }
}
