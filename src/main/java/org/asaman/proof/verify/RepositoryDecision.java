package org.asaman.proof.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.VerificationResult;

/// What the [Policy] says of a comparison with the repository.
///
/// @param open the outcome without what the project accepts
/// @param exceptions those that accept the outcome or a part of it
public record RepositoryDecision(
    RepositoryOutcome open,
    List<VerifyConfig.Allowed> exceptions,
    Review review,
    Decision decision) {
  static RepositoryDecision of(
      VerificationResult wheel, Release release, RepositoryOutcome outcome, VerifyConfig config) {
    List<VerifyConfig.Allowed> used =
        new ArrayList<>(
            config.allow().stream()
                .filter(one -> one.name().equals(release.name()))
                .filter(one -> outcome.files().stream().anyMatch(file -> accepts(one, file)))
                .toList());
    RepositoryOutcome rest =
        outcome.without(file -> used.stream().anyMatch(one -> accepts(one, file)), _ -> false);
    // Nobody knows what there is to accept until the release is read, and every host has answered.
    Review review =
        rest.isTemporary()
                || wheel.isAltered()
                || (rest.compared().isEmpty() && rest.source().isEmpty())
            ? Review.NONE
            : Review.of(wheel, Objection.ofRepository(rest), config.accepted());
    RepositoryOutcome open =
        rest.without(
            review.acceptedFindings()::contains,
            obstacle -> review.accepted().containsKey(Objection.ofObstacle(rest, obstacle)));
    if (review.isSettled()) {
      return new RepositoryDecision(open, used, review, new Decision.Settled());
    }
    if (open.status() != RepositoryOutcome.Status.VERIFIED) {
      String sha256 = outcome.compared().map(RepositoryOutcome.Compared::sha256).orElse("");
      Optional<VerifyConfig.Allowed> exception =
          config
              .exception(release, open.word(), sha256)
              .or(() -> config.exception(release, "repository-differs", sha256));
      if (exception.isEmpty()) {
        return new RepositoryDecision(open, used, review, new Decision.Fails(true));
      }
      used.add(exception.get());
    }
    return new RepositoryDecision(
        open,
        used,
        Review.NONE,
        used.isEmpty() ? new Decision.Passes() : new Decision.Allowed(used.getLast()));
  }

  /// A wildcard never accepts a change to a file that the commit has.
  private static boolean accepts(VerifyConfig.Allowed exception, Finding file) {
    return exception.paths().stream()
        .anyMatch(
            path -> file.made() ? path.text().equals(file.member()) : path.matches(file.member()));
  }
}
