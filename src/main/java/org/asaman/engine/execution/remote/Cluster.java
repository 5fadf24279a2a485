package org.asaman.engine.execution.remote;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.asaman.engine.execution.action.Executor;
import org.asaman.engine.execution.sandbox.RootFolder;
import org.asaman.engine.execution.sandbox.Toolchains;
import org.asaman.engine.host.concurrent.Once;
import org.asaman.engine.host.concurrent.Parallel;
import org.asaman.engine.toolchain.python.LibraryPath;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.Store;

/// A server of the Remote Execution API with its workers, or only what it shares.
public final class Cluster implements AutoCloseable {
  private final Server server;
  private final Use use;
  private final Consumer<String> warnings;
  private final RemoteResults results;
  private final Once<Expected, Workplace> workplaces = new Once<>();

  /// What a server is used for.
  ///
  /// @param executes whether it evaluates actions, or only shares their results
  /// @param cachePolicy whether it evaluates also what it has evaluated before
  public record Use(boolean executes, CachePolicy cachePolicy, int jobs) {}

  /// What the machines that evaluate actions have to have in common with this one.
  ///
  /// @param files of this machine that they must have too, where no root travels with the actions
  public record Expected(
      String interpreter, LibraryPath libraryPath, List<Path> files, Optional<RootFolder> root) {}

  /// Workers that were looked at.
  private record Workplace(Executor executor, Toolchains toolchains) {}

  Cluster(Server server, Use use, Consumer<String> warnings) {
    this.server = server;
    this.use = use;
    this.warnings = warnings;
    this.results = new RemoteResults(server, use.executes(), warnings);
  }

  /// Connects to a server and asks what it can do.
  ///
  /// @param program name and version of this program, which the server is told
  /// @param warnings gets what the user should know
  public static Cluster connect(
      Access access, Use use, String program, Store store, Consumer<String> warnings)
      throws InterruptedException {
    Connection connection = new Connection(access, program, Patience.USUAL);
    try {
      ServerFacts facts = ServerFacts.ask(connection, use.executes());
      return new Cluster(new Server(connection, facts, store), use, warnings);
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

  public RemoteResults results() {
    return results;
  }

  /// Whether it evaluates actions; else that is done here.
  public boolean executes() {
    return use.executes();
  }

  public Executor executor(Expected expected) {
    return (action, phases) -> look(expected).executor().execute(action, phases);
  }

  /// What identifies all that native builds use of the workers' own system.
  public Toolchains toolchains(Expected expected) {
    return look(expected).toolchains();
  }

  /// Once in a run for each interpreter and root, before anything is built there.
  private Workplace look(Expected expected) {
    return workplaces.get(
        expected,
        () -> {
          Optional<RootFiles> root =
              expected.root().map(folder -> RootFiles.read(folder, server.store));
          try {
            Toolchains toolchains =
                new Workers(server, executor(root, CachePolicy.REFRESH), warnings)
                    .look(expected, root);
            return new Workplace(executor(root, use.cachePolicy()), toolchains);
          } catch (InterruptedException _) {
            throw Parallel.cancelled("interrupted while workers were looked at");
          }
        });
  }

  private Executor executor(Optional<RootFiles> root, CachePolicy cachePolicy) {
    return new RemoteExecutor(server, root, results, cachePolicy, use.jobs());
  }

  @Override
  public void close() {
    server.connection.close();
  }
}
