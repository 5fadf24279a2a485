package org.asaman.engine.service;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.index.PipConfiguration;
import org.asaman.engine.execution.remote.RemoteConnectionOptions;
import org.asaman.engine.execution.remote.RemoteCluster;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.RemoteServerOptions;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.toolchain.BuildContext;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;

/// The servers that a run uses: connected to before anything is done.
final class RemoteConnections implements AutoCloseable {
  private final List<RemoteCluster> clusters = new ArrayList<>();
  private final ProgressListener listener;

  private RemoteConnections(ProgressListener listener) {
    this.listener = listener;
  }

  /// Connects to all of them.
  ///
  /// @param cachePolicy whether they evaluate also what they have evaluated before
  static RemoteConnections open(
      List<RemoteServerOptions.Server> wanted, CachePolicy cachePolicy, BuildContext host, ProgressListener listener)
      throws InterruptedException {
    RemoteConnections servers = new RemoteConnections(listener);
    try {
      for (RemoteServerOptions.Server server : wanted) {
        servers.connect(server, cachePolicy, host);
      }
      return servers;
    } catch (RuntimeException | InterruptedException e) {
      servers.disconnect();
      throw e;
    }
  }

  /// A server that only shares results is not needed: without it the run goes on.
  private void connect(RemoteServerOptions.Server server, CachePolicy cachePolicy, BuildContext host)
      throws InterruptedException {
    try {
      clusters.add(
          RemoteCluster.connect(
              checked(server.access(), host.environment()),
              new RemoteCluster.Use(server.executes(), cachePolicy, server.jobs()),
              host.program(),
              host.store(),
              listener::warn));
      String what = server.executes() ? "builds run on " : "results are shared over ";
      String from = server.from().isEmpty() ? "" : " (" + server.from() + ")";
      listener.note(what + server.access() + from);
    } catch (AsamanException e) {
      if (server.executes()) {
        throw e;
      }
      listener.warn("building without shared results: " + ProblemFormatter.oneLine(e.problem()));
    }
  }

  /// A server whose authority was not named is checked as indexes are.
  private static RemoteConnectionOptions checked(RemoteConnectionOptions access, Map<String, String> environment) {
    return access.address().tls() && access.authorities().isEmpty()
        ? access.withAuthorities(
            PipConfiguration.of(BuildRequest.DEFAULT_PYTHON, environment).trust().file(environment))
        : access;
  }

  Optional<RemoteCluster> one() {
    return clusters.stream().findFirst();
  }

  List<RemoteCluster> all() {
    return List.copyOf(clusters);
  }

  /// Says what was moved; closing it again changes nothing.
  @Override
  public void close() {
    for (RemoteCluster server : clusters) {
      String moved =
          String.format(
              Locale.ROOT,
              "%s: %.1f MB sent, %.1f MB received",
              server.name(),
              server.sent() / 1e6,
              server.received() / 1e6);
      listener.note(moved);
    }
    disconnect();
  }

  private void disconnect() {
    clusters.forEach(RemoteCluster::close);
    clusters.clear();
  }
}
