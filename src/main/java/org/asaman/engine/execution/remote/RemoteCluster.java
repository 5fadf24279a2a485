package org.asaman.engine.execution.remote;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.asaman.engine.execution.action.ActionExecutor;
import org.asaman.engine.execution.sandbox.RootfsDirectory;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.toolchain.python.PythonLibraryPath;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;

/// A server of the Remote Execution API with its workers, or only what it shares.
public final class RemoteCluster implements AutoCloseable {
  private final RemoteServer server;
  private final Use use;
  private final Consumer<String> warnings;
  private final RemoteActionCache results;
  private final OnceMap<Expected, Workplace> workplaces = new OnceMap<>();

  /// What a server is used for.
  ///
  /// @param executes whether it evaluates actions, or only shares their results
  /// @param cachePolicy whether it evaluates also what it has evaluated before
  public record Use(boolean executes, CachePolicy cachePolicy, int jobs) {}

  /// What the machines that evaluate actions have to have in common with this one.
  ///
  /// @param files of this machine that they must have too, where no root travels with the actions
  public record Expected(
      String interpreter, PythonLibraryPath libraryPath, List<Path> files, Optional<RootfsDirectory> root) {}

  /// Workers that were looked at.
  private record Workplace(ActionExecutor executor, SystemToolchain toolchains) {}

  RemoteCluster(RemoteServer server, Use use, Consumer<String> warnings) {
    this.server = server;
    this.use = use;
    this.warnings = warnings;
    this.results = new RemoteActionCache(server, use.executes(), warnings);
  }

  /// Connects to a server and asks what it can do.
  ///
  /// @param program name and version of this program, which the server is told
  /// @param warnings gets what the user should know
  public static RemoteCluster connect(
      RemoteConnectionOptions access, Use use, String program, CacheStore store, Consumer<String> warnings)
      throws InterruptedException {
    GrpcConnection connection = new GrpcConnection(access, program, RetryPolicy.USUAL);
    try {
      RemoteCapabilities facts = RemoteCapabilities.ask(connection, use.executes());
      return new RemoteCluster(new RemoteServer(connection, facts, store), use, warnings);
    } catch (RuntimeException | InterruptedException e) {
      connection.close();
      throw e;
    }
  }

  public String name() {
    return server.connection.access.toString();
  }

  public long sent() {
    return server.connection.sent.sum();
  }

  public long received() {
    return server.connection.received.sum();
  }

  public RemoteActionCache results() {
    return results;
  }

  /// Whether it evaluates actions; else that is done here.
  public boolean executes() {
    return use.executes();
  }

  public ActionExecutor executor(Expected expected) {
    return (action, phases) -> look(expected).executor().execute(action, phases);
  }

  /// What identifies all that native builds use of the workers' own system.
  public SystemToolchain toolchains(Expected expected) {
    return look(expected).toolchains();
  }

  /// Once in a run for each interpreter and root, before anything is built there.
  private Workplace look(Expected expected) {
    return workplaces.get(
        expected,
        () -> {
          Optional<RootfsManifest> root =
              expected.root().map(folder -> RootfsManifest.read(folder, server.store));
          try {
            SystemToolchain toolchains =
                new RemoteWorkerProbe(server, executor(root, CachePolicy.REFRESH), warnings)
                    .look(expected, root);
            return new Workplace(executor(root, use.cachePolicy()), toolchains);
          } catch (InterruptedException _) {
            throw ParallelTasks.cancelled("interrupted while workers were looked at");
          }
        });
  }

  private ActionExecutor executor(Optional<RootfsManifest> root, CachePolicy cachePolicy) {
    return new RemoteExecutor(server, root, results, cachePolicy, use.jobs());
  }

  @Override
  public void close() {
    server.connection.close();
  }
}
