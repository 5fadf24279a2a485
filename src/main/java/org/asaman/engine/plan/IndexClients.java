package org.asaman.engine.plan;

import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.buildenv.resolver.DefaultIndex;
import org.asaman.engine.buildenv.resolver.UvRunner;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.index.PipConfiguration;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.toolchain.BuildContext;

/// The clients for the indexes of a run. They read pip's configuration on first use.
///
/// @param configuration that of the index for build tools
public record IndexClients(
    IndexClient sdists, IndexClient tools, Lazy<IndexConfiguration> configuration, UvRunner uv) {
  public static IndexClients of(BuildPlan plan, BuildContext host, ProgressListener listener) {
    return of(plan, hostPython(plan), host, listener);
  }

  /// The Python of a plan, if it is one of this machine. Its pip's configuration then applies.
  static Optional<Interpreter> hostPython(BuildPlan plan) {
    return Optional.of(plan.python()).filter(python -> python.site().isHost());
  }

  static IndexClients of(
      BuildPlan plan, Optional<Interpreter> python, BuildContext host, ProgressListener listener) {
    Function<IndexOptions, IndexClients> open =
        options -> {
          Lazy<IndexConfiguration> configuration =
              new Lazy<>(() -> configuration(python, options, host, listener));
          IndexClient index =
              plan.request()
                  .offlineSource()
                  .map(IndexClient::offline)
                  .orElseGet(() ->
                      new IndexClient(options, configuration, host.environment())
                          .reportingTo(listener));
          return new IndexClients(
              index,
              index,
              configuration,
              UvRunner.of(host.uv(), host.store(), configuration, host.environment()));
        };
    IndexOptions forTools = plan.request().index().forBuildRequirements(plan.index());
    IndexClients tools = open.apply(forTools);
    return forTools.equals(plan.index())
        ? tools
        : new IndexClients(open.apply(plan.index()).sdists, tools.tools, tools.configuration, tools.uv);
  }

  /// What pip is configured to use, with the user's options over it. Says what of it is not used.
  private static IndexConfiguration configuration(
      Optional<Interpreter> python, IndexOptions options, BuildContext host, ProgressListener listener) {
    IndexConfiguration found =
        PipConfiguration.of(python, host.environment(), host.hostFileCache())
            .resolve(options, new DefaultIndex(host.uv(), host.hostFileCache()));
    found.ignoredSettingNotes().forEach(listener::note);
    return found;
  }
}
