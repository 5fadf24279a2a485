package org.asaman.engine.execution.remote;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.asaman.engine.execution.action.BuildActionExecutor;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.ComputeOnceMap;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.python.PythonLdLibraryPath;
import org.asaman.formats.problem.Message;

/// A client for a server that implements Bazel's Remote Execution API. The server either runs
/// builds on its workers or only caches their results.
public final class RemoteBuildClient implements AutoCloseable {
  private final RemoteServerSession server;
  private final Usage usage;
  private final Consumer<Message> warnings;
  private final RemoteActionCache actionCache;
  private final ComputeOnceMap<WorkerRequirements, ProbedWorkers> probedWorkers =
      new ComputeOnceMap<>();

  /// Describes how asaman uses the remote server.
  ///
  /// @param executesActions true if the server runs the builds; false if it only caches their
  ///   results
  /// @param cachePolicy whether the server may return a cached result instead of building again
  public record Usage(boolean executesActions, CachePolicy cachePolicy, int jobs) {}

  /// The Python interpreter and files that a remote worker must have to run builds.
  ///
  /// @param files local files of which the worker must have identical copies; needed only if
  ///   `rootfs` is empty
  /// @param rootfs the root file system to upload for the builds
  public record WorkerRequirements(
      String interpreter,
      PythonLdLibraryPath libraryPath,
      List<Path> files,
      Optional<RootfsDirectory> rootfs) {}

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

  /// Returns true if the server is used to run builds, and false if it is used only as a cache.
  public boolean executesActions() {
    return usage.executesActions();
  }

  public BuildActionExecutor executor(WorkerRequirements requirements) {
    return (action, observer) -> probeWorkers(requirements).executor().execute(action, observer);
  }

  /// Returns the versions of the compilers and other system tools on the remote workers. Returns
  /// [SystemToolchain#NONE] if builds bring their own root file system.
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
