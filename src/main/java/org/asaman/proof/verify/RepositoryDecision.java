package org.asaman.proof.verify;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.RepositoryOutcome;

/// What the [Policy] says of a comparison with the repository.
///
/// @param open the outcome without the generated files that the settings accept
/// @param exceptions those that accept the outcome or a part of it
public record RepositoryDecision(
    RepositoryOutcome open, List<VerifyConfig.Allowed> exceptions, Decision decision) {
  static RepositoryDecision of(Release release, RepositoryOutcome outcome, VerifyConfig config) {
    List<VerifyConfig.Allowed> used =
        new ArrayList<>(
            config.allow().stream()
                .filter(one -> one.name().equals(release.name()))
                .filter(one -> outcome.files().stream().anyMatch(file -> accepts(one, file)))
                .toList());
    RepositoryOutcome open =
        outcome.without(file -> used.stream().anyMatch(one -> accepts(one, file)));
    if (open.status() != RepositoryOutcome.Status.VERIFIED) {
      String sha256 = outcome.compared().map(RepositoryOutcome.Compared::sha256).orElse("");
      Optional<VerifyConfig.Allowed> exception =
          config
              .exception(release, open.word(), sha256)
              .or(() -> config.exception(release, "repository-differs", sha256));
      if (exception.isEmpty()) {
        return new RepositoryDecision(open, used, new Decision.Fails(true));
      }
      used.add(exception.get());
    }
    return new RepositoryDecision(
        open, used, used.isEmpty() ? new Decision.Passes() : new Decision.Allowed(used.getLast()));
  }

  /// A wildcard never accepts a change to a file that the commit has.
  private static boolean accepts(VerifyConfig.Allowed exception, Finding file) {
    return exception.paths().stream()
        .anyMatch(
            path -> file.made() ? path.text().equals(file.member()) : path.matches(file.member()));
  }
}
