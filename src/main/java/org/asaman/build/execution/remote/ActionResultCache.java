package org.asaman.build.execution.remote;

import java.util.Optional;
import org.asaman.build.execution.action.BuildAction;
import org.asaman.build.execution.action.BuildActionResult;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.cache.DiskCacheStore;

/// Caches the results of sandboxed build steps, locally and optionally on a remote server.
///
/// When a server's result is saved locally, its cache key includes the server's URL. This keeps the
/// result out of runs that do not use that server.
public record ActionResultCache(DiskCacheStore store, Optional<BuildServer.ResultCache> remote) {
  /// Looks up the result of a build step, first in the local cache and then in the remote cache.
  /// Ignores a result if its log or one of its output files is missing.
  public Optional<BuildActionResult> get(BuildAction action) throws InterruptedException {
    Optional<BuildActionResult> localResult = readCached(action.digest());
    if (localResult.isPresent() || remote.isEmpty()) {
      return localResult;
    }
    Optional<BuildActionResult> cachedRemoteResult = readCached(remoteResultKey(action));
    if (cachedRemoteResult.isPresent()) {
      return cachedRemoteResult;
    }
    // A valid result always has output files. If the server's result has none, treat it as a cache
    // miss.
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
        .flatMap(bytes -> ExceptionTranslator.tryRead(() -> BuildActionResult.parse(bytes)))
        .filter(result -> store.has(result.log()))
        .filter(result -> result.outputs().stream().allMatch(file -> store.has(file.digest())));
  }
}
