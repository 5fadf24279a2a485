package org.asaman.engine.index;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.concurrent.KeyedLocks;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.ResponseBodyStream;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Lists and downloads package files from indexes (the Simple Repository API) and `--find-links`
/// locations.
///
/// The client is lazy, and does not even read pip's configuration until a request needs it. It is
/// thread-safe, and caches each project page in memory.
public final class IndexClient {
  private static final URI PLACEHOLDER_URL = URI.create("file:///nowhere/");
  private static final int MAX_PROVENANCE_BYTES = 8 << 20;

  private final Lazy<IndexConfiguration> configuration;
  private final Lazy<IndexTransport> transport;
  private final FindLinksReader findLinks;
  private final boolean noIndex;
  private volatile ProgressListener downloadListener = _ -> {};
  private final ConcurrentMap<IndexUrl, FindLinksReader> flatIndexReaders =
      new ConcurrentHashMap<>();
  private final Optional<String> offlineLocation;
  private final KeyedLocks<ProjectName> fetchLocks = new KeyedLocks<>();
  private final Map<ProjectName, ReleaseFilter> releaseFilters = new ConcurrentHashMap<>();
  private final Map<ProjectName, Map<String, String>> conditionalHeaders =
      new ConcurrentHashMap<>();
  private final ConcurrentMap<ProjectName, Lazy<Optional<IndexProjectListing>>> listingCache;
  private final ConcurrentMap<ProjectName, Lazy<List<DistributionFile>>> laterIndexFiles =
      new ConcurrentHashMap<>();

  /// Creates a client for the user's index options.
  ///
  /// @param configuration called on first use. Its result must already include `options`
  public IndexClient(
      IndexOptions options,
      Supplier<IndexConfiguration> configuration,
      Map<String, String> environment) {
    this(options, configuration, environment, Backoff.DEFAULT, Optional.empty());
  }

  /// Returns a client that serves only files that are already cached, and reports all others as not
  /// found.
  ///
  /// @param location the origin of the cached files for error messages, such as `in bundle.tar`
  public static IndexClient offline(String location) {
    return new IndexClient(
        IndexOptions.NO_INDEX,
        IndexConfiguration::of,
        Map.of(),
        Backoff.DEFAULT,
        Optional.of(location));
  }

  /// Returns a client that downloads URLs with pip's network settings, but searches no index.
  public static IndexClient withoutIndex(Path python, Map<String, String> environment) {
    return new IndexClient(
        IndexOptions.NO_INDEX,
        () ->
            PipConfiguration.of(python.toString(), environment)
                .toIndexConfiguration(List.of())
                .withOptions(IndexOptions.NO_INDEX),
        environment);
  }

  IndexClient(
      IndexOptions options,
      Supplier<IndexConfiguration> configuration,
      Map<String, String> environment,
      Backoff backoff,
      Optional<String> offlineLocation) {
    this.offlineLocation = offlineLocation;
    this.configuration = new Lazy<>(configuration);
    this.transport =
        new Lazy<>(
            () -> new IndexTransport(this.configuration.get(), environment, backoff, Map.of()));
    this.findLinks = new FindLinksReader(options.findLinks(), transport);
    this.noIndex = options.noIndex();
    this.listingCache = new ConcurrentHashMap<>();
  }

  private IndexClient(IndexClient original) {
    this.offlineLocation = original.offlineLocation;
    this.configuration = original.configuration;
    this.transport = original.transport;
    this.findLinks = new FindLinksReader(List.of(), transport);
    this.noIndex = original.noIndex;
    this.downloadListener = original.downloadListener;
    this.listingCache = original.listingCache;
  }

  /// Sets the listener for the progress of large downloads, and returns this client.
  public IndexClient reportingTo(ProgressListener listener) {
    downloadListener = listener;
    return this;
  }

  /// Returns a client that ignores `--find-links`, and shares cached pages and connections with
  /// this one.
  public IndexClient withoutFindLinks() {
    return new IndexClient(this);
  }

