package org.asaman.sync.build;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Supplier;
import org.asaman.build.conda.CondaToolchainProvider;
import org.asaman.build.execution.sandbox.RootfsDirectory;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.ExpectedBuildTime;
import org.asaman.build.toolchain.hermetic.CondaDependencyResolver;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;

/// Downloads sdists, compilers and build tools while a hermetic build waits for its Python. The
/// compilers and libraries of the longest build come first.
///
/// It only fills the cache. The builds choose and check all their inputs themselves, and report any
/// failure.
final class Prefetch implements AutoCloseable {
  private static final int THREADS = 4;

  private final ExecutorService fromIndex = Executors.newFixedThreadPool(THREADS);

  /// Downloads from the conda channel. One thread gets Python, and the other works through
  /// `toolchains`.
  private final ExecutorService fromChannel = Executors.newFixedThreadPool(2);

  /// The queued downloads of compilers and libraries, ordered so that the longest build comes
  /// first.
  private final BlockingQueue<ToolDownload> toolchains =
      new PriorityBlockingQueue<>(1, Comparator.comparing(ToolDownload::buildTime).reversed());

  private final SyncTarget target;
  private final List<PlannedWheel> wheels;
  private final DiskCacheStore store;
  private final PackageIndexClients indexes;
  private final ExpectedBuildTime buildTimes;
  private final SdistPrefetcher sources;
  private final CondaToolchainProvider channel;
  private final Supplier<PinnedToolchain> shared;

  /// Nothing new starts once Python is there, or after a failure.
  private volatile boolean stopped;

  private record ToolDownload(Duration buildTime, Runnable download) {}

  private Prefetch(SyncPlan plan, SyncTarget target, BuildPlanner planner) {
    BuildRequest request = plan.request().build().withTargets(List.of(target.key()));
    this.target = target;
    wheels =
        plan.wheels(target).stream()
            .filter(wheel ->
                wheel.action() == PlannedWheel.Action.BUILD
                    && wheel.line().target().pinnedVersion().isPresent())
            .toList();
    store = planner.resources().store();
    buildTimes = new ExpectedBuildTime(store);
    indexes = planner.hermeticIndexClients(request, List.of(target.input()), target.markers());
    sources = new SdistPrefetcher(store, indexes.sdistIndex());
    channel = planner.condaProvider(request);
    Supplier<PinnedToolchain> solver =
        plan.project().needsNewLock()
            ? planner.toolchainResolver(request, channel)
            : target.lock().hermeticToolchain()::orElseThrow;
    ComputeOnceMap<PythonBuildTarget, PinnedToolchain> solutions = new ComputeOnceMap<>();
    shared = () -> solutions.get(target.key(), solver::get);
  }

  /// Begins to resolve the shared packages of the first target that has a wheel to build. Returns
  /// empty if there is nothing to prefetch.
  static Optional<Prefetch> begin(SyncPlan plan, BuildPlanner planner) {
    Optional<Prefetch> result =
        plan.wheels(PlannedWheel.Action.BUILD).stream()
            .findFirst()
            .filter(_ -> plan.request().kind().hermetic() && !plan.request().upgrade().isUpgrade())
            .flatMap(first ->
                ExceptionTranslator.tryGet(() -> new Prefetch(plan, first.target(), planner)));
    result.ifPresent(Prefetch::resolve);
    return result;
  }

  private void resolve() {
    submit(
        fromChannel,
        () -> {
          PinnedToolchain _ = shared.get();
        });
  }

  private void submit(ExecutorService pool, Runnable download) {
    pool.execute(() -> runUnlessStopped(download));
  }

  private void runUnlessStopped(Runnable download) {
    try {
      if (!stopped) {
        download.run();
      }
    } catch (RuntimeException | OutOfMemoryError _) {
      stopped = true;
    }
  }

  @Override
  public void close() {
    List<Runnable> _ = fromIndex.shutdownNow();
    List<Runnable> _ = fromChannel.shutdownNow();
    fromIndex.close();
    fromChannel.close();
  }

  private boolean isOnIndex(ProjectName tool) {
    return !target.input().installer().nonIndexSources().containsKey(tool);
  }

