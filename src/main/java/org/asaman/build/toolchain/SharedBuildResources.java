package org.asaman.build.toolchain;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.asaman.build.execution.sandbox.SandboxPreflightCheck;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.snapshot.TrackedEnvironmentVariables;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.PerKeyMutex;
import org.asaman.host.concurrent.ProcessorBudget;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.process.ProgramRunner;
import org.asaman.host.python.PythonInterpreter;

/// The state shared by all builds in one asaman process.
///
/// @param sourceLocks one mutex per source digest, so that two threads never build the same source
///   code at once
public record SharedBuildResources(
    String program,
    Path uv,
    DiskCacheStore store,
    Map<String, String> environment,
    SandboxPreflightCheck sandboxCheck,
    PerKeyMutex<Digest> sourceLocks,
    ProcessorBudget processors) {

  public SharedBuildResources(
      String program, Path uv, DiskCacheStore store, Map<String, String> environment) {
    this(
        program,
        uv,
        store,
        TrackedEnvironmentVariables.of(environment),
        new SandboxPreflightCheck(store, environment),
        new PerKeyMutex<>(),
        new ProcessorBudget(new Lazy<>(ProcessorBudget::countCompilerSlots)));
  }

  /// Returns the on-disk cache that avoids rehashing unchanged files on this machine, such as the
  /// Python binary.
  public FileDependentResultCache fileCache() {
    return FileDependentResultCache.backedBy(store);
  }

  /// Collects the properties of an interpreter on the host, or takes them from the cache.
  public PythonInterpreter probePython(Path program) {
    return PythonInterpreter.probe(
        program.toString(), environment, ProgramRunner.HOST, fileCache());
  }

  /// Runs `task` while holding a mutex for the given source digest. If two threads build the same
  /// source, the second one waits and can then reuse the cached wheel.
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
