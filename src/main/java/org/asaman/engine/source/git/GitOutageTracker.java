package org.asaman.engine.source.git;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;

/// Tracks which git servers and repositories were unreachable in this run, so that no later request
/// waits for them again. Nothing is saved to disk. This class is thread-safe.
final class GitOutageTracker {

  private final Map<String, AsamanException> errorsByUrl = new HashMap<>();

  /// Returns the error that made a server or a repository count as unreachable.
  synchronized Optional<AsamanException> findError(String url) {
    return Optional.ofNullable(errorsByUrl.get(url));
  }

  /// Throws if the repository at `url` or its server has been unreachable.
  ///
  /// @param url the URL after the user's `insteadOf` rules
  synchronized void throwIfUnreachable(String url) {
    Optional<AsamanException> error =
        findError(url).or(() -> findError(GitRemote.toServerUrl(url)));
    if (error.isPresent()) {
      throw GitRemote.asUnansweredError(error.get());
    }
  }

  /// Marks a repository, or a whole server, as unreachable for the rest of the run.
  synchronized void markDown(String url, AsamanException error) {
    errorsByUrl.putIfAbsent(url, error);
  }
}
