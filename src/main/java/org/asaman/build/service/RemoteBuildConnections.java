package org.asaman.build.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.execution.remote.BuildServer;
import org.asaman.build.execution.remote.RemoteConnectionOptions;
import org.asaman.build.request.RemoteServerOptions;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PipConfiguration;
import org.asaman.host.python.PythonInterpreter;

/// The connections to the remote execution and cache servers of one run. They are opened before any
/// build starts.
final class RemoteBuildConnections implements AutoCloseable {
  private final List<BuildServer> clients = new ArrayList<>();
  private final BuildServer.Connector connector;
  private final ProgressListener listener;

  private RemoteBuildConnections(BuildServer.Connector connector, ProgressListener listener) {
    this.connector = connector;
    this.listener = listener;
  }

  /// Connects to all given servers.
  ///
  /// @param cachePolicy whether the servers may return cached results instead of building again
  static RemoteBuildConnections open(
      BuildServer.Connector connector,
      List<RemoteServerOptions.Server> servers,
      CachePolicy cachePolicy,
      SharedBuildResources resources,
      ProgressListener listener)
      throws InterruptedException {
    RemoteBuildConnections connections = new RemoteBuildConnections(connector, listener);
    try {
      for (RemoteServerOptions.Server server : servers) {
        connections.connect(server, cachePolicy, resources);
      }
      return connections;
    } catch (RuntimeException | InterruptedException e) {
      connections.disconnect();
      throw e;
    }
  }

  /// Connects to one server. If a cache-only server fails, the run continues without it after a
  /// warning.
  private void connect(
      RemoteServerOptions.Server server, CachePolicy cachePolicy, SharedBuildResources resources)
      throws InterruptedException {
    try {
      clients.add(
          connector.connect(
              withDefaultCaCertificates(server.connection(), resources.environment()),
              new BuildServer.Usage(server.executes(), cachePolicy, server.jobs()),
              resources.program(),
              resources.store(),
              listener::warn));
      String prefix = server.executes() ? "builds run on " : "using the remote cache at ";
      String originSuffix = server.origin().isEmpty() ? "" : " (" + server.origin() + ")";
      listener.note(prefix + server.connection() + originSuffix);
    } catch (AsamanException e) {
      if (server.executes()) {
        throw e;
      }
      listener.warn(
          Message.of("building without the remote cache")
              .withCause(ProblemFormatter.message(e.problem())));
    }
  }

  /// If a TLS connection has no `--remote-ca`, falls back to the CA certificates that pip uses for
  /// package indexes.
  private static RemoteConnectionOptions withDefaultCaCertificates(
      RemoteConnectionOptions options, Map<String, String> environment) {
    return options.url().tls() && options.caCertificates().isEmpty()
        ? options.withCaCertificates(
            PipConfiguration.of(PythonInterpreter.DEFAULT_PROGRAM, environment)
                .caCertificates()
                .findBundle(environment))
        : options;
  }

  Optional<BuildServer> firstClient() {
    return clients.stream().findFirst();
  }

  List<BuildServer> clients() {
    return List.copyOf(clients);
  }

  /// Reports the amount of data transferred to and from each server, and disconnects. Further calls
  /// have no effect.
  @Override
  public void close() {
    for (BuildServer client : clients) {
      String transferSummary =
          String.format(
              Locale.ROOT,
              "%s: %.1f MB sent, %.1f MB received",
              client.name(),
              client.bytesSent() / 1e6,
              client.bytesReceived() / 1e6);
      listener.note(transferSummary);
    }
    disconnect();
  }

  private void disconnect() {
    clients.forEach(BuildServer::close);
    clients.clear();
  }
}