  /// Returns a project's unfiltered listing, but only if exactly one index is configured and no
  /// other location offers the project.
  public Optional<IndexProjectListing> findProjectOnSoleIndex(ProjectName name) {
    IndexConfiguration config = configuration.get();
    boolean isSoleSource =
        !config.noIndex()
            && config.indexes().size() == 1
            && !config.needsRouting()
            && !releaseFilters.containsKey(name)
            && findLinks.includesAll(config.findLinks())
            && listFindLinksFiles(name).isEmpty();
    return isSoleSource ? findProjectOnIndex(name) : Optional.empty();
  }

  /// Returns a project's files from `--find-links`, followed by those from the first index that has
  /// the project. Later indexes are not queried, because the same name there may be an unrelated
  /// project.
  public Optional<IndexProjectListing> findProject(ProjectName name) {
    List<DistributionFile> files = new ArrayList<>(listFindLinksFiles(name));
    Optional<IndexProjectListing> listing = findProjectOnIndex(name);
    listing.ifPresent(indexListing -> files.addAll(indexListing.files()));
    return files.isEmpty() && listing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new IndexProjectListing(
                name,
                listing.map(IndexProjectListing::location).orElseGet(this::describeLocations),
                files,
                listing.flatMap(IndexProjectListing::status)));
  }

  /// Returns the files that [#findProject] finds, or an empty list for an unknown project.
  public List<DistributionFile> listFiles(ProjectName name) {
    return findProject(name).map(IndexProjectListing::files).orElse(List.of());
  }

  /// Like [#findProject], but fetches the page again, as a long-running server must. If the request
  /// fails, this throws and leaves the cached listing in place.
  public Optional<IndexProjectListing> refreshProject(ProjectName name) {
    flatIndexReaders.clear();
    Lazy<Optional<IndexProjectListing>> freshListing = new Lazy<>(() -> fetchListing(name));
    if (!noIndex) {
      try {
        Optional<IndexProjectListing> _ = freshListing.get();
      } catch (SetupException e) {
        // Throw a non-fatal error, so that expired credentials do not stop a server.
        throw e.error();
      }
      listingCache.put(name, freshListing);
      laterIndexFiles.remove(name);
    }
    return findProject(name);
  }

  /// Throws if the index has quarantined the project as unsafe (PEP 792).
  public void requireNotQuarantined(ProjectName name) {
    findProjectOnIndex(name)
        .flatMap(IndexProjectListing::status)
        .filter(status -> status.marker().equals("quarantined"))
        .ifPresent(status -> {
          throw new AsamanException(new Problem.Quarantined(name.value(), status.reason()));
        });
  }

  /// Removes the project's [#filterToReleases] filter, and returns its files from all indexes.
  public List<DistributionFile> listFilesUnfiltered(ProjectName name) {
    if (releaseFilters.remove(name) != null) {
      listingCache.remove(name);
      laterIndexFiles.remove(name);
    }
    return listFilesFromAllIndexes(name);
  }

  /// Returns headers such as `If-None-Match`, with which a later run can check whether a project's
  /// page has changed. Returns an empty map unless a single index supplies all of the project's
  /// files.
  public Map<String, String> conditionalHeaders(ProjectName name) {
    return findSoleIndex(name)
        .map(_ -> conditionalHeaders.getOrDefault(name, Map.of()))
        .orElse(Map.of());
  }

  /// Sends a conditional request with the [#conditionalHeaders] of an earlier run, and returns true
  /// if the page is unchanged. A changed page is cached for this run.
  public boolean isPageUnchanged(ProjectName name, Map<String, String> previousHeaders) {
    Optional<IndexUrl> soleIndex =
        findSoleIndex(name)
            .filter(_ -> !previousHeaders.isEmpty() && !listingCache.containsKey(name));
    if (soleIndex.isEmpty()) {
      return false;
    }
    Optional<SimpleApiReader.Listing> page = fetchPage(soleIndex.get(), name, previousHeaders);
    if (page.filter(SimpleApiReader.Listing::notModified).isPresent()) {
      return true;
    }
    listingCache.putIfAbsent(
        name, new Lazy<>(() -> page.map(listing -> recordListing(soleIndex.get(), name, listing))));
    return false;
  }

  /// Returns true if all files of a project come from indexes on other machines.
  public boolean isRemote(ProjectName name) {
    return !noIndex
        && listFindLinksFiles(name).isEmpty()
        && indexesFor(name).stream()
            .map(IndexUrl::url)
            .allMatch(url -> Urls.isValidHttpUrl(url) && !Urls.isLocalhost(url));
  }

  private Optional<IndexUrl> findSoleIndex(ProjectName name) {
    List<IndexUrl> indexes = noIndex ? List.of() : indexesFor(name);
    return indexes.stream()
        .filter(index -> indexes.size() == 1 && !index.flat() && listFindLinksFiles(name).isEmpty())
        .findFirst();
  }

  /// Allows later listings of these projects to omit the files of all other releases.
  public void filterToReleases(List<Release> releases) {
    releases.stream()
        .collect(
            Collectors.groupingBy(
                Release::name, Collectors.mapping(Release::version, Collectors.toList())))
        .forEach((name, versions) -> releaseFilters.put(name, ReleaseFilter.of(versions)));
  }

  /// Discards all cached project pages.
  public void clearCache() {
    listingCache.clear();
    flatIndexReaders.clear();
    laterIndexFiles.clear();
  }

  /// Downloads a file into the cache, unless it was downloaded before. Identical bytes that were
  /// built locally are not reused, because they do not prove what the index serves.
  ///
  /// The file is cached only if it matches one of `expectedHashes` (if there are any), and the
  /// hashes and size that the index lists.
  public Digest download(DistributionFile file, List<Hash> expectedHashes, CacheStore store) {
    Optional<Digest> cachedDigest =
        file.hashes().stream().flatMap(hash -> store.findBySha256(hash.hex()).stream()).findFirst();
    if (cachedDigest.isPresent()) {
      FileHasher.verify(file.filename(), store.verifiedPath(cachedDigest.get()), expectedHashes);
      return cachedDigest.get();
    }
    try (ScratchFolder folder = store.createScratchFolder("download")) {
      Path target = folder.resolve("file");
      Digest digest = download(file, expectedHashes, target);
      store.moveIn(target, digest);
      store.indexBySha256(digest);
      return digest;
    }
  }

  Digest download(DistributionFile file, List<Hash> expectedHashes, Path target) {
    if (offlineLocation.isPresent()) {
      throw AsamanException.notFound(
          file.filename(), offlineLocation.get(), "run asaman bundle again");
    }
    try (ResumableDownload download =
        new ResumableDownload(file, expectedHashes, target, downloadListener)) {
      transport.get().get(file.url(), download);
      return download.digest();
    }
  }

  /// Returns the entry names of a wheel, or empty if they cannot be read. The names may come from a
  /// partial download, so no hash verifies them.
  public Optional<List<String>> listWheelEntries(DistributionFile wheel, CacheStore store) {
    Optional<Digest> cachedDigest = wheel.sha256().flatMap(store::findBySha256);
    if (cachedDigest.isPresent()) {
      return ZipArchive.listFileNames(store.verifiedPath(cachedDigest.get()));
    }
    try (ScratchFolder folder = store.createScratchFolder("listing")) {
      return RemoteZipListing.fetchEntryNames(wheel, transport.get(), folder.resolve("wheel"))
          .or(() ->
              wheel.size().isPresent()
                  ? Optional.empty()
                  : ZipArchive.listFileNames(
                      store.verifiedPath(download(wheel, List.of(), store))));
    }
  }

  /// Runs `fetch` under a per-project lock, so that concurrent threads download a file with a known
  /// hash only once.
  public <T> T withFetchLock(ProjectName project, Supplier<T> fetch) {
    return ParallelTasks.withLock(fetchLocks.forKey(project), fetch);
  }

  /// Returns true if this client queries no index, as with `--no-index`.
  public boolean isOffline() {
    return noIndex;
  }

  /// Downloads a file whose hashes are already known, as from a lock. If its URL fails, looks for
  /// the file in `--find-links` and on the index. All hashes must match.
  public Digest downloadPinned(ProjectName project, DistributionFile file, CacheStore store) {
    try {
      return download(file, file.hashes(), store);
    } catch (AsamanException e) {
      return switch (e.problem()) {
        case Problem.IndexFailed _, Problem.NotFound _ -> {
          DistributionFile relocatedFile =
              locateFile(project, file).orElseThrow(() -> withNotFoundHint(e));
          yield download(file.withUrl(relocatedFile.url()), file.hashes(), store);
        }
        default -> throw e;
      };
    }
  }

  private static AsamanException withNotFoundHint(AsamanException cause) {
    return cause.problem() instanceof Problem.NotFound(String subject, String location, _, _)
        ? new AsamanException(
            new Problem.NotFound(
                subject,
                location + ", and nowhere else with its hash",
                "name a folder that has it with --find-links DIR, or run asaman lock again"),
            cause)
        : cause;
  }

  /// Looks for a pinned file in `--find-links`, and then on the index. Returns empty if neither
  /// lists it, or if the lookup fails.
  public Optional<DistributionFile> locateFile(ProjectName project, DistributionFile pinnedFile) {
    // Ignore errors here, so that the user sees why the file's original URL failed.
    return ExceptionTranslator.tryFind(() ->
        findMatchingFile(listFindLinksFiles(project), pinnedFile)
            .or(() ->
                findProjectOnIndex(project)
                    .flatMap(listing -> findMatchingFile(listing.files(), pinnedFile))));
  }

  /// Returns the file that shares a hash with `pinnedFile`, or else a file with the same name that
  /// is listed without hashes.
  private static Optional<DistributionFile> findMatchingFile(
      List<DistributionFile> files, DistributionFile pinnedFile) {
    return files.stream()
        .filter(file -> file.hashes().stream().anyMatch(pinnedFile.hashes()::contains))
        .findFirst()
        .or(() ->
            files.stream()
                .filter(file -> file.hashes().isEmpty())
                .filter(file -> file.filename().equals(pinnedFile.filename()))
                .findFirst());
  }

  /// Returns the publisher in a file's attestation, such as `GitHub psf/requests`.
  public Optional<String> fetchPublisher(DistributionFile file) {
    return ExceptionTranslator.tryFind(
        () -> fetchAttestation(file, _ -> {}).map(Attestation::publisher));
  }

  /// Downloads and parses a file's attestation. Returns empty if the index has none, or if it
  /// cannot be read.
  ///
  /// @param onInvalid receives the reason why a listed attestation cannot be used
  /// @throws AsamanException if the server keeps failing
  public Optional<Attestation> fetchAttestation(DistributionFile file, Consumer<String> onInvalid) {
    try {
      return file.provenance()
          .map(url ->
              Attestation.parse(
                  fetchBytes(url, MAX_PROVENANCE_BYTES)
                      .orElseThrow(() ->
                          AsamanException.badFile(Urls.redact(url), "is missing or forbidden", "")),
                  file));
    } catch (AsamanException e) {
      if (e.getCause() instanceof NetworkErrors.ServerBusyException) {
        throw e; // A transient error must not change the result of a verification.
      }
      onInvalid.accept(ProblemFormatter.oneLine(e.problem()));
      return Optional.empty();
    }
  }

  /// Streams a file to `receiver` while downloading it, and caches it if it matches the hashes on
  /// the index. The receiver gets unverified bytes, and must check them itself.
  ///
  /// @param receiver called when the first bytes arrive. Its stream is closed only if the download
  ///   completes
  public void streamAndCache(
      DistributionFile file, Supplier<OutputStream> receiver, CacheStore store) {
    try (ScratchFolder folder = store.createScratchFolder("download")) {
      Path target = folder.resolve("file");
      transport
          .get()
          .get(
              file.url(),
              new IndexTransport.Exchange<Void>() {
                @Override
                public Map<String, String> requestHeaders() {
                  return Map.of("Accept-Encoding", "identity");
                }

                @Override
                public ResponseBodyStream.TimeLimit timeLimit() {
                  return ResponseBodyStream.TimeLimit.FILE_DOWNLOAD;
                }

                @Override
                public Void read(HttpResponse response) throws IOException {
                  if (response.isNotFound()) {
                    throw ResumableDownload.notFoundError(file, response.url());
                  }
                  long maxBytes = file.size().orElse(ResumableDownload.MAX_FILE_BYTES);
                  tee(response.body(), maxBytes, receiver, target);
                  return null;
                }
              });
      FileHasher.verify(file.filename(), target, file.hashes());
      store.indexBySha256(store.putFile(target));
    }
  }

  /// Copies `in` to both `receiver` and `target`. Only the first read throws a retryable
  /// `IOException`. Later errors are unchecked, because the receiver may already have some bytes.
  private static void tee(
      InputStream in, long maxBytes, Supplier<OutputStream> receiver, Path target)
      throws IOException {
    byte[] buffer = new byte[1 << 16];
    int bytesRead = in.read(buffer);
    try (OutputStream fileOut = Files.newOutputStream(target)) {
      OutputStream out = receiver.get();
      long size = 0;
      for (; bytesRead >= 0; bytesRead = in.read(buffer)) {
        size += bytesRead;
        if (size > maxBytes) {
          throw new IOException("more came than the index states");
        }
        out.write(buffer, 0, bytesRead);
        fileOut.write(buffer, 0, bytesRead);
      }
      out.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the content at a URL, or empty if it is missing or forbidden.
  ///
  /// @param maxBytes longer content is truncated to `maxBytes + 1` bytes, so that the caller can
  ///   detect it
  public Optional<byte[]> fetchBytes(URI url, int maxBytes) {
    return transport
        .get()
        .get(
            url,
            new IndexTransport.Exchange<>() {
              // Storage buckets respond with 403 for a missing file.
              @Override
              public boolean handlesStatus(int status) {
                return status == 403;
              }

              @Override
              public Optional<byte[]> read(HttpResponse response) throws IOException {
                return response.isNotFound() || response.status() == 403
                    ? Optional.empty()
                    : Optional.of(response.body().readNBytes(maxBytes + 1));
              }
            });
  }

  /// Returns the URL without credentials and query, so that it is safe to publish. Returns empty
  /// for a local file.
  public static Optional<URI> publicUrl(URI url) {
    return Urls.isFile(url) ? Optional.empty() : Optional.of(URI.create(Urls.redact(url)));
  }

  /// Returns a URL from someone else's build record or recipe only if it uses HTTPS and names a
  /// remote host. Otherwise returns a nonexistent placeholder, so that [#downloadPinned] looks for
  /// the file by hash in the configured locations.
  public static URI sanitizeUntrustedUrl(Optional<URI> url) {
    return url.filter(Urls::isRemoteHttps).orElse(PLACEHOLDER_URL);
  }

  /// Returns the form of a URL to write to a lock: without credentials and query, or a plain
  /// `file:` URL for a local file.
  public static URI urlForLock(URI url) {
    return Urls.isFile(url) ? Urls.toPath(url).toUri() : URI.create(Urls.redact(url));
  }

  /// Returns true if `url`, given without credentials, is one of the indexes configured for the
  /// project.
  public boolean hasIndexAt(ProjectName name, String url) {
    String urlWithSlash = url.endsWith("/") ? url : url + "/";
    return !noIndex
        && indexesFor(name).stream().anyMatch(index -> index.toString().equals(urlWithSlash));
  }

  /// Returns true if `--find-links` offers a file of this release.
  public boolean isInFindLinks(Release release) {
    return listFindLinksFiles(release.name()).stream().anyMatch(file -> file.belongsTo(release));
  }

  List<DistributionFile> listFindLinksFiles(ProjectName name) {
    return findLinks.findFiles(name);
  }

  /// Like [#findProject], but ignores `--find-links`.
  public Optional<IndexProjectListing> findProjectOnIndex(ProjectName name) {
    return noIndex
        ? Optional.empty()
        : listingCache.computeIfAbsent(name, key -> new Lazy<>(() -> fetchListing(key))).get();
  }

  /// Returns a phrase such as `in A, B` that names all searched locations without credentials, for
  /// messages and cache keys.
  public String describeLocations() {
    List<String> locations = new ArrayList<>(findLinks.displayLocations());
    if (!noIndex) {
      configuration.get().indexes().forEach(index -> locations.add(index.toString()));
      locations.addAll(configuration.get().router().describeRules());
    }
    return offlineLocation.orElse(
        locations.isEmpty()
            ? "anywhere, because of --no-index"
            : "in " + String.join(", ", locations));
  }

  /// Returns a project's files from `--find-links` and every index. pip chooses among all of these,
  /// and does not stop at the first index.
  public List<DistributionFile> listFilesFromAllIndexes(ProjectName name) {
    List<DistributionFile> files = new ArrayList<>(listFiles(name));
    findProjectOnIndex(name)
        .ifPresent(firstListing ->
            files.addAll(
                laterIndexFiles
                    .computeIfAbsent(
                        name, _ -> new Lazy<>(() -> fetchFromLaterIndexes(firstListing)))
                    .get()));
    return files;
  }

  private List<DistributionFile> fetchFromLaterIndexes(IndexProjectListing firstListing) {
    return indexesFor(firstListing.name()).stream()
        .dropWhile(index -> !firstListing.location().equals("in " + index))
        .skip(1)
        .flatMap(index -> fetchFirstListing(firstListing.name(), List.of(index)).stream())
        .flatMap(listing -> listing.files().stream())
        .toList();
  }

  /// Fetches a project's listing from the first index that has it. If the project is pinned to
  /// several indexes, merges their listings.
  private Optional<IndexProjectListing> fetchListing(ProjectName name) {
    List<IndexUrl> pinnedIndexes = configuration.get().router().pinnedIndexes(name);
    return pinnedIndexes.size() < 2
        ? fetchFirstListing(name, indexesFor(name))
        : pinnedIndexes.stream()
            .flatMap(index -> fetchFirstListing(name, List.of(index)).stream())
            .reduce((first, next) ->
                new IndexProjectListing(
                    name,
                    first.location() + " and " + next.location(),
                    Stream.concat(first.files().stream(), next.files().stream()).toList(),
                    first.status().or(next::status)));
  }

  private Optional<IndexProjectListing> fetchFirstListing(
      ProjectName name, List<IndexUrl> indexes) {
    for (IndexUrl index : indexes) {
      if (index.flat()) {
        List<DistributionFile> files =
            flatIndexReaders
                .computeIfAbsent(index, _ -> new FindLinksReader(List.of(index.url()), transport))
                .findFiles(name);
        if (files.isEmpty()) {
          continue;
        }
        return Optional.of(new IndexProjectListing(name, "in " + index, files, Optional.empty()));
      }
      Optional<SimpleApiReader.Listing> page = fetchPage(index, name, Map.of());
      if (page.isPresent()) {
        return Optional.of(recordListing(index, name, page.get()));
      }
    }
    return Optional.empty();
  }

  private Optional<SimpleApiReader.Listing> fetchPage(
      IndexUrl index, ProjectName name, Map<String, String> requestHeaders) {
    URI pageUrl = Urls.withPath(index.url(), index.url().getRawPath() + name.value() + "/");
    return transport
        .get()
        .fetchPage(
            pageUrl,
            new SimpleApiReader(
                releaseFilters.getOrDefault(name, ReleaseFilter.ALL), requestHeaders),
            () -> uses403ForMissingProjects(index, name));
  }

  private IndexProjectListing recordListing(
      IndexUrl index, ProjectName name, SimpleApiReader.Listing listing) {
    conditionalHeaders.put(name, listing.revalidationHeaders());
    return new IndexProjectListing(name, "in " + index, listing.files(), listing.status());
  }

  private List<IndexUrl> indexesFor(ProjectName name) {
    return configuration.get().router().selectIndexes(name, configuration.get().indexes());
  }

  /// Returns true if status 403 from this index means "no such project", as it does for storage
  /// buckets. To rule out rejected credentials, the index must have a readable root page, or be one
  /// of several and be used without credentials.
  private boolean uses403ForMissingProjects(IndexUrl index, ProjectName name) {
    // Ignore errors from this probe, so that the user sees the original 403.
    return ExceptionTranslator.tryGet(() ->
            (indexesFor(name).size() > 1 && transport.get().authorizationFor(index.url()).isEmpty())
                || fetchBytes(index.url(), 0).isPresent())
        .orElse(false);
  }
}