  /// Begins the downloads.
  void start() {
    submit(
        fromChannel,
        () -> {
          RootfsDirectory _ = channel.materializeRootfs(shared.get());
          stopped = true;
        });
    // For packages that the build lock gives extra conda packages, such as compilers, estimate
    // the build times first. The longest build can then download its compilers first.
    List<PlannedWheel> withPins =
        wheels.stream()
            .filter(wheel ->
                wheel.entry().filter(entry -> !entry.pins().packages().isEmpty()).isPresent())
            .toList();
    CountDownLatch estimates = new CountDownLatch(withPins.size());
    for (PlannedWheel wheel : withPins) {
      fromIndex.execute(() -> {
        runUnlessStopped(() -> queueLockedTools(wheel));
        estimates.countDown();
      });
    }
    wheels.stream()
        .sorted(
            Comparator.comparing((PlannedWheel wheel) -> findKnownTime(wheel).orElse(Duration.ZERO))
                .reversed())
        .forEach(wheel -> submit(fromIndex, () -> fetchInputs(wheel)));
    submit(fromChannel, () -> fetchToolchains(estimates));
  }

  private Optional<Duration> findKnownTime(PlannedWheel wheel) {
    return wheel.line().project().flatMap(buildTimes::findByName);
  }

  private void queueLockedTools(PlannedWheel wheel) {
    PackagePins pins = wheel.entry().orElseThrow().pins();
    Duration buildTime =
        findKnownTime(wheel).orElseGet(() -> buildTimes.of(sources.fetch(wheel).with(pins)));
    toolchains.add(new ToolDownload(buildTime, () -> layOutRoot(pins)));
  }

  /// Downloads the compilers and libraries of one build at a time, so that the longest build gets
  /// all the bandwidth. It first waits for the build time estimates. That costs little, because
  /// they run while Python's conda packages are being resolved.
  private void fetchToolchains(CountDownLatch estimates) {
    PinnedToolchain _ = shared.get();
    try {
      estimates.await();
      while (!stopped) {
        runUnlessStopped(toolchains.take().download());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void fetchInputs(PlannedWheel wheel) {
    wheel.entry().ifPresentOrElse(entry -> fetchLocked(wheel, entry), () -> fetchNew(wheel));
  }

  private void fetchLocked(PlannedWheel wheel, LockedPackage entry) {
    SourcePackage _ = sources.fetch(wheel);
    PackageIndexClient index = indexes.toolIndex();
    for (Release tool : entry.buildRequirements()) {
      // Only the Python itself can choose among several wheels.
      List<DistributionFile> files =
          wheel.buildLock().requirement(tool).files().stream()
              .filter(DistributionFile::isWheel)
              .toList();
      if (files.size() == 1 && isOnIndex(tool.name())) {
        Digest _ =
            store.withFetchLock(
                tool.name(), () -> index.downloadPinned(tool.name(), files.getFirst(), store));
      }
    }
  }

  private void fetchNew(PlannedWheel wheel) {
    if (!sources.isReusedByBuild(wheel)) {
      return;
    }
    SourcePackage source = sources.fetch(wheel);
    toolchains.add(new ToolDownload(buildTimes.of(source), () -> layOutRoot(choosePins(source))));
    source.buildRequirements().stream()
        .map(Requirement::parse)
        .filter(tool ->
            tool.appliesTo(target.markers(), Set.of())
                && tool.url().isEmpty()
                && isOnIndex(tool.name()))
        .forEach(tool -> indexes.toolIndex().findProject(tool.name()));
  }

  private PackagePins choosePins(SourcePackage source) {
    return new CondaDependencyResolver(
            store,
            channel,
            shared.get(),
            indexes.sdistIndex(),
            target.markers(),
            CachePolicy.USE,
            _ -> {})
        .resolve(source.withDefaults(shared.get().spec().defaults()));
  }

  /// This runs no code of a package, so the pins of a lock need no check yet.
  private void layOutRoot(PackagePins pins) {
    if (!pins.packages().isEmpty()) {
      Digest _ = channel.rootfsDigest(shared.get().with(pins));
    }
  }
}
