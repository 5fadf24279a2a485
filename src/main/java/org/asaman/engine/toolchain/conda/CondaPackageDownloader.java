package org.asaman.engine.toolchain.conda;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;

/// Downloads and unpacks the packages that the cache lacks: each once, and many side by side.
final class CondaPackageDownloader {
  private static final int AT_ONCE = Math.max(8, Runtime.getRuntime().availableProcessors());

  private static final long LARGE = 50_000_000;

  private final CacheStore store;
  private final RattlerClient client;
  private final CondaFileLocator packageFiles;
  private final Optional<String> offline;
  private final ProgressListener listener;
  private final OnceMap<CondaPackage, CondaPackage> downloads = new OnceMap<>();
  private final OnceMap<Unpacking, Digest> unpacked = new OnceMap<>();

  /// The packages that a note has counted, as several builds may wait for the same ones.
  private final Set<CondaPackage> announced = ConcurrentHashMap.newKeySet();

  private record Unpacking(CondaPackage one, boolean forRoot) {}

  CondaPackageDownloader(
      CacheStore store,
      RattlerClient client,
      CondaFileLocator packageFiles,
      Optional<String> offline,
      ProgressListener listener) {
    this.store = store;
    this.client = client;
    this.packageFiles = packageFiles;
    this.offline = offline;
    this.listener = listener;
  }

  void download(PinnedToolchain toolchain) {
    announce(toolchain.spec(), toolchain.packages());
    sideBySide(toolchain.packages(), this::download);
  }

  /// The files of each package, in the order of the packages.
  SequencedMap<CondaPackage, Digest> unpack(ToolchainSpec spec, List<CondaPackage> packages) {
    CondaPackageCache trees = new CondaPackageCache(store, client, packageFiles, spec.isHermetic());
    List<CondaPackage> fresh =
        packages.stream()
            .filter(one -> !(isFromChannel(one) && trees.isKnown(one)) && announced.add(one))
            .toList();
    announce(spec, fresh);
    AtomicInteger awaited = new AtomicInteger(fresh.size());
    UnpackedSizeLimiter size = new UnpackedSizeLimiter();
    Function<CondaPackage, Digest> files =
        one ->
            unpacked.get(
                new Unpacking(one, spec.isHermetic()),
                () ->
                    Optional.of(one)
                        .filter(this::isFromChannel)
                        .flatMap(trees::cached)
                        .orElseGet(() -> trees.unpack(download(one), size)));
    sideBySide(
        packages,
        one -> {
          if (fresh.contains(one)) {
            download(one);
            if (awaited.decrementAndGet() == 0) {
              listener.on(new ProgressEvent.Remark("unpacking " + shown(spec, fresh)));
            }
          }
          return files.apply(one);
        });
    SequencedMap<CondaPackage, Digest> all = new LinkedHashMap<>();
    packages.forEach(one -> all.put(one, files.apply(one)));
    return all;
  }

  /// The largest start first. After a failure, those under way finish and stay, and no other
  /// starts.
  private static void sideBySide(List<CondaPackage> packages, Function<CondaPackage, ?> work) {
    AtomicBoolean failed = new AtomicBoolean();
    try {
      var _ =
          ParallelTasks.build(
              AT_ONCE,
              packages.stream()
                  .sorted(Comparator.comparingLong(one -> -one.content().size()))
                  .toList(),
              one -> {
                try {
                  return failed.get() ? one : work.apply(one);
                } catch (RuntimeException e) {
                  failed.set(true);
                  throw e;
                }
              });
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while fetching a toolchain");
    }
  }

  private void announce(ToolchainSpec spec, List<CondaPackage> packages) {
    List<CondaPackage> missing = packages.stream().filter(this::isMissing).toList();
    if (!missing.isEmpty() && offline.isEmpty()) {
      long bytes = missing.stream().mapToLong(one -> one.content().size()).sum();
      ProgressEvent note =
          new ProgressEvent.Note(
              "downloading " + shown(spec, missing) + " (" + ProblemFormatter.megabytes(bytes) + ")");
      listener.on(bytes < LARGE ? new ProgressEvent.Remark(note) : note);
    }
  }

  private static String shown(ToolchainSpec spec, List<CondaPackage> packages) {
    return spec.isHermetic()
        ? ProblemFormatter.count(packages.size(), "package") + " of conda-forge"
        : "the toolchain " + spec;
  }

  private CondaPackage download(CondaPackage one) {
    return downloads.get(
        one,
        () -> {
          if (isMissing(one)) {
            requireNetwork(one.fileName());
            client.channel().download(one.path(), one.content());
            store.cache(downloadKey(one), one.content());
          }
          return one;
        });
  }

  private boolean isMissing(CondaPackage one) {
    return !store.has(one.content()) || !isFromChannel(one);
  }

  /// Pins may come from a stranger, and name the hash of any file in the cache. So a package counts
  /// only if the channel gave it under its name.
  private boolean isFromChannel(CondaPackage one) {
    return offline.isPresent() || store.cached(downloadKey(one)).isPresent();
  }

  private Digest downloadKey(CondaPackage one) {
    return Digest.ofLines("conda download 1", client.source(), one.toString());
  }

  void requireNetwork(String what) {
    if (offline.isPresent()) {
      throw AsamanException.notFound(what, offline.get(), "run asaman bundle again");
    }
  }
}
