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
import org.asaman.proof.check.rebuild.Pythons;
import org.asaman.proof.check.rebuild.Reproducer;
import org.asaman.proof.check.rebuild.Siblings;
import org.asaman.proof.evidence.Witnesses;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.model.WheelOutcome;

/// Gets the result of a rebuild: from trusted builders, from the cache, or by building.
record RebuildCheck(
    Reproducer reproducer,
    ResultCache cache,
    Optional<Witnesses> witnesses,
    RebuildMode rebuild,
    Map<Original, Lazy<Votes>> asked) {
  static RebuildCheck of(
      WheelBuildService.RebuildSession builds,
      HostedWheels hosted,
      VerifyOptions options,
      Optional<Witnesses> witnesses,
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
    return new RebuildCheck(
        new Reproducer(
            hosted.store(),
            hosted,
            new Pythons(builds.rebuilders()),
            options.tries(),
            options.machineCode(),
            listener),
        new ResultCache(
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
  VerificationResult check(Original wheel, Siblings siblings, Optional<Screening> contents)
      throws InterruptedException {
    Optional<Votes> votes = votes(wheel);
    if (votes.isEmpty()) {
      return rebuilt(wheel, siblings, contents);
    }
    Optional<Original.Published> published = published(wheel);
    if (published.isPresent() && replaceRebuild(votes.get())) {
      return signed(published.get(), votes.get())
          .with(
              new Publication(
                  Publication.Status.NOT_ASKED,
                  reproducer.hostedWheels().publisher(published.get().name()),
                  Optional.empty()));
    }
    return rebuild == RebuildMode.NEVER
        ? reproducer.withoutBuilds().reproduce(wheel, siblings, Set.of())
        : rebuilt(wheel, siblings, contents).countedWith(votes.get());
  }

  /// Whether the result comes from a search for a recipe on this machine.
  boolean searchesHere(Original wheel) {
    return !(wheel instanceof Original.ByRecipe)
        && votes(wheel).filter(this::replaceRebuild).isEmpty();
  }

  /// What enough trusted builders signed, or the difference that one found.
  Optional<VerificationResult> ofBuilders(Original wheel) {
    return votes(wheel)
        .flatMap(votes ->
            published(wheel)
                .map(one -> signed(one, votes))
                .flatMap(result ->
                    votes.suffice() ? Optional.of(result) : objection(votes).map(result::with)));
  }

  /// What an earlier run on this machine found, unless builders have settled it.
  Optional<VerificationResult> cached(Original wheel) {
    return cache
        .latest(wheel)
        .or(() -> published(wheel).filter(one -> !one.equals(wheel)).flatMap(cache::latest))
        .filter(_ -> votes(wheel).filter(Votes::suffice).isEmpty())
        .map(result -> reproducer.machineCode() ? result : result.withoutProof())
        .map(result -> votes(wheel).map(result::countedWith).orElse(result));
  }

  /// A difference that one trusted builder found outweighs a comparison without a build.
  private static Optional<WheelOutcome> objection(Votes votes) {
    return votes.votes().stream()
        .filter(vote -> vote.result().equals(Optional.of(Result.DIFFERS)))
        .findFirst()
        .map(vote -> WheelOutcome.of(Result.DIFFERS, "as rebuilt by " + vote.builder()));
  }

  private boolean replaceRebuild(Votes votes) {
    return rebuild == RebuildMode.NEVER
        || (rebuild == RebuildMode.MISSING
            && votes.suffice()
            && !(reproducer.machineCode() && votes.result() == Result.COMPILED));
  }

  private Optional<Votes> votes(Original wheel) {
    return witnesses.map(trusted ->
        asked.computeIfAbsent(wheel, _ -> new Lazy<>(() -> trusted.on(published(wheel)))).get());
  }

  private Optional<Original.Published> published(Original wheel) {
    return reproducer.hostedWheels().published(wheel).filter(one -> one.source().isPresent());
  }

  private static VerificationResult signed(Original.Published wheel, Votes votes) {
    return VerificationResult.of(Artifact.of(wheel.name(), wheel.sha256()), votes.outcome())
        .with(votes);
  }

  private VerificationResult rebuilt(
      Original wheel, Siblings siblings, Optional<Screening> contents) throws InterruptedException {
    Optional<VerificationResult> known = cache.find(wheel);
    if (known.isEmpty()) {
      return withoutCache(wheel, siblings, contents);
    }
    cache.keepAsLatest(wheel, known.get());
    return known.get();
  }

  VerificationResult withoutCache(Original wheel, Siblings siblings, Optional<Screening> contents)
      throws InterruptedException {
    Set<String> unexplained =
        contents.stream()
            .flatMap(outcome -> outcome.withoutNotes().stream())
            .map(Finding::member)
            .collect(Collectors.toSet());
    VerificationResult result = reproducer.reproduce(wheel, siblings, unexplained);
    cache.keep(wheel, result);
    return result;
  }
}
