package org.asaman.engine.build;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.environment.ToolWheels;
import org.asaman.engine.fetch.SourcePackage;

/// Gets the build tools of packages ready before their turn. A build does what is still missing,
/// and meets any failure itself.
final class Preparation implements AutoCloseable {
  private final RunParts parts;

  /// Not virtual threads: those would wait while sdists are read.
  private final ExecutorService downloads = Executors.newFixedThreadPool(4);

  /// One environment at a time, so that each can use the files and bytecode of the last.
  private final ExecutorService unpacking = Executors.newSingleThreadExecutor();

  private final ExecutorService others =
      Executors.newFixedThreadPool(4, Thread.ofVirtual().factory());

  Preparation(RunParts parts) {
    this.parts = parts;
  }

  void begin(SourcePackage source, Supplier<RequirementSource> from, ToolWheels wheels) {
    Future<?> _ =
        downloads.submit(() -> {
          List<ToolWheel> tools = parts.attempts.firstTools(source, from.get(), wheels);
          if (parts.setup.cluster().isEmpty()
              && parts.settings.isolation()
              && parts.settings.jobs() > 1) {
            Future<?> _ =
                unpacking.submit(() -> parts.environments.layOutAhead(source.subject(), tools));
          }
        });
  }

  /// Begins other work that mostly waits for an index.
  void begin(Runnable work) {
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
