package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.venv.WheelFileHashes;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.sync.read.WheelFile;

/// Hashes the files in each wheel once for a machine, and begins while other wheels still download.
public final class WheelHasher implements AutoCloseable {
  private final ExecutorService background = Executors.newSingleThreadExecutor();
  private final ComputeOnceMap<Path, WheelFileHashes> hashed = new ComputeOnceMap<>();

  private final DiskCacheStore store;

  public WheelHasher(DiskCacheStore store) {
    this.store = store;
  }

  /// Begins with a wheel that will probably be installed. Only [#read] reports a failure.
  public void begin(WheelFile wheel) {
    Future<?> _ = background.submit(() -> read(wheel));
  }

  WheelFileHashes read(WheelFile wheel) {
    return hashed.get(wheel.file(), () -> findOrHash(wheel));
  }

  /// Returns the name of the wheel's `.dist-info` directory.
  Optional<String> findDistInfo(WheelFile wheel) {
    return read(wheel).sha256ByPath().keySet().stream()
        .filter(member -> WheelPath.isDistInfoFile(member, "METADATA"))
        .findFirst()
        .map(ArchiveMemberPaths::parent);
  }

  private WheelFileHashes findOrHash(WheelFile wheel) {
    Digest key = Digest.ofLines("wheel file hashes 1", wheel.fileName(), wheel.digest().hash());
    Optional<String> cached = store.findText(key);
    if (cached.isPresent()) {
      return WheelFileHashes.parse(wheel.file(), cached.get());
    }
    Path file = wheel.preferBlob(store);
    WheelFileHashes hashes =
        WheelFileHashes.read(
            wheel.release(), wheel.file(), new WheelFileTree(wheel.fileName(), file, store));
    // If git has replaced the wheel meanwhile, these hashes belong to another key.
    if (store.identify(file).isPresent()
        || WheelWithBuildRecord.hashWheel(file).equals(wheel.digest())) {
      store.putValue(key, hashes.serialize());
    }
    return hashes;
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
