package org.asaman.build.conda;

import java.nio.file.Path;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.event.ToolKind;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/// Downloads and unpacks uncached conda packages concurrently, each at most once.
final class CondaPackageDownloader {
  private static final int MAX_CONCURRENCY =
      Math.max(8, Runtime.getRuntime().availableProcessors());

  private static final long LARGE_DOWNLOAD_BYTES = 50_000_000;

  private final DiskCacheStore store;
  private final RattlerCondaClient client;
  private final CondaFileLocator fileLocator;
  private final Optional<String> offlineSource;
  private final ProgressListener listener;
  private final PendingToolReporter pendingTools;
  private final ComputeOnceMap<CondaPackage, CondaPackage> downloads = new ComputeOnceMap<>();
  private final ComputeOnceMap<UnpackKey, Digest> unpackedTrees = new ComputeOnceMap<>();

  /// The packages already counted in a progress message. Several builds may wait for the same
  /// package, and it should be reported only once.
  private final Set<CondaPackage> reportedPackages = ConcurrentHashMap.newKeySet();

  /// The packages that this run has downloaded into the cache and verified by hash.
  private final Set<CondaPackage> freshPackages = ConcurrentHashMap.newKeySet();

  private record UnpackKey(CondaPackage pkg, boolean forRootfs) {}

  CondaPackageDownloader(
      DiskCacheStore store,
      RattlerCondaClient client,
      CondaFileLocator fileLocator,
      Optional<String> offlineSource,
      ProgressListener listener) {
    this.store = store;
    this.client = client;
    this.fileLocator = fileLocator;
    this.offlineSource = offlineSource;
    this.listener = listener;
    this.pendingTools = new PendingToolReporter(listener);
  }

  void download(PinnedToolchain toolchain) {
    reportDownload(toolchain.spec(), toolchain.packages());
    forEachConcurrently(toolchain.packages(), this::download);
  }

  /// Downloads and unpacks the packages, unless they are cached. Returns the digest of each
  /// package's unpacked folder, in input order.
  SequencedMap<CondaPackage, Digest> unpack(ToolchainSpec spec, List<CondaPackage> packages) {
    CondaPackageCache packageCache =
        new CondaPackageCache(store, client, fileLocator, spec.isHermetic());
    List<CondaPackage> newPackages =
        packages.stream()
            .filter(pkg ->
                !(isFromChannel(pkg) && packageCache.contains(pkg)) && reportedPackages.add(pkg))
            .toList();
    reportDownload(spec, newPackages);
    AtomicInteger pendingDownloads = new AtomicInteger(newPackages.size());
    UnpackedSizeLimiter sizeLimiter = new UnpackedSizeLimiter();
    Function<CondaPackage, Digest> unpackOnce =
        pkg ->
            unpackedTrees.get(
                new UnpackKey(pkg, spec.isHermetic()),
                () ->
                    Optional.of(pkg)
                        .filter(this::isFromChannel)
                        .flatMap(packageCache::findTree)
                        .orElseGet(() -> packageCache.unpack(pkg, findArchive(pkg), sizeLimiter)));
    pendingTools.start(newPackages);
    try {
      forEachConcurrently(
          packages,
          pkg -> {
            if (newPackages.contains(pkg)) {
              download(pkg);
              if (pendingDownloads.decrementAndGet() == 0) {
                listener.verbose("unpacking " + describe(spec, newPackages));
              }
            }
            Digest tree = unpackOnce.apply(pkg);
            pendingTools.finish(List.of(pkg));
            return tree;
          });
    } finally {
      pendingTools.finish(newPackages);
    }
    SequencedMap<CondaPackage, Digest> trees = new LinkedHashMap<>();
    packages.forEach(pkg -> trees.put(pkg, unpackOnce.apply(pkg)));
    if (offlineSource.isPresent() && spec.isHermetic()) {
      trees.forEach(this::requireOwnName);
    }
    return trees;
  }

  /// Returns the package's file in the cache. Hashing a compiler takes about as long as unpacking
  /// it, so a file is not hashed again right after its download.
  private Path findArchive(CondaPackage pkg) {
    return freshPackages.remove(download(pkg))
        ? store.unverifiedPath(pkg.content())
        : store.verifiedPath(pkg.content());
  }

