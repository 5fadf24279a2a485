package org.asaman.server;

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
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexProjectPage;
import org.asaman.host.index.PackageIndexClient;

/// Lists and caches the files that the server offers for each project: the upstream index's files,
/// plus locally built wheels.
final class ServerPackageCatalog {
  /// How long a project page from the upstream index is cached.
  private static final Duration UPSTREAM_PAGE_TTL = Duration.ofMinutes(5);

  /// How long to wait before retrying a failed request to the upstream index.
  private static final Duration UPSTREAM_RETRY_DELAY = Duration.ofMinutes(1);

  /// How long verification results are cached before they are reloaded from the database.
  private static final Duration VERIFICATION_STATUS_TTL = Duration.ofSeconds(5);

  /// The cache is cleared when the cached project pages list more than this many files in total.
  private static final int MAX_CACHED_FILES = 500_000;

  /// The server stops queuing new releases automatically once this many files are waiting for
  /// verification.
  private static final int AUTO_ENQUEUE_LIMIT = 5_000;

  private final PackageIndexClient upstreamIndex;
  private final WheelVerificationDatabase database;
  private final BuildAndVerifyJobExecutor jobExecutor;
  private final UnverifiedWheelAndSdistFinder unverifiedFinder;
  private final UnverifiedWheelServingPolicy policy;
  private final InstantSource clock;
  private final AtomicInteger cachedFileCount = new AtomicInteger();
  private final Map<ProjectName, CacheEntry> cacheEntries = new ConcurrentHashMap<>();

  /// A project's downloadable files, with their verification status.
  ///
  /// @param failures why each unverified file has not passed, such as "not verified yet"
  /// @param responseCache the HTML and JSON responses already rendered for this project
  record ProjectListing(
      IndexProjectPage project,
      Map<String, StoredWheelVerification> wheelsBySha256,
      Map<DistributionFile, UnverifiedWheelAndSdistFinder.Failure> failures,
      Map<String, SimpleIndexResponseBody> responseCache) {}

