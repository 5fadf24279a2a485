package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.RecipeBuilds;
import org.asaman.engine.event.Listener;
import org.asaman.engine.exec.RootFolder;
import org.asaman.engine.index.Lazy;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rebuild.Pythons;
import org.asaman.proof.check.rebuild.Reproducer;
import org.asaman.proof.evidence.Witnesses;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Original;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;

/// Gets the result of a rebuild: from trusted builders, from the cache, or by building.
record RebuildCheck(
    Reproducer reproducer, ResultCache cache, Optional<Witnesses> witnesses, Rebuild rebuild) {
  static RebuildCheck of(
      BuildService.HostedBuilds builds,
      HostedWheels hosted,
      VerifyOptions options,
      Optional<Witnesses> witnesses,
      Listener listener) {
    RecipeBuilds first = builds.builds().getFirst();
    String conditions =
        List.of(
                options.program(),
                builds.builds().stream().map(one -> one.interpreter().fingerprint()).toList(),
                options.tries(),
                first.root().map(RootFolder::digest),
                builds.index().places())
            .toString();
    return new RebuildCheck(
        new Reproducer(
            hosted.store(), hosted, new Pythons(builds.builds()), options.tries(), listener),
        new ResultCache(hosted.store(), conditions, new Lazy<>(first::toolchain)),
        witnesses,
        options.rebuild());
  }

  VerificationResult check(Original wheel, Reproducer.Siblings siblings)
      throws InterruptedException {
    if (witnesses.isEmpty()) {
      return rebuilt(wheel, siblings);
    }
    HostedWheels hosted = reproducer.hostedWheels();
    Optional<Original.Published> published =
        hosted.published(wheel).filter(one -> one.source().isPresent());
    Votes votes = witnesses.get().on(published);
    if (published.isPresent()
        && (rebuild == Rebuild.NEVER || (rebuild == Rebuild.MISSING && votes.suffice()))) {
      WheelName name = published.get().name();
      return VerificationResult.of(
              Artifact.of(name, published.get().sha256()), RebuildOutcome.signed(votes))
          .with(votes)
          .with(
              new Publication(
                  Publication.Status.NOT_ASKED, hosted.publisher(name), Optional.empty()));
    }
    return rebuild == Rebuild.NEVER
        ? reproducer.withoutBuilds().reproduce(wheel, siblings)
        : rebuilt(wheel, siblings).countedWith(votes);
  }

  private VerificationResult rebuilt(Original wheel, Reproducer.Siblings siblings)
      throws InterruptedException {
    Optional<VerificationResult> known = cache.find(wheel);
    return known.isPresent() ? known.get() : withoutCache(wheel, siblings);
  }

  VerificationResult withoutCache(Original wheel, Reproducer.Siblings siblings)
      throws InterruptedException {
    VerificationResult result = reproducer.reproduce(wheel, siblings);
    cache.keep(wheel, result);
    return result;
  }
}
