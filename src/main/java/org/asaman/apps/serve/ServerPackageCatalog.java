package org.asaman.apps.serve;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexProjectPage;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.proof.model.DependencyToVerify;

/// What this index offers: the files of the one behind it, and wheels that were built here.
final class ServerPackageCatalog {
  /// So long the index behind this one is not asked again.
  private static final Duration UPSTREAM_PAGE_TTL = Duration.ofMinutes(5);

  /// So long it is left alone when it does not answer.
  private static final Duration UPSTREAM_RETRY_DELAY = Duration.ofMinutes(1);

  /// So long results may be out of date.
  private static final Duration VERIFICATION_STATUS_TTL = Duration.ofSeconds(5);

  /// Of more files nothing is remembered.
  private static final int MAX_CACHED_FILES = 500_000;

  /// Who only looks, makes the queue no longer than this; who installs may add as much again.
  private static final int QUEUE_SOFT_LIMIT = 5_000;

  private final PackageIndexClient upstreamIndex;
  private final WheelVerificationDatabase database;
  private final ServerJobExecutor jobExecutor;
  private final UnverifiedDistributionFinder unverifiedFinder;
  private final UnverifiedWheelServingPolicy policy;
  private final InstantSource clock;
  private final AtomicInteger cachedFileCount = new AtomicInteger();
  private final Map<ProjectName, CacheEntry> cacheEntries = new ConcurrentHashMap<>();

  /// A project as installers get it.
  ///
  /// @param wheelsBySha256 what is known of its wheels, by their hash
  /// @param unverifiedReasons why files are not proven
  /// @param responseCache that were made of it, by their form
  record ProjectListing(
      IndexProjectPage project,
      Map<String, WheelVerificationRow> wheelsBySha256,
      Map<DistributionFile, String> unverifiedReasons,
      Map<String, SimpleIndexResponseBody> responseCache) {}

  private record CachedListing(
      Optional<ProjectListing> listing, Instant fetchedAt, Instant statusLoadedAt) {
    /// What it counts for: a name that the index does not know takes some memory too.
    int cacheWeight() {
      return fetchedAt.equals(Instant.MIN)
          ? 0
          : 1 + listing.map(projectListing -> projectListing.project().files().size()).orElse(0);
    }

    boolean isFresh(Instant now) {
      return now.isBefore(statusLoadedAt.plus(VERIFICATION_STATUS_TTL));
    }
  }

  private static final class CacheEntry {
    final ReentrantLock lock = new ReentrantLock();
    volatile CachedListing cachedListing =
        new CachedListing(Optional.empty(), Instant.MIN, Instant.EPOCH);
  }

  ServerPackageCatalog(
      PackageIndexServer.Dependencies dependencies,
      UnverifiedDistributionFinder unverifiedFinder,
      UnverifiedWheelServingPolicy policy) {
    this.upstreamIndex = dependencies.upstreamIndex();
    this.database = dependencies.database();
    this.jobExecutor = dependencies.jobExecutor();
    this.unverifiedFinder = unverifiedFinder;
    this.policy = policy;
    this.clock = dependencies.clock();
  }

  /// A project, if there is one. While one request brings it up to date, others get what was known.
  Optional<ProjectListing> findProject(ProjectName name) {
    CacheEntry entry = cacheEntries.computeIfAbsent(name, _ -> new CacheEntry());
    CachedListing cachedListing = entry.cachedListing;
    if (cachedListing.isFresh(clock.instant())) {
      return cachedListing.listing();
    }
    if (cachedListing.listing().isEmpty()) {
      entry.lock.lock();
    } else if (!entry.lock.tryLock()) {
      return cachedListing.listing();
    }
    try {
      if (!entry.cachedListing.isFresh(clock.instant())) {
        entry.cachedListing = refreshListing(name, entry.cachedListing);
      }
      return entry.cachedListing.listing();
    } finally {
      entry.lock.unlock();
    }
  }

  private CachedListing refreshListing(ProjectName name, CachedListing previous) {
    Instant now = clock.instant();
    if (previous.fetchedAt().isAfter(now.minus(UPSTREAM_PAGE_TTL))) {
      return new CachedListing(
          previous.listing().map(listing -> buildListing(listing.project())),
          previous.fetchedAt(),
          now);
    }
    Optional<IndexProjectPage> project;
    try {
      project = upstreamIndex.refreshProject(name);
    } catch (AsamanException e) {
      // An index that is down for a while takes nothing from those who use this one.
      IndexProjectPage stalePage =
          previous.listing().map(ProjectListing::project).orElseThrow(() -> e);
      return new CachedListing(
          Optional.of(buildListing(stalePage)),
          now.minus(UPSTREAM_PAGE_TTL).plus(UPSTREAM_RETRY_DELAY),
          now);
    }
    int addedWeight =
        1 + project.map(page -> page.files().size()).orElse(0) - previous.cacheWeight();
    if (cachedFileCount.addAndGet(addedWeight) > MAX_CACHED_FILES) {
      cachedFileCount.set(0);
      cacheEntries.clear();
      upstreamIndex.clearCache();
    }
    project = project.map(this::sanitizePage);
    project
        .filter(_ -> database.countPending() < QUEUE_SOFT_LIMIT)
        .ifPresent(this::enqueueNewestRelease);
    return new CachedListing(project.map(this::buildListing), now, now);
  }

  /// Leaves out names that not everybody reads in the same way and, where only proven wheels count,
  /// what the index says of them beside their content.
  private IndexProjectPage sanitizePage(IndexProjectPage upstreamPage) {
    return new IndexProjectPage(
        upstreamPage.name(),
        upstreamPage.location(),
        upstreamPage.files().stream()
            .filter(file -> !file.filename().contains("%"))
            .map(file ->
                policy == UnverifiedWheelServingPolicy.WARN ? file : file.withoutMetadataHash())
            .toList(),
        upstreamPage.status());
  }

