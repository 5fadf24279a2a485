package org.asaman.build.steps.scheduler;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.wheel.BuildToolSelector;
import org.asaman.build.steps.wheel.BuildToolWheelBuilder.OnMissingWheel;
import org.asaman.host.pins.BuildToolWheel;

/// Downloads and extracts a package's build tools while the package waits to be built. Errors are
/// ignored, because the build later retries any failed step and reports the error itself.
public final class BuildToolPrefetcher implements AutoCloseable {

  private final ExecutorService downloadExecutor = Executors.newFixedThreadPool(4);

  /// Extracts one build environment at a time, so that each can reuse the files and `.pyc` files of
  /// the previous one.
  private final ExecutorService extractionExecutor = Executors.newSingleThreadExecutor();

  private final ExecutorService backgroundExecutor = Executors.newFixedThreadPool(4);

  private final BuildToolSelector toolSelector;
  private final BuildFrontend frontend;
  private final boolean extractsEnvironments;

  public BuildToolPrefetcher(
      BuildToolSelector toolSelector, BuildFrontend frontend, boolean extractsEnvironments) {
    this.toolSelector = toolSelector;
    this.frontend = frontend;
    this.extractsEnvironments = extractsEnvironments;
  }

  public void prefetch(PackageBuildPlan plan, SourcePackage source) {
    Future<?> _ =
        downloadExecutor.submit(() -> {
          List<BuildToolWheel> initialTools =
              frontend.fetchInitialTools(
                  source,
                  toolSelector.select(
                      plan,
                      source,
                      Optional::empty,
                      toolSelector.wheelProviderFor(plan),
                      OnMissingWheel.FAIL));
          if (extractsEnvironments) {
            Future<?> _ =
                extractionExecutor.submit(() ->
                    frontend.environmentFactory().materializeIfNew(source.subject(), initialTools));
          }
        });
  }

  /// Runs an I/O-bound task, such as a request to a package index, on another thread.
  public void runInBackground(Runnable task) {
    Future<?> _ = backgroundExecutor.submit(task);
  }

  @Override
  public void close() {
    List<Runnable> _ = backgroundExecutor.shutdownNow();
    List<Runnable> _ = downloadExecutor.shutdownNow();
    List<Runnable> _ = extractionExecutor.shutdownNow();
    downloadExecutor.close();
    extractionExecutor.close();
    backgroundExecutor.close();
  }
}
