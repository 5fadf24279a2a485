package org.asaman.engine.execution.remote;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.concurrent.ComputeOnceMap;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.toolchain.python.PythonLibraryPath;

/// A Remote Execution API server, used either to run actions on its workers or only as a cache.
public final class RemoteCluster implements AutoCloseable {
  private final RemoteServer server;
  private final Usage usage;
  private final Consumer<String> warnings;
  private final RemoteActionCache actionCache;
  private final ComputeOnceMap<WorkerRequirements, ProbedWorkers> probedWorkers = new ComputeOnceMap<>();

  /// Describes how a run uses the server.
  ///
  /// @param executesActions true for remote execution, false for remote caching only
  /// @param cachePolicy decides whether the server may return a cached result instead of executing
  public record Usage(boolean executesActions, CachePolicy cachePolicy, int jobs) {}

  /// The interpreter and files that remote workers must have in common with this machine.
  ///
  /// @param files local files that must be identical on the workers if actions have no rootfs
  public record WorkerRequirements(
      String interpreter,
      PythonLibraryPath libraryPath,
      List<Path> files,
      Optional<RootfsDirectory> rootfs) {}

  /// The executor and system toolchain of workers that passed the [RemoteWorkerProbe].
  private record ProbedWorkers(ActionExecutor executor, SystemToolchain toolchain) {}

  RemoteCluster(RemoteServer server, Usage usage, Consumer<String> warnings) {
    this.server = server;
    this.usage = usage;
    this.warnings = warnings;
    this.actionCache = new RemoteActionCache(server, usage.executesActions(), warnings);
  }

  /// Connects to a server and checks its capabilities.
  ///
  /// @param program asaman's name and version, sent as request metadata
  public static RemoteCluster connect(
      RemoteConnectionOptions options,
      Usage usage,
      String program,
      CacheStore store,
      Consumer<String> warnings)
      throws InterruptedException {
    GrpcConnection connection = new GrpcConnection(options, program, RetryPolicy.DEFAULT);
    try {
      RemoteCapabilities capabilities =
          RemoteCapabilities.query(connection, usage.executesActions());
      return new RemoteCluster(new RemoteServer(connection, capabilities, store), usage, warnings);
    } catch (RuntimeException | InterruptedException e) {
      connection.close();
      throw e;
    }
  }

  public String name() {
    return server.connection.options.toString();
  }

  public long bytesSent() {
    return server.connection.bytesSent.sum();
  }

  public long bytesReceived() {
    return server.connection.bytesReceived.sum();
  }

  public RemoteActionCache actionCache() {
    return actionCache;
  }

  /// Returns true if actions run on the server, and false if it is only a cache.
  public boolean executesActions() {
    return usage.executesActions();
  }

  public ActionExecutor executor(WorkerRequirements requirements) {
    return (action, observer) -> probeWorkers(requirements).executor().execute(action, observer);
  }

  /// Returns the identity of the workers' system toolchain, which native builds depend on.
  public SystemToolchain toolchain(WorkerRequirements requirements) {
    return probeWorkers(requirements).toolchain();
  }

  /// Checks that the workers meet the requirements before anything is built on them. The probe runs
  /// once per run for each interpreter and rootfs.
  private ProbedWorkers probeWorkers(WorkerRequirements requirements) {
    return probedWorkers.get(
        requirements,
        () -> {
          Optional<RootfsManifest> rootfs =
              requirements.rootfs().map(folder -> RootfsManifest.read(folder, server.store));
          try {
            SystemToolchain toolchain =
                new RemoteWorkerProbe(server, createExecutor(rootfs, CachePolicy.REFRESH), warnings)
                    .probe(requirements, rootfs);
            return new ProbedWorkers(createExecutor(rootfs, usage.cachePolicy()), toolchain);
          } catch (InterruptedException _) {
            throw ParallelTasks.cancelled("interrupted while workers were looked at");
          }
        });
  }

  private ActionExecutor createExecutor(Optional<RootfsManifest> rootfs, CachePolicy cachePolicy) {
    return new RemoteExecutor(server, rootfs, actionCache, cachePolicy, usage.jobs());
  }

  @Override
  public void close() {
    server.connection.close();
  }
}
