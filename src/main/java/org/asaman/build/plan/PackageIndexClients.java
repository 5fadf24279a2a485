package org.asaman.build.plan;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.asaman.build.buildenv.resolver.DefaultIndexUrlSupplier;
import org.asaman.build.buildenv.resolver.UvRunner;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.PipConfiguration;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.python.PythonInterpreter;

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
        options -> create(plan, options, python, resources, listener);
    PackageIndexOptions toolOptions =
        plan.request().index().forBuildRequirements(plan.indexOptions());
    PackageIndexClients tools = clientFactory.apply(toolOptions);
    PackageIndexClients sdists =
        toolOptions.equals(plan.indexOptions()) ? tools : clientFactory.apply(plan.indexOptions());
    return new PackageIndexClients(
        sdists.sdistIndex, tools.toolIndex, tools.configuration, tools.uv);
  }

  /// Creates one client for both purposes. It applies `options` on top of pip's configuration, and
  /// prints a note for each pip setting that asaman ignores.
  private static PackageIndexClients create(
      BuildPlan plan,
      PackageIndexOptions options,
      Optional<PythonInterpreter> python,
      SharedBuildResources resources,
      ProgressListener listener) {
    // `asaman serve` must not be its own upstream index. Its URL is allowed as the separate
    // index for build dependencies, because that causes no loop.
    OptionalInt ownPort =
        options.equals(plan.indexOptions())
            ? plan.request().index().servePort()
            : OptionalInt.empty();
    Map<String, String> environment = resources.environment();
    Lazy<IndexConfiguration> configuration =
        new Lazy<>(() -> {
          IndexConfiguration resolved =
              PipConfiguration.of(python, environment, resources.fileCache())
                  .resolve(
                      options, new DefaultIndexUrlSupplier(resources.uv(), resources.fileCache()));
          resolved.ignoredSettingNotes().forEach(listener::note);
          return new OwnServerFilter(ownPort).apply(resolved);
        });
    Optional<String> bundle = plan.request().offlineSource();
    PackageIndexClient index =
        bundle.isPresent()
            ? PackageIndexClient.offline(bundle.get())
            : new PackageIndexClient(options, configuration, environment).reportingTo(listener);
    UvRunner uv = UvRunner.of(resources.uv(), resources.store(), configuration, environment);
    return new PackageIndexClients(index, index, configuration, uv);
  }
}
