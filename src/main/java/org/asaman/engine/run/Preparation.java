package org.asaman.engine.run;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.asaman.engine.environment.Environments;
import org.asaman.engine.environment.ToolWheel;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.frontend.Frontend;
import org.asaman.engine.frontend.RequirementSource;

/// Gets the build tools of packages ready before their turn. A build does what is still missing,
/// and meets any failure itself.
public final class Preparation implements AutoCloseable {
  /// Not virtual threads: those would wait while sdists are read.
  private final ExecutorService downloads = Executors.newFixedThreadPool(4);

  /// One environment at a time, so that each can use the files and bytecode of the last.
  private final ExecutorService unpacking = Executors.newSingleThreadExecutor();

  private final ExecutorService others =
      Executors.newFixedThreadPool(4, Thread.ofVirtual().factory());

  private final Frontend frontend;
  private final Environments environments;
  private final boolean unpacks;

  public Preparation(Frontend frontend, Environments environments, boolean unpacks) {
    this.frontend = frontend;
    this.environments = environments;
    this.unpacks = unpacks;
  }

  void begin(SourcePackage source, Supplier<RequirementSource> from) {
    Future<?> _ =
        downloads.submit(() -> {
          List<ToolWheel> tools = frontend.firstTools(source, from.get());
          if (unpacks) {
            Future<?> _ = unpacking.submit(() -> environments.layOutAhead(source.subject(), tools));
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