  /// Throws if a package's metadata names another package or version than its pin. Online, the
  /// channel ties the two together. Only the packages of a root keep their metadata.
  private void requireOwnName(CondaPackage pkg, Digest tree) {
    String ownName;
    try {
      JsonNode index = fileLocator.readIndex(tree);
      ownName =
          Stream.of("name", "version", "build")
              .map(field -> index.path(field).asString(""))
              .collect(Collectors.joining("-"));
    } catch (JacksonException _) {
      ownName = "";
    }
    if (!ownName.equals(pkg.name() + "-" + pkg.versionAndBuild())) {
      throw AsamanException.badFile(
          pkg.fileName(),
          Message.of("the locked file is not this package of conda-forge")
              .withCause("its info/index.json does not have this name and version")
              .withHints(Hint.of("find out who changed the build lock")));
    }
  }

  /// Runs `task` on the packages, largest first. After a failure no new task starts, but running
  /// tasks finish so that their results are cached.
  private static void forEachConcurrently(
      List<CondaPackage> packages, Function<CondaPackage, ?> task) {
    AtomicBoolean failed = new AtomicBoolean();
    List<CondaPackage> largestFirst =
        packages.stream().sorted(Comparator.comparingLong(pkg -> -pkg.content().size())).toList();
    try {
      var _ =
          ParallelTasks.map(
              MAX_CONCURRENCY,
              largestFirst,
              pkg -> {
                try {
                  return failed.get() ? pkg : task.apply(pkg);
                } catch (RuntimeException e) {
                  failed.set(true);
                  throw e;
                }
              });
    } catch (InterruptedException _) {
      throw ParallelTasks.cancelled("interrupted while fetching a toolchain");
    }
  }

  private void reportDownload(ToolchainSpec spec, List<CondaPackage> packages) {
    List<CondaPackage> missingPackages = packages.stream().filter(this::needsDownload).toList();
    if (!missingPackages.isEmpty() && offlineSource.isEmpty()) {
      long bytes = missingPackages.stream().mapToLong(pkg -> pkg.content().size()).sum();
      String size = ProblemFormatter.formatMegabytes(bytes);
      ProgressEvent note =
          new ProgressEvent.Note(
              "downloading " + describe(spec, missingPackages) + " (" + size + ")");
      listener.onEvent(
          bytes < LARGE_DOWNLOAD_BYTES ? new ProgressEvent.VerboseMessage(note) : note);
    }
  }

  private static String describe(ToolchainSpec spec, List<CondaPackage> packages) {
    return spec.isHermetic()
        ? ToolKind.describe(Set.copyOf(PendingToolReporter.classify(packages).values()))
            + " from conda-forge"
        : "the toolchain " + spec;
  }

  private CondaPackage download(CondaPackage pkg) {
    return downloads.get(
        pkg,
        () -> {
          if (needsDownload(pkg)) {
            requireNetwork("the build dependency " + pkg.fileName());
            boolean wasCached = store.has(pkg.content());
            client.channel().download(pkg.path(), pkg.content());
            if (!wasCached) {
              freshPackages.add(pkg);
            }
            store.putValue(downloadKey(pkg), pkg.content());
          }
          return pkg;
        });
  }

  private boolean needsDownload(CondaPackage pkg) {
    return !store.has(pkg.content()) || !isFromChannel(pkg);
  }

  /// Returns true if the cache has a marker showing that this package was downloaded from the conda
  /// channel.
  ///
  /// Without this check, a malicious lock file could list the hash of any cached file, and asaman
  /// would install that file as a package.
  ///
  /// Always returns true in an offline run, which cannot download from the channel.
  private boolean isFromChannel(CondaPackage pkg) {
    return offlineSource.isPresent() || store.findValue(downloadKey(pkg)).isPresent();
  }

  private Digest downloadKey(CondaPackage pkg) {
    return Digest.ofLines("conda download 1", client.redactedLocation(), pkg.toString());
  }

  void requireNetwork(String description) {
    if (offlineSource.isPresent()) {
      throw AsamanException.notFound(
          description,
          offlineSource.get(),
          Hint.of("recreate the offline bundle with `asaman bundle` on a machine that is online"));
    }
  }
}
