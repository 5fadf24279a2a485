package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.rebuild.Reproducer;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.Original;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;

/// The checks of one wheel, in order: its contents, its rebuild, and its source's commit. A lock,
/// the server and a build record all go through here.
record CheckSequence(
    QuickCheck quick, RebuildCheck rebuilds, Optional<RepositoryRun> repositories, Policy policy) {
  /// How the link from the source distribution to the wheel is decided.
  enum Depth {
    /// By the contents, or by a rebuild that is already known.
    CONTENTS,
    REBUILD,
    /// Ignores a cached rebuild.
    REBUILD_AGAIN
  }

  /// @param compared the result of [#quick]; empty if trusted builders or a recipe replace it
  VerificationResult check(
      Original wheel,
      Optional<VerificationResult> compared,
      Depth depth,
      Reproducer.Siblings siblings)
      throws InterruptedException {
    Optional<ContentOutcome> contents = compared.flatMap(VerificationResult::contents);
    VerificationResult result;
    try {
      result =
          switch (compared.filter(one -> isWrongDownload(wheel, one)).isPresent()
              ? Depth.CONTENTS
              : depth) {
            case CONTENTS -> withKnownRebuild(wheel, compared.orElseThrow());
            case REBUILD -> rebuilds.check(wheel, siblings, contents);
            case REBUILD_AGAIN -> rebuilds.withoutCache(wheel, siblings, contents);
          };
    } catch (AsamanException e) {
      throw e; // a fault of the run: those of a release are results already
    } catch (RuntimeException | StackOverflowError e) {
      result = quick.failed(wheel, Failure.problemOf(wheel.release(), e));
    }
    if (result.rebuild().causes().contains(Cause.NO_SDIST)) {
      try {
        result =
            result.with(
                result
                    .publication()
                    .after(rebuilds.reproducer().hostedWheels().lastSdistBefore(wheel.release())));
      } catch (AsamanException e) {
        result = quick.failed(wheel, e.problem());
      }
    }
    return withCommit(result, wheel);
  }

  VerificationResult withCommit(VerificationResult result, Original wheel)
      throws InterruptedException {
    return repositories.isPresent() ? result.with(repositories.get().ofWheel(wheel)) : result;
  }

  /// The last link alone, for the source distributions with these hashes.
  VerificationResult withCommit(VerificationResult result, Release release, List<Hash> sdists)
      throws InterruptedException {
    return repositories.isPresent()
        ? result.with(repositories.get().ofSource(release, sdists))
        : result;
  }

  /// A second download must not hide that the index sent other bytes than it lists.
  private boolean isWrongDownload(Original wheel, VerificationResult compared) {
    return compared.isAltered()
        && wheel instanceof Original.Published published
        && rebuilds.cache().store().named(published.sha256()).isEmpty();
  }

  /// An earlier or trusted rebuild decides if it found a difference, or passes where the comparison
  /// does not.
  private VerificationResult withKnownRebuild(Original wheel, VerificationResult compared) {
    Decision decision = policy.decide(compared);
    boolean passes = decision instanceof Decision.Passes || decision instanceof Decision.Settled;
    return rebuilds
        .known(wheel)
        .filter(_ -> !compared.isAltered())
        .filter(known ->
            known.result() == Result.DIFFERS || (!passes && !policy.decide(known).isFailure()))
        .map(known -> compared.contents().map(known::with).orElse(known))
        .orElse(compared);
  }
}
