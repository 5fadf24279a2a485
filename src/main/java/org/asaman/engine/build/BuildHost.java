package org.asaman.engine.build;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.locks.ReentrantLock;
import org.asaman.engine.store.Store;
import org.asaman.formats.digest.Digest;

/// What all runs of one process share.
///
/// @param locks of the sources that are being built
public record BuildHost(
    String program,
    Path uv,
    Store store,
    Map<String, String> environment,
    ConcurrentMap<Digest, ReentrantLock> locks) {

  public BuildHost(String program, Path uv, Store store, Map<String, String> environment) {
    this(program, uv, store, Map.copyOf(environment), new ConcurrentHashMap<>());
  }

  /// Builds a source while no other run does: the second waits, and then finds what the first has
  /// built.
  <T> T alone(Digest source, ValueOrProblem.Step<T> work) throws InterruptedException {
    ReentrantLock lock = locks.computeIfAbsent(source, _ -> new ReentrantLock());
    lock.lockInterruptibly();
    try {
      return work.run();
    } finally {
      lock.unlock();
    }
  }
}
