package org.asaman.cluster;

import java.util.Optional;
import java.util.function.Consumer;
import org.asaman.build.execution.action.BuildActionExecutor;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.formats.problem.Message;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.ParallelTasks;

/// A client for a server that implements Bazel's Remote Execution API. The server either runs
/// builds on its workers or only caches their results.
public final class RemoteBuildClient implements BuildServer {
  private final RemoteServerSession server;
  private final Usage usage;
  private final Consumer<Message> warnings;
  private final RemoteActionCache actionCache;
  private final ComputeOnceMap<WorkerRequirements, ProbedWorkers> probedWorkers =
      new ComputeOnceMap<>();

  /// Remote workers that passed the check in [#probeWorkers].
  ///
  /// @param executor runs builds on these workers
  /// @param toolchain the compilers installed on these workers
  private record ProbedWorkers(BuildActionExecutor executor, SystemToolchain toolchain) {}

  RemoteBuildClient(RemoteServerSession server, Usage usage, Consumer<Message> warnings) {
    this.server = server;
    this.usage = usage;
    this.warnings = warnings;
    this.actionCache = new RemoteActionCache(server, usage.executesActions(), warnings);
  }

  /// Connects to a remote build server and checks its capabilities.
  public static RemoteBuildClient connect(
      RemoteConnectionOptions options,
      Usage usage,
      String clientNameAndVersion,
      DiskCacheStore store,
      Consumer<Message> warnings)
      throws InterruptedException {
    GrpcConnection connection =
        new GrpcConnection(options, clientNameAndVersion, RetryPolicy.DEFAULT);
    try {
      RemoteServerCapabilities capabilities =
          RemoteServerCapabilities.query(connection, usage.executesActions());
      return new RemoteBuildClient(
          new RemoteServerSession(connection, capabilities, store), usage, warnings);
    } catch (RuntimeException | InterruptedException e) {
      connection.close();
      throw e;
    }
  }

  @Override
  public String name() {
    return server.connection.options.toString();
  }

  @Override
  public long bytesSent() {
    return server.connection.bytesSent.sum();
  }

  @Override
  public long bytesReceived() {
    return server.connection.bytesReceived.sum();
  }

  @Override
  public ResultCache actionCache() {
    return actionCache;
  }

  @Override
  public boolean executesActions() {
    return usage.executesActions();
  }

  @Override
  public BuildActionExecutor executor(WorkerRequirements requirements) {
    return (action, observer) -> probeWorkers(requirements).executor().execute(action, observer);
  }

  @Override
  public SystemToolchain toolchain(WorkerRequirements requirements) {
    return probeWorkers(requirements).toolchain();
  }

  /// Checks that the remote workers have the required Python and files, by running a script on one
  /// worker. The result is cached.
  private ProbedWorkers probeWorkers(WorkerRequirements requirements) {
    return probedWorkers.get(
        requirements,
        () -> {
          Optional<RootfsManifest> rootfs =
              requirements.rootfs().map(folder -> RootfsManifest.read(folder, server.store));
          try {
            BuildActionExecutor probeExecutor = createExecutor(rootfs, CachePolicy.REFRESH);
            SystemToolchain toolchain =
                new RemoteWorkerProbe(server, probeExecutor, requirements, warnings).probe(rootfs);
            return new ProbedWorkers(createExecutor(rootfs, usage.cachePolicy()), toolchain);
          } catch (InterruptedException _) {
            throw ParallelTasks.cancelled("interrupted while checking the remote workers");
          }
        });
  }

  private BuildActionExecutor createExecutor(
      Optional<RootfsManifest> rootfs, CachePolicy cachePolicy) {
    return new RemoteExecutor(server, rootfs, actionCache, cachePolicy, usage.jobs());
  }

  @Override
  public void close() {
    server.connection.close();
  }
}
