package org.asaman.engine.plan;

import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.buildenv.resolver.DefaultIndexUrlSupplier;
import org.asaman.engine.buildenv.resolver.UvRunner;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.PipConfiguration;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.toolchain.ProcessWideBuildContext;
import org.asaman.engine.toolchain.python.Interpreter;

/// The index clients from which a run gets sdists and build tools. They read pip's configuration on
/// first use.
///
/// @param configuration the configuration of `toolIndex`
public record IndexClients(
    PackageIndexClient sdistIndex,
    PackageIndexClient toolIndex,
    Lazy<IndexConfiguration> configuration,
    UvRunner uv) {
  public static IndexClients of(BuildPlan plan, ProcessWideBuildContext context, ProgressListener listener) {
    return of(plan, hostPython(plan), context, listener);
  }

  /// Returns the plan's Python if it is installed on the host, in which case its pip configuration
  /// applies.
  static Optional<Interpreter> hostPython(BuildPlan plan) {
    return Optional.of(plan.python()).filter(python -> python.context().isHost());
  }

  static IndexClients of(
      BuildPlan plan,
      Optional<Interpreter> python,
      ProcessWideBuildContext context,
      ProgressListener listener) {
    Function<IndexOptions, IndexClients> clientFactory =
        options -> {
          Lazy<IndexConfiguration> configuration =
              new Lazy<>(() -> readConfiguration(python, options, context, listener));
          PackageIndexClient index =
              plan.request()
                  .offlineSource()
                  .map(PackageIndexClient::offline)
                  .orElseGet(() ->
                      new PackageIndexClient(options, configuration, context.environment())
                          .reportingTo(listener));
          return new IndexClients(
              index,
              index,
              configuration,
              UvRunner.of(context.uv(), context.store(), configuration, context.environment()));
        };
    IndexOptions toolIndexOptions =
        plan.request().index().forBuildRequirements(plan.indexOptions());
    IndexClients toolClients = clientFactory.apply(toolIndexOptions);
    return toolIndexOptions.equals(plan.indexOptions())
        ? toolClients
        : new IndexClients(
            clientFactory.apply(plan.indexOptions()).sdistIndex,
            toolClients.toolIndex,
            toolClients.configuration,
            toolClients.uv);
  }

  /// Reads pip's configuration, overrides it with the user's options, and reports the pip settings
  /// that are ignored.
  private static IndexConfiguration readConfiguration(
      Optional<Interpreter> python,
      IndexOptions options,
      ProcessWideBuildContext context,
      ProgressListener listener) {
    IndexConfiguration configuration =
        PipConfiguration.of(python, context.environment(), context.hostFileCache())
            .resolve(options, new DefaultIndexUrlSupplier(context.uv(), context.hostFileCache()));
    configuration.ignoredSettingNotes().forEach(listener::note);
    return configuration;
  }
}
