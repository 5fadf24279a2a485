package org.asaman.engine.source.git;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/// What the threads of one run know about servers and repositories. None of it outlives the run.
final class GitRemoteState {
  final GitHostTokens tokens;

  /// The URLs of repositories that anyone can read.
  final Set<String> shownPublic = ConcurrentHashMap.newKeySet();

  /// The servers that have turned down a request without a token.
  final Set<String> limiting = ConcurrentHashMap.newKeySet();

  private final Map<String, GitRateLimiter> throttles = new ConcurrentHashMap<>();
  private final Map<String, AtomicReference<GitRefs>> listings = new ConcurrentHashMap<>();

  GitRemoteState(GitHostTokens tokens) {
    this.tokens = tokens;
  }

  GitRateLimiter throttle(String server) {
    return throttles.computeIfAbsent(server, _ -> new GitRateLimiter());
  }

  /// Lists a repository once, while other threads wait for that. A failure is not kept.
  GitRefs refs(GitRemote remote, Supplier<GitRefs> list) {
    AtomicReference<GitRefs> known =
        listings.computeIfAbsent(
            remote.fromUser() + " " + remote.identity(), _ -> new AtomicReference<>());
    synchronized (known) {
      return known.updateAndGet(refs -> refs == null ? list.get() : refs);
    }
  }
}
