package org.asaman.engine.plan;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.asaman.engine.buildenv.resolver.DefaultIndexUrlSupplier;
import org.asaman.engine.buildenv.resolver.UvRunner;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.PipConfiguration;
import org.asaman.engine.index.settings.PackageIndexOptions;
import org.asaman.engine.python.PythonInterpreter;
import org.asaman.engine.toolchain.SharedBuildResources;

/// Holds two package index clients: `sdistIndex` downloads sdists, and `toolIndex` downloads build
/// tools such as setuptools. Both read pip's configuration on first use.
///
/// @param configuration the configuration of `toolIndex`
public record PackageIndexClients(
    PackageIndexClient sdistIndex,
    PackageIndexClient toolIndex,
    Lazy<IndexConfiguration> configuration,
    UvRunner uv) {
  public static PackageIndexClients of(
      BuildPlan plan, SharedBuildResources resources, ProgressListener listener) {
    return of(plan, hostPython(plan), resources, listener);
  }

  /// Returns the Python installation whose `pip.conf` should be read. Returns empty if the build's
  /// Python belongs to a container image or a hermetic build, rather than to this machine.
  static Optional<PythonInterpreter> hostPython(BuildPlan plan) {
    return Optional.of(plan.python()).filter(python -> python.programRunner().isHost());
  }

  static PackageIndexClients of(
      BuildPlan plan,
      Optional<PythonInterpreter> python,
      SharedBuildResources resources,
      ProgressListener listener) {
    Function<PackageIndexOptions, PackageIndexClients> clientFactory =
        options -> {
          // `asaman serve` must not be its own upstream index. Its URL is allowed as the separate
          // index for build dependencies, because that causes no loop.
          OwnServerFilter ownServer =
              new OwnServerFilter(
                  options.equals(plan.indexOptions())
                      ? plan.request().index().servePort()
                      : OptionalInt.empty());
          Lazy<IndexConfiguration> configuration =
              new Lazy<>(
                  () -> ownServer.apply(readConfiguration(python, options, resources, listener)));
          PackageIndexClient index =
              plan.request()
                  .offlineSource()
                  .map(PackageIndexClient::offline)
                  .orElseGet(() ->
                      new PackageIndexClient(options, configuration, resources.environment())
                          .reportingTo(listener));
          return new PackageIndexClients(
              index,
              index,
              configuration,
              UvRunner.of(
                  resources.uv(), resources.store(), configuration, resources.environment()));
        };
    PackageIndexOptions toolIndexOptions =
        plan.request().index().forBuildRequirements(plan.indexOptions());
    PackageIndexClients toolClients = clientFactory.apply(toolIndexOptions);
    return toolIndexOptions.equals(plan.indexOptions())
        ? toolClients
        : new PackageIndexClients(
            clientFactory.apply(plan.indexOptions()).sdistIndex,
            toolClients.toolIndex,
            toolClients.configuration,
            toolClients.uv);
  }

  /// Reads pip's configuration, and applies the user's index options on top. Prints a note for each
  /// pip setting that asaman ignores.
  private static IndexConfiguration readConfiguration(
      Optional<PythonInterpreter> python,
      PackageIndexOptions options,
      SharedBuildResources resources,
      ProgressListener listener) {
    IndexConfiguration configuration =
        PipConfiguration.of(python, resources.environment(), resources.fileCache())
            .resolve(options, new DefaultIndexUrlSupplier(resources.uv(), resources.fileCache()));
    configuration.ignoredSettingNotes().forEach(listener::note);
    return configuration;
  }
}
