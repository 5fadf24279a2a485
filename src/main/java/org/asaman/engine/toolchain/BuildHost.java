package org.asaman.engine.toolchain;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.asaman.engine.execution.sandbox.SandboxCheck;
import org.asaman.engine.host.concurrent.KeyedLocks;
import org.asaman.engine.host.concurrent.ValueOrProblem;
import org.asaman.engine.host.cache.HostFiles;
import org.asaman.engine.host.cache.Store;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.snapshot.TrackedEnvironment;

/// What all runs of one process share.
///
/// @param locks of the sources that are being built
public record BuildHost(
    String program,
    Path uv,
    Store store,
    Map<String, String> environment,
    SandboxCheck sandbox,
    KeyedLocks<Digest> locks) {

  public BuildHost(String program, Path uv, Store store, Map<String, String> environment) {
    this(
        program,
        uv,
        store,
        TrackedEnvironment.of(environment),
        new SandboxCheck(store, environment),
        new KeyedLocks<>());
  }

  /// The digests of this machine's files, as the cache remembers them.
  public HostFiles files() {
    return HostFiles.remembered(store);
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