  private ProjectListing buildListing(IndexProjectPage upstreamPage) {
    Map<String, WheelVerificationRow> wheelsBySha256 = new HashMap<>();
    database
        .findByProject(upstreamPage.name().value())
        .forEach(wheel -> wheelsBySha256.put(wheel.sha256(), wheel));
    Map<String, WheelVerificationRow> wheelsByFilename = new HashMap<>();
    wheelsBySha256.values().forEach(wheel -> wheelsByFilename.put(wheel.filename(), wheel));
    List<DistributionFile> filesWithHashes =
        upstreamPage.files().stream()
            .map(file ->
                Optional.ofNullable(wheelsByFilename.get(file.filename()))
                    .map(wheel -> wheel.addHashIfMissing(file))
                    .orElse(file))
            .toList();
    IndexProjectPage project =
        withLocallyBuiltWheels(
            new IndexProjectPage(
                upstreamPage.name(),
                upstreamPage.location(),
                filesWithHashes,
                upstreamPage.status()));
    return new ProjectListing(
        project,
        wheelsBySha256,
        unverifiedFinder.findUnverifiedReasons(project, wheelsBySha256),
        new ConcurrentHashMap<>());
  }

  /// A wheel that was built here is offered only while the index has no file of its name.
  private IndexProjectPage withLocallyBuiltWheels(IndexProjectPage upstreamPage) {
    List<DistributionFile> allFiles = new ArrayList<>(upstreamPage.files());
    for (WheelVerificationDatabase.LocallyBuiltWheel wheel :
        database.findBuiltWheels(upstreamPage.name().value())) {
      upstreamPage.files().stream()
          .filter(file -> file.sha256().equals(Optional.of(wheel.sdistSha256())))
          .findFirst()
          .filter(
              _ -> allFiles.stream().noneMatch(file -> file.filename().equals(wheel.filename())))
          .ifPresent(sdist -> allFiles.add(wheel.toDistributionFile(sdist)));
    }
    return new IndexProjectPage(
        upstreamPage.name(), upstreamPage.location(), allFiles, upstreamPage.status());
  }

  private void enqueueNewestRelease(IndexProjectPage project) {
    try {
      List<String> _ = enqueueNewestRelease(project, VersionSpecifierSet.ANY, 0);
    } catch (AsamanException _) {
      // The index contradicts itself; installers get the reason.
    }
  }

  /// Has the newest release verified that a requirement allows, and gives its hashes.
  List<String> enqueueNewestRelease(
      ProjectName name, VersionSpecifierSet specifiers, int priority) {
    return findProject(name)
        .map(listing -> enqueueNewestRelease(listing.project(), specifiers, priority))
        .orElse(List.of());
  }

  private List<String> enqueueNewestRelease(
      IndexProjectPage project, VersionSpecifierSet specifiers, int priority) {
    List<Version> versions =
        project.files().stream()
            .filter(
                file -> file.yanked().isEmpty() && file.supportsPython(jobExecutor.pythonVersion()))
            .flatMap(file -> file.version(project.name()).stream())
            .toList();
    return specifiers
        .selectNewest(versions, PrereleaseMode.IF_NEEDED)
        .map(version -> new Release(project.name(), version))
        .map(release -> enqueue(DependencyToVerify.of(release), priority))
        .orElse(List.of());
  }

  /// Queues the files that installers here could take of a release, and gives their hashes.
  List<String> enqueue(DependencyToVerify dependency, int priority) {
    ProjectName name = dependency.release().name();
    List<DistributionFile> installableFiles = jobExecutor.selectInstallableFiles(dependency);
    installableFiles.forEach(
        file -> enqueue(new Release(name, file.version(name).orElseThrow()), file, priority));
    return installableFiles.stream().flatMap(file -> file.sha256().stream()).toList();
  }

  private void enqueue(Release release, DistributionFile file, int priority) {
    file.sha256()
        .ifPresent(sha256 ->
            database.enqueue(
                sha256,
                release.name().value(),
                release.version().toString(),
                file.filename(),
                priority));
  }

  /// Somebody installs a file: it comes before those that were only listed.
  void prioritizeDownloadedFile(ProjectListing listing, DistributionFile file, int priority) {
    ProjectName name = listing.project().name();
    // Nobody has published a wheel that was built here: its source distribution stands for it.
    boolean isLocallyBuilt =
        file.url().equals(WheelVerificationDatabase.LocallyBuiltWheel.PLACEHOLDER_URL);
    Optional<WheelVerificationRow> existingRow =
        isLocallyBuilt
            ? listing.wheelsBySha256().values().stream()
                .filter(wheel ->
                    wheel.isSdist()
                        && file.version(name).equals(Optional.of(Version.parse(wheel.version()))))
                .findFirst()
            : file.sha256()
                .flatMap(sha256 -> Optional.ofNullable(listing.wheelsBySha256().get(sha256)));
    existingRow
        .filter(wheel -> !wheel.isRequested())
        .ifPresent(wheel ->
            database.enqueue(
                wheel.sha256(), wheel.project(), wheel.version(), wheel.filename(), priority));
    if (existingRow.isEmpty()
        && !isLocallyBuilt
        && file.isWheel()
        && database.countPending() < 2 * QUEUE_SOFT_LIMIT) {
      file.version(name).ifPresent(version -> enqueue(new Release(name, version), file, priority));
    }
  }
}
