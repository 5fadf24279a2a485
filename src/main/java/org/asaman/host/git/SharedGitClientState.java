package org.asaman.host.git;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.asaman.formats.problem.AsamanException;

/// In-memory state about git servers and repositories, shared by all threads of one run: tokens,
/// rate limits, outages and cached refs.
final class SharedGitClientState {
  final GitHostTokens tokens;
  final GitRetryPolicy retryPolicy;

  /// The error that made a server or a repository count as unreachable, by its URL after the user's
  /// `insteadOf` rules. No later request of this run waits for it again.
  final Map<String, AsamanException> outages = new ConcurrentHashMap<>();

  /// The URLs of repositories that are confirmed to be readable without credentials.
  final Set<String> publicRepositories = ConcurrentHashMap.newKeySet();

  /// The servers that have rate-limited an anonymous request.
  final Set<String> rateLimitingServers = ConcurrentHashMap.newKeySet();

  private final Map<String, GitRateLimiter> rateLimiters = new ConcurrentHashMap<>();
  private final Map<String, AtomicReference<GitRefs>> refsCache = new ConcurrentHashMap<>();

  SharedGitClientState(GitHostTokens tokens, GitRetryPolicy retryPolicy) {
    this.tokens = tokens;
    this.retryPolicy = retryPolicy;
  }

  /// Throws if the repository at `url` or its server has been unreachable.
  void throwIfUnreachable(String url) {
    AsamanException error =
        outages.get(outages.containsKey(url) ? url : GitRemote.toServerUrl(url));
    if (error != null) {
      throw GitRemote.asUnansweredError(error);
    }
  }

  GitRateLimiter rateLimiter(String server) {
    return rateLimiters.computeIfAbsent(server, _ -> new GitRateLimiter());
  }

  /// Returns a repository's refs, loading and caching them on first use. Concurrent callers wait
  /// for the first load. If loading fails, the next call tries again.
  GitRefs cachedRefs(GitRemote remote, Supplier<GitRefs> loader) {
    AtomicReference<GitRefs> cacheEntry =
        refsCache.computeIfAbsent(
            remote.fromUser() + " " + remote.canonicalUrl(), _ -> new AtomicReference<>());
    synchronized (cacheEntry) {
      return cacheEntry.updateAndGet(refs -> refs == null ? loader.get() : refs);
    }
  }
}
