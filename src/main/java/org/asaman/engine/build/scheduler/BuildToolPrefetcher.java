package org.asaman.engine.build.scheduler;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.asaman.engine.build.wheel.BuildToolSelector;
import org.asaman.engine.build.wheel.SourceToolBuilder.OnMissingWheel;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.plan.PackagePlan;

/// Gets the build tools of packages ready before their turn. A build does what is still missing,
/// and meets any failure itself.
public final class BuildToolPrefetcher implements AutoCloseable {
  /// Not virtual threads: those would wait while sdists are read.
  private final ExecutorService downloads = Executors.newFixedThreadPool(4);

  /// One environment at a time, so that each can use the files and bytecode of the last.
  private final ExecutorService unpacking = Executors.newSingleThreadExecutor();

  private final ExecutorService others =
      Executors.newFixedThreadPool(4, Thread.ofVirtual().factory());

  private final BuildToolSelector tools;
  private final BuildFrontend frontend;
  private final boolean unpacks;

  public BuildToolPrefetcher(BuildToolSelector tools, BuildFrontend frontend, boolean unpacks) {
    this.tools = tools;
    this.frontend = frontend;
    this.unpacks = unpacks;
  }

  public void begin(PackagePlan plan, SourcePackage source) {
    Future<?> _ =
        downloads.submit(() -> {
          List<BuildToolWheel> first =
              frontend.fetchInitialTools(
                  source,
                  tools.select(plan, source, Optional::empty, tools.wheelProviderFor(plan), OnMissingWheel.FAIL));
          if (unpacks) {
            Future<?> _ =
                unpacking.submit(
                    () -> frontend.environmentFactory().materializeIfNew(source.subject(), first));
          }
        });
  }

  /// Begins other work that mostly waits for an index.
  public void begin(Runnable work) {
    Future<?> _ = others.submit(work);
  }

  @Override
  public void close() {
    List<Runnable> _ = others.shutdownNow();
    List<Runnable> _ = downloads.shutdownNow();
    List<Runnable> _ = unpacking.shutdownNow();
    downloads.close();
    unpacking.close();
    others.close();
  }
}
