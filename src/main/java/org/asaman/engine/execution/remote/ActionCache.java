package org.asaman.engine.execution.remote;

import java.util.Optional;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// Caches action results by action digest, locally and optionally on a remote server.
///
/// Results from a server are cached under keys specific to that server, so they never reach a run
/// that does not use the server.
public record ActionCache(CacheStore store, Optional<RemoteActionCache> remote) {
  /// Returns the locally cached result if its log and outputs are all still cached, and otherwise
  /// queries the remote cache.
  public Optional<ActionResult> get(Action action) throws InterruptedException {
    Optional<ActionResult> localResult = readCached(action.digest());
    if (localResult.isPresent() || remote.isEmpty()) {
      return localResult;
    }
    Optional<ActionResult> cachedRemoteResult = readCached(remoteResultKey(action));
    if (cachedRemoteResult.isPresent()) {
      return cachedRemoteResult;
    }
    // Every action of asaman has outputs, so a result without any is invalid.
    Optional<ActionResult> remoteResult =
        remote.get().get(action).filter(result -> !result.outputs().isEmpty());
    remoteResult.ifPresent(
        result -> store.putValue(remoteResultKey(action), result.toProto().toByteArray()));
    return remoteResult;
  }

  public void put(Action action, ActionResult result) throws InterruptedException {
    boolean ranLocally = !result.worker().equals(ActionResult.REMOTE_WORKER);
    Digest key = ranLocally ? action.digest() : remoteResultKey(action);
    store.putValue(key, result.toProto().toByteArray());
    if (remote.isPresent()) {
      remote.get().put(action, result);
    }
  }

  private Digest remoteResultKey(Action action) {
    return Digest.ofUtf8(
        "result of " + remote.orElseThrow().serverIdentity() + "\n" + action.digest());
  }

  private Optional<ActionResult> readCached(Digest key) {
    return store
        .findValue(key)
        .flatMap(ActionCache::parse)
        .filter(result -> store.has(result.log()))
        .filter(result -> result.outputs().stream().allMatch(file -> store.has(file.digest())));
  }

  private static Optional<ActionResult> parse(byte[] bytes) {
    return ExceptionTranslator.tryRead(() -> ActionResult.parse(bytes));
  }
}
