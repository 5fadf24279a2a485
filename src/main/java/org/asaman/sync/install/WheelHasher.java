package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.asaman.engine.host.concurrent.ComputeOnceMap;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.venv.WheelFileHashes;
import org.asaman.sync.read.WheelFile;

/// Reads each wheel once for all steps of an install, and begins while others still download.
public final class WheelHasher implements AutoCloseable {
  private final ExecutorService background = Executors.newSingleThreadExecutor();
  private final ComputeOnceMap<Path, WheelFileHashes> hashed = new ComputeOnceMap<>();

  /// Begins with a wheel that will probably be installed. Only [#read] reports a failure.
  public void begin(WheelFile wheel) {
    Future<?> _ = background.submit(() -> read(wheel));
  }

  WheelFileHashes read(WheelFile wheel) {
    return hashed.get(wheel.file(), () -> WheelFileHashes.read(wheel.release(), wheel.file()));
  }

  Map<Release, WheelFileHashes> readAll(List<WheelFile> wheels) throws InterruptedException {
    return ParallelTasks.map(
            Runtime.getRuntime().availableProcessors(),
            wheels,
            wheel -> Map.entry(wheel.release(), read(wheel)))
        .stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  @Override
  public void close() {
    List<Runnable> _ = background.shutdownNow();
    background.close();
  }
}
