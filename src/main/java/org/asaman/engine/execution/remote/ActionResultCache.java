package org.asaman.engine.execution.remote;

import java.util.Optional;
import org.asaman.engine.execution.action.BuildAction;
import org.asaman.engine.execution.action.BuildActionResult;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// Caches the results of build actions, locally and optionally on a remote server.
///
/// A downloaded result is stored under a key that includes the server's URL. Runs that do not use
/// that server therefore never see its results.
public record ActionResultCache(CacheStore store, Optional<RemoteActionCache> remote) {
  /// Looks up an action's result in the local cache, and then in the remote cache. A result with a
  /// missing log or output file counts as a miss.
  public Optional<BuildActionResult> get(BuildAction action) throws InterruptedException {
    Optional<BuildActionResult> localResult = readCached(action.digest());
    if (localResult.isPresent() || remote.isEmpty()) {
      return localResult;
    }
    Optional<BuildActionResult> cachedRemoteResult = readCached(remoteResultKey(action));
    if (cachedRemoteResult.isPresent()) {
      return cachedRemoteResult;
    }
    // Every build action produces files, so treat a result without outputs as a cache miss.
    Optional<BuildActionResult> remoteResult =
        remote.get().get(action).filter(result -> !result.outputs().isEmpty());
    remoteResult.ifPresent(
        result -> store.putValue(remoteResultKey(action), result.toProto().toByteArray()));
    return remoteResult;
  }

  public void put(BuildAction action, BuildActionResult result) throws InterruptedException {
    boolean ranLocally = !result.worker().equals(BuildActionResult.REMOTE_WORKER);
    Digest key = ranLocally ? action.digest() : remoteResultKey(action);
    store.putValue(key, result.toProto().toByteArray());
    if (remote.isPresent()) {
      remote.get().put(action, result);
    }
  }

  private Digest remoteResultKey(BuildAction action) {
    return Digest.ofUtf8(
        "result of " + remote.orElseThrow().serverIdentity() + "\n" + action.digest());
  }

  private Optional<BuildActionResult> readCached(Digest key) {
    return store
        .findValue(key)
        .flatMap(ActionResultCache::parse)
        .filter(result -> store.has(result.log()))
        .filter(result -> result.outputs().stream().allMatch(file -> store.has(file.digest())));
  }

  private static Optional<BuildActionResult> parse(byte[] bytes) {
    return ExceptionTranslator.tryRead(() -> BuildActionResult.parse(bytes));
  }
}
