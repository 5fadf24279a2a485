package org.asaman.engine.source.git;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;

/// Tracks which git servers and repositories were unreachable in this run, so that no later request
/// waits for them again. Nothing is saved to disk. This class is thread-safe.
final class GitOutageTracker {
  /// One failure does not show whether the server is down or only one repository is broken. So a
  /// server is treated as down once this many of its repositories fail in a row.
  private static final int MAX_CONSECUTIVE_FAILURES = 3;

  private final Map<String, AsamanException> errorsByUrl = new HashMap<>();
  private final Map<String, Integer> consecutiveFailuresByServer = new HashMap<>();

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
      throw new AsamanException(error.get().problem(), error.get());
    }
  }

  synchronized void markReachable(String server) {
    consecutiveFailuresByServer.remove(server);
  }

  synchronized void markServerDown(String server, AsamanException error) {
    errorsByUrl.putIfAbsent(server, error);
  }

  synchronized void markRepositoryDown(String url, AsamanException error) {
    String server = GitRemote.toServerUrl(url);
    if (errorsByUrl.putIfAbsent(url, error) == null
        && consecutiveFailuresByServer.merge(server, 1, Integer::sum) >= MAX_CONSECUTIVE_FAILURES) {
      markServerDown(server, error);
    }
  }
}
