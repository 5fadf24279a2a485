package org.asaman.engine.plan;

import java.util.Optional;
import java.util.function.Function;
import org.asaman.engine.buildenv.resolver.PublicIndex;
import org.asaman.engine.buildenv.resolver.UvTool;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.index.PipConfiguration;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.toolchain.BuildHost;

/// The clients for the indexes of a run. They read pip's configuration on first use.
///
/// @param configuration that of the index for build tools
public record Indexes(
    PackageIndex sdists, PackageIndex tools, Lazy<IndexConfiguration> configuration, UvTool uv) {
  public static Indexes of(BuildPlan plan, BuildHost host, Listener listener) {
    return of(plan, hostPython(plan), host, listener);
  }

  /// The Python of a plan, if it is one of this machine. Its pip's configuration then applies.
  static Optional<Interpreter> hostPython(BuildPlan plan) {
    return Optional.of(plan.python()).filter(python -> python.site().isHost());
  }

  static Indexes of(
      BuildPlan plan, Optional<Interpreter> python, BuildHost host, Listener listener) {
    Function<IndexOptions, Indexes> open =
        options -> {
          Lazy<IndexConfiguration> configuration =
              new Lazy<>(() -> configuration(python, options, host, listener));
          PackageIndex index =
              plan.request()
                  .offline()
                  .map(PackageIndex::none)
                  .orElseGet(() ->
                      new PackageIndex(options, configuration, host.environment())
                          .reportingTo(listener));
          return new Indexes(
              index,
              index,
              configuration,
              UvTool.of(host.uv(), host.store(), configuration, host.environment()));
        };
    IndexOptions forTools = plan.request().index().buildRequirements(plan.index());
    Indexes tools = open.apply(forTools);
    return forTools.equals(plan.index())
        ? tools
        : new Indexes(open.apply(plan.index()).sdists, tools.tools, tools.configuration, tools.uv);
  }

  /// What pip is configured to use, with the user's options over it. Says what of it is not used.
  private static IndexConfiguration configuration(
      Optional<Interpreter> python, IndexOptions options, BuildHost host, Listener listener) {
    IndexConfiguration found =
        PipConfiguration.of(python, host.environment(), host.files())
            .with(options, new PublicIndex(host.uv(), host.files()));
    found.notTaken().forEach(listener::note);
    return found;
  }
}
