package org.asaman.engine.toolchain;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.asaman.engine.execution.sandbox.SandboxPreflightCheck;
import org.asaman.engine.host.concurrent.KeyedLocks;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.snapshot.TrackedEnvironment;

/// What all runs of one process share.
///
/// @param locks of the sources that are being built
public record BuildContext(
    String program,
    Path uv,
    CacheStore store,
    Map<String, String> environment,
    SandboxPreflightCheck sandbox,
    KeyedLocks<Digest> locks) {

  public BuildContext(String program, Path uv, CacheStore store, Map<String, String> environment) {
    this(
        program,
        uv,
        store,
        TrackedEnvironment.of(environment),
        new SandboxPreflightCheck(store, environment),
        new KeyedLocks<>());
  }

  /// The digests of this machine's files, as the cache remembers them.
  public HostFileCache files() {
    return HostFileCache.remembered(store);
  }

  /// Builds a source while no other run does: the second waits, and then finds what the first has
  /// built.
  public <T> T alone(Digest source, ValueOrProblem.Step<T> work) throws InterruptedException {
    ReentrantLock lock = locks.of(source);
    lock.lockInterruptibly();
    try {
      return work.run();
    } finally {
      lock.unlock();
    }
  }
}