  private record CachedListing(
      Optional<ProjectListing> listing, Instant fetchedAt, Instant statusLoadedAt) {
    /// Returns how much this entry counts toward the cache's size limit: roughly the number of
    /// files that the entry lists.
    int computeCacheWeight() {
      // Add one, because even a "project not found" entry uses memory.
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
      UnverifiedWheelAndSdistFinder unverifiedFinder,
      UnverifiedWheelServingPolicy policy) {
    this.upstreamIndex = dependencies.upstreamIndex();
    this.database = dependencies.database();
    this.jobExecutor = dependencies.jobExecutor();
    this.unverifiedFinder = unverifiedFinder;
    this.policy = policy;
    this.clock = dependencies.clock();
  }

  /// Returns a project's files and their verification status, or empty if the upstream index has no
  /// such project. The result may be stale while another thread refreshes the cache.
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
      if (entry.cachedListing.computeCacheWeight() == 0) {
        // The first fetch failed. The size limit does not count this entry, so it must not stay.
        cacheEntries.remove(name, entry);
      }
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
      // Serve the stale page, so that an upstream outage does not break installs.
      IndexProjectPage stalePage =
          previous.listing().map(ProjectListing::project).orElseThrow(() -> e);
      return new CachedListing(
          Optional.of(buildListing(stalePage)),
          now.minus(UPSTREAM_PAGE_TTL).plus(UPSTREAM_RETRY_DELAY),
          now);
    }
    int addedWeight =
        1 + project.map(page -> page.files().size()).orElse(0) - previous.computeCacheWeight();
    if (cachedFileCount.addAndGet(addedWeight) > MAX_CACHED_FILES) {
      cachedFileCount.set(0);
      cacheEntries.clear();
      upstreamIndex.clearCache();
    }
    project = project.map(this::sanitizePage);
    if (project.isPresent() && database.countPending() < AUTO_ENQUEUE_LIMIT) {
      try {
        List<String> _ = enqueueNewestRelease(project.get(), VersionSpecifierSet.ANY, 0);
      } catch (AsamanException _) {
        // The upstream listing is inconsistent. Installers get the reason separately.
      }
    }
    return new CachedListing(project.map(this::buildListing), now, now);
  }

  /// Returns a copy of an upstream project page that is safe to pass on to installers.
  private IndexProjectPage sanitizePage(IndexProjectPage upstreamPage) {
    // Drop files with `%` in their name, because clients decode such names differently. If the
    // policy avoids unverified wheels, also drop the PEP 658 metadata hashes, so that installers
    // read the metadata from the verified wheel itself.
    return upstreamPage.withFiles(
        upstreamPage.files().stream()
            .filter(file -> !file.filename().contains("%"))
            .map(file -> policy.avoidsUnverified() ? file.withoutMetadataHash() : file)
            .toList());
  }

  private ProjectListing buildListing(IndexProjectPage upstreamPage) {
    Map<String, StoredWheelVerification> wheelsBySha256 = new HashMap<>();
    database
        .findByProject(upstreamPage.name().value())
        .forEach(wheel -> wheelsBySha256.put(wheel.sha256(), wheel));
    Map<String, StoredWheelVerification> wheelsByFilename = new HashMap<>();
    wheelsBySha256.values().forEach(wheel -> wheelsByFilename.put(wheel.filename(), wheel));
    List<DistributionFile> filesWithHashes = new ArrayList<>();
    for (DistributionFile file : upstreamPage.files()) {
      StoredWheelVerification wheel = wheelsByFilename.get(file.filename());
      filesWithHashes.add(wheel == null ? file : wheel.addHashIfMissing(file));
    }
    IndexProjectPage project = withLocallyBuiltWheels(upstreamPage.withFiles(filesWithHashes));
    return new ProjectListing(
        project,
        wheelsBySha256,
        unverifiedFinder.findFailures(project, wheelsBySha256),
        new ConcurrentHashMap<>());
  }

  /// Returns a copy of an upstream project page that also lists the wheels that this server built
  /// from sdists. Such a wheel is listed only while the upstream index has no file of that name.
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
    return upstreamPage.withFiles(allFiles);
  }

  /// Finds the project's newest release within the version range, and adds its files to the
  /// verification queue.
  ///
  /// @param priority higher values are verified first
  /// @return the SHA-256 hashes of the queued files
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

  /// Adds a dependency's installable files to the verification queue.
  ///
  /// @param priority higher values are verified first
  /// @return the SHA-256 hashes of the queued files
  List<String> enqueue(DependencyToVerify dependency, int priority) {
    ProjectName name = dependency.release().name();
    List<DistributionFile> installableFiles = jobExecutor.selectInstallableFiles(dependency);
    installableFiles.forEach(
        file -> enqueue(new Release(name, file.version(name).orElseThrow()), file, priority));
    return installableFiles.stream().flatMap(file -> file.sha256().stream()).toList();
  }

  private void enqueue(Release release, DistributionFile file, int priority) {
    String project = release.name().value();
    String version = release.version().toString();
    file.sha256()
        .ifPresent(sha256 -> database.enqueue(sha256, project, version, file.filename(), priority));
  }

  /// Moves a file forward in the verification queue because a client is downloading it.
  void prioritizeDownloadedFile(ProjectListing listing, DistributionFile file, int priority) {
    ProjectName name = listing.project().name();
    // A locally built wheel was never published, so use the database entry of its sdist.
    boolean isLocallyBuilt =
        file.url().equals(WheelVerificationDatabase.LocallyBuiltWheel.PLACEHOLDER_URL);
    Optional<StoredWheelVerification> existingEntry =
        isLocallyBuilt
            ? listing.wheelsBySha256().values().stream()
                .filter(wheel ->
                    wheel.isSdist()
                        && file.version(name).equals(Optional.of(Version.parse(wheel.version()))))
                .findFirst()
            : file.sha256().map(listing.wheelsBySha256()::get);
    existingEntry
        .filter(wheel -> !wheel.isRequested())
        .ifPresent(wheel ->
            database.enqueue(
                wheel.sha256(), wheel.project(), wheel.version(), wheel.filename(), priority));
    if (existingEntry.isEmpty()
        && !isLocallyBuilt
        && file.isWheel()
        && database.countPending() < 2 * AUTO_ENQUEUE_LIMIT) {
      // Wheels that clients download are queued up to twice the limit for automatic additions.
      file.version(name).ifPresent(version -> enqueue(new Release(name, version), file, priority));
    }
  }
}
