package org.asaman.engine.execution.remote;

import java.util.Optional;
import org.asaman.engine.execution.action.Action;
import org.asaman.engine.execution.action.ActionResult;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;

/// Results of actions, remembered under the digests of the actions, and those that a server shares.
///
/// What came from elsewhere is remembered apart from what came about here, by where it came from: a
/// run that does not use that server takes nothing of it.
public record ActionCache(CacheStore store, Optional<RemoteActionCache> shared) {
  /// The remembered result, if there is one and all that it names is still in the store; else the
  /// shared one, if there is one.
  public Optional<ActionResult> get(Action action) throws InterruptedException {
    Optional<ActionResult> own = remembered(action.digest());
    if (own.isPresent() || shared.isEmpty()) {
      return own;
    }
    Optional<ActionResult> earlier = remembered(elsewhere(action));
    if (earlier.isPresent()) {
      return earlier;
    }
    // Every action of ours leaves something; a result without anything is nobody's.
    Optional<ActionResult> others =
        shared.get().get(action).filter(result -> !result.outputs().isEmpty());
    others.ifPresent(result -> store.putValue(elsewhere(action), result.toMessage().toByteArray()));
    return others;
  }

  public void put(Action action, ActionResult result) throws InterruptedException {
    boolean here = !result.worker().equals(ActionResult.ELSEWHERE);
    Digest key = here ? action.digest() : elsewhere(action);
    store.putValue(key, result.toMessage().toByteArray());
    if (shared.isPresent()) {
      shared.get().put(action, result);
    }
  }

  private Digest elsewhere(Action action) {
    return Digest.ofUtf8("result of " + shared.orElseThrow().from() + "\n" + action.digest());
  }

  private Optional<ActionResult> remembered(Digest key) {
    return store
        .findValue(key)
        .flatMap(ActionCache::parse)
        .filter(result -> store.has(result.log()))
        .filter(result -> result.outputs().stream().allMatch(file -> store.has(file.digest())));
  }

  private static Optional<ActionResult> parse(byte[] bytes) {
    return ExceptionTranslator.orEmpty(() -> ActionResult.read(bytes));
  }
}
