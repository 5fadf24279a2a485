package org.asaman.engine.toolchain;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.asaman.engine.execution.sandbox.SandboxPreflightCheck;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.concurrent.KeyedLocks;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;

/// The state shared by all builds in one asaman process.
///
/// @param sourceLocks one mutex per source digest, so that two threads never build the same source
///   code at once
public record ProcessWideBuildContext(
    String program,
    Path uv,
    CacheStore store,
    Map<String, String> environment,
    SandboxPreflightCheck sandboxCheck,
    KeyedLocks<Digest> sourceLocks) {

  public ProcessWideBuildContext(
      String program, Path uv, CacheStore store, Map<String, String> environment) {
    this(
        program,
        uv,
        store,
        TrackedEnvironmentVariables.of(environment),
        new SandboxPreflightCheck(store, environment),
        new KeyedLocks<>());
  }

  /// Returns the on-disk cache that avoids rehashing unchanged files on this machine, such as the
  /// Python binary.
  public HostFileCache hostFileCache() {
    return HostFileCache.backedBy(store);
  }

  /// Runs `task` while holding the mutex for `source`. A concurrent build of the same source waits,
  /// and then finds the result in the cache.
  public <T> T withSourceLock(Digest source, ValueOrProblem.Step<T> task)
      throws InterruptedException {
    ReentrantLock lock = sourceLocks.forKey(source);
    lock.lockInterruptibly();
    try {
      return task.run();
    } finally {
      lock.unlock();
    }
  }
}
