package org.asaman.host.index;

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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.CodedReason;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.http.HttpResponse;
import org.asaman.host.index.http.NetworkErrorClassifier;
import org.asaman.host.index.http.Urls;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexOptions;

/// Lists and downloads wheels and sdists from package indexes and `--find-links` locations.
///
/// The client is thread-safe and caches project pages in memory. It reads pip's configuration only
/// when a request first needs it.
public final class PackageIndexClient {
  private static final URI PLACEHOLDER_URL = URI.create("file:///nowhere/");
  private static final int MAX_PROVENANCE_BYTES = 8 << 20;

  private final Lazy<IndexConfiguration> configuration;
  private final Lazy<IndexHttpClient> httpClient;
  private final FindLinksReader findLinks;
  private final boolean noIndex;
  private volatile ProgressListener downloadListener = _ -> {};
  private final ConcurrentMap<IndexUrl, FindLinksReader> flatIndexReaders =
      new ConcurrentHashMap<>();
  private final Optional<String> offlineLocation;
  private final Map<String, String> requestHeaders;
  private final Map<ProjectName, IndexPageVersionFilter> versionFilters = new ConcurrentHashMap<>();
  private final Map<ProjectName, Map<String, String>> conditionalHeaders =
      new ConcurrentHashMap<>();
  private final ConcurrentMap<ProjectName, Lazy<Optional<IndexProjectPage>>> pageCache;
  private final ConcurrentMap<ProjectName, Lazy<List<DistributionFile>>> laterIndexFiles =
      new ConcurrentHashMap<>();

  /// Creates a client that loads pip's configuration on first use.
  ///
  /// @param configuration supplies pip's configuration, which must already include the values in
  ///   `options`
  public PackageIndexClient(
      PackageIndexOptions options,
      Supplier<IndexConfiguration> configuration,
      Map<String, String> environment) {
    this(options, configuration, environment, Backoff.DEFAULT, Optional.empty());
  }

  /// Returns a client that queries no index, and reports an uncached file as not found instead of
  /// downloading it.
  ///
  /// @param location completes the error message "not found ...", such as `in bundle.tar`
  public static PackageIndexClient offline(String location) {
    return new PackageIndexClient(
        PackageIndexOptions.NO_INDEX,
        IndexConfiguration::of,
        Map.of(),
        Backoff.DEFAULT,
        Optional.of(location));
  }

  /// Returns a client that downloads URLs with pip's network settings, but searches no index.
  public static PackageIndexClient withoutIndex(Path python, Map<String, String> environment) {
    return new PackageIndexClient(
        PackageIndexOptions.NO_INDEX,
        () ->
            PipConfiguration.of(python.toString(), environment)
                .toIndexConfiguration()
                .withOptions(PackageIndexOptions.NO_INDEX),
        environment);
  }

  PackageIndexClient(
      PackageIndexOptions options,
      Supplier<IndexConfiguration> configuration,
      Map<String, String> environment,
      Backoff backoff,
      Optional<String> offlineLocation) {
    this.offlineLocation = offlineLocation;
    this.configuration = new Lazy<>(configuration);
    this.requestHeaders = new ConcurrentHashMap<>();
    this.httpClient =
        new Lazy<>(() ->
            new IndexHttpClient(this.configuration.get(), environment, backoff, requestHeaders));
    this.findLinks = new FindLinksReader(options.findLinks(), httpClient);
    this.noIndex = options.noIndex();
    this.pageCache = new ConcurrentHashMap<>();
  }

  private PackageIndexClient(
      PackageIndexClient original,
      ConcurrentMap<ProjectName, Lazy<Optional<IndexProjectPage>>> pageCache) {
    this.offlineLocation = original.offlineLocation;
    this.configuration = original.configuration;
    this.httpClient = original.httpClient;
    this.requestHeaders = original.requestHeaders;
    this.findLinks = new FindLinksReader(List.of(), httpClient);
    this.noIndex = original.noIndex;
    this.downloadListener = original.downloadListener;
    this.pageCache = pageCache;
  }

  private PackageIndexClient(
      PackageIndexClient original, IndexConfiguration limited, Map<String, String> environment) {
    this.offlineLocation = original.offlineLocation;
    this.configuration = new Lazy<>(() -> limited);
    this.requestHeaders = original.requestHeaders;
    this.httpClient =
        original.configuration.get().listAllIndexes().containsAll(limited.indexes())
            ? original.httpClient
            : new Lazy<>(
                () -> new IndexHttpClient(limited, environment, Backoff.DEFAULT, requestHeaders));
    this.findLinks = original.findLinks;
    this.noIndex = limited.indexes().isEmpty();
    this.pageCache = new ConcurrentHashMap<>();
  }

  /// Sets the listener for the progress of large downloads, and returns this client.
  public PackageIndexClient reportingTo(ProgressListener listener) {
    downloadListener = listener;
    return this;
  }

  /// Returns a client that ignores `--find-links`, and shares cached pages and connections with
  /// this one.
  public PackageIndexClient withoutFindLinks() {
    return new PackageIndexClient(this, pageCache);
  }

  /// Returns a client that ignores `--find-links`, and may omit other versions than those in
  /// `releases` when it parses their index pages. The new client copies the page cache instead of
  /// sharing it, so that this client never sees such an incomplete page.
  public PackageIndexClient limitedTo(List<Release> releases) {
    PackageIndexClient client = new PackageIndexClient(this, new ConcurrentHashMap<>(pageCache));
    client.filterToReleases(releases);
    return client;
  }

  /// Sends this header with all later requests.
  public void addRequestHeader(String name, String value) {
    requestHeaders.put(name, value);
  }

  /// Returns a project's index page, but only if that page lists every available file of the
  /// project.
  ///
  /// Returns empty if files could also come from another index or from `--find-links`, or if this
  /// client filters the page by version.
  public Optional<IndexProjectPage> findProjectOnSoleIndex(ProjectName name) {
    IndexConfiguration config = configuration.get();
    boolean isSoleSource =
        !config.noIndex()
            && config.indexes().size() == 1
            && !config.usesAdvancedIndexFeatures()
            && !versionFilters.containsKey(name)
            && findLinks.includesAll(config.findLinks())
            && listFindLinksFiles(name).isEmpty();
    return isSoleSource ? findProjectOnIndex(name) : Optional.empty();
  }

  /// Returns a project's files from `--find-links`, followed by those from the first index that has
  /// the project. Later indexes are not queried, because the same name there may be an unrelated
  /// project.
  public Optional<IndexProjectPage> findProject(ProjectName name) {
    List<DistributionFile> files = new ArrayList<>(listFindLinksFiles(name));
    Optional<IndexProjectPage> page = findProjectOnIndex(name);
    page.ifPresent(indexPage -> files.addAll(indexPage.files()));
    return files.isEmpty() && page.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new IndexProjectPage(
                name,
                page.map(IndexProjectPage::location).orElseGet(this::describeLocations),
                files,
                page.flatMap(IndexProjectPage::status)));
  }

  /// Like [#findProject(ProjectName)], but also searches the remaining indexes if the first index
  /// with the project lacks the file that `isWanted` and `hashes` describe. Without `hashes`, they
  /// are not searched, because a project of the same name there could be unrelated.
  public Optional<IndexProjectPage> findProject(
      ProjectName name, List<Hash> hashes, Predicate<DistributionFile> isWanted) {
    Predicate<DistributionFile> isLocked = isWanted.and(file -> file.mayHaveAnyHash(hashes));
    return findProject(name)
        .map(page ->
            hashes.isEmpty() || page.files().stream().anyMatch(isLocked)
                ? page
                : new IndexProjectPage(
                    name,
                    hasLaterIndexes(name) ? describeLocations() : page.location(),
                    Stream.concat(
                            page.files().stream(),
                            listFilesOnLaterIndexes(name).stream()
                                .filter(file -> file.mayHaveAnyHash(hashes)))
                        .toList(),
                    page.status()));
  }

  /// Returns the project's files that `isWanted` accepts. Searches the same indexes as
  /// [#findProject(ProjectName, List, Predicate)].
  public List<DistributionFile> listFiles(
      ProjectName name, List<Hash> hashes, Predicate<DistributionFile> isWanted) {
    return findProject(name, hashes, isWanted).stream()
        .flatMap(page -> page.files().stream())
        .filter(isWanted)
        .toList();
  }

  /// Returns `hints` for a "file not found" error. If some indexes were not searched because the
  /// requirement has no hashes, prepends a hint that explains this.
  public Hint[] withIndexHint(ProjectName name, List<Hash> hashes, Hint... hints) {
    if (!hashes.isEmpty() || !hasLaterIndexes(name)) {
      return hints;
    }
    Optional<Hint> firstIndex =
        findProjectOnIndex(name)
            .flatMap(IndexProjectPage::index)
            .map(index ->
                Hint.of(
                    "asaman searched only "
                        + index
                        + ", the first index that has "
                        + name
                        + "; to use another, add the file's hash to the requirement"));
    return Stream.concat(firstIndex.stream(), Stream.of(hints)).toArray(Hint[]::new);
  }

  private boolean hasLaterIndexes(ProjectName name) {
    return findProjectOnIndex(name).filter(page -> !indexesAfter(page).isEmpty()).isPresent();
  }

  /// Returns a project's files from `--find-links` and from the first index that has the project.
  /// The list is empty for an unknown project.
  public List<DistributionFile> listFiles(ProjectName name) {
    return findProject(name).map(IndexProjectPage::files).orElse(List.of());
  }

  public List<DistributionFile> listFiles(Release release) {
    return listFiles(release.name()).stream().filter(file -> file.belongsTo(release)).toList();
  }

  /// Like [#findProject(ProjectName)], but bypasses the in-memory cache, so that a long-running
  /// server sees new releases. If the request fails, this throws and keeps the cached page.
  public Optional<IndexProjectPage> refreshProject(ProjectName name) {
    flatIndexReaders.clear();
    Lazy<Optional<IndexProjectPage>> freshPage = new Lazy<>(() -> fetchProjectPage(name));
    if (!noIndex) {
      try {
        Optional<IndexProjectPage> _ = freshPage.get();
      } catch (MachineSetupException e) {
        // Throw the wrapped error (such as expired credentials), so that only this request fails.
        // Rethrowing the MachineSetupException would shut down the whole asaman server.
        throw e.error();
      }
      pageCache.put(name, freshPage);
      laterIndexFiles.remove(name);
    }
    return findProject(name);
  }

  /// Throws if the index has quarantined the project as unsafe (PEP 792).
  public void requireNotQuarantined(ProjectName name) {
    findProjectOnIndex(name)
        .flatMap(IndexProjectPage::status)
        .filter(status -> status.marker().equals("quarantined"))
        .ifPresent(status -> {
          throw new AsamanException(new Problem.Quarantined(name.value(), status.reason()));
        });
  }

  /// Returns the files of every version of a project, from all indexes. If [#filterToReleases] has
  /// limited the project to certain versions, that limit is removed for later calls too.
  public List<DistributionFile> listFilesUnfiltered(ProjectName name) {
    removeVersionFilter(name);
    return listFilesFromAllIndexes(name);
  }

  /// Makes this client list all versions of a project again, after [#filterToReleases] limited it
  /// to some.
  public synchronized void removeVersionFilter(ProjectName name) {
    if (versionFilters.remove(name) != null) {
      pageCache.remove(name);
      laterIndexFiles.remove(name);
    }
  }

  /// Returns headers such as `If-None-Match` for a project's index page. A later run can send them
  /// to check whether the page has changed.
  ///
  /// The map is empty if the project's files can also come from another index or from
  /// `--find-links`.
  public Map<String, String> conditionalHeaders(ProjectName name) {
    return findSoleIndex(name).map(_ -> conditionalHeaders.get(name)).orElse(Map.of());
  }

  /// Returns true if the index confirms (HTTP 304) that a project's page is the same as in an
  /// earlier run. If the index sends a new page instead, caches that page in memory.
  ///
  /// @param previousHeaders the conditional request headers that the earlier run saved, such as
  ///   `If-None-Match`
  public boolean isPageUnchanged(ProjectName name, Map<String, String> previousHeaders) {
    Optional<IndexUrl> soleIndex =
        findSoleIndex(name).filter(_ -> !previousHeaders.isEmpty() && !pageCache.containsKey(name));
    if (soleIndex.isEmpty()) {
      return false;
    }
    Optional<IndexPageReader.Listing> page = fetchPage(soleIndex.get(), name, previousHeaders);
    if (page.filter(IndexPageReader.Listing::notModified).isPresent()) {
      return true;
    }
    pageCache.putIfAbsent(
        name,
        new Lazy<>(
            () -> page.map(listing -> saveHeadersAndCreatePage(soleIndex.get(), name, listing))));
    return false;
  }

  /// Returns true if a project is served only by remote indexes, and not by `--find-links`, a local
  /// folder or localhost.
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

  /// Tells this client which versions of each project in `releases` are needed. The client may then
  /// skip the other versions on that project's index page, which saves time and memory.
  public void filterToReleases(List<Release> releases) {
    releases.stream()
        .collect(
            Collectors.groupingBy(
                Release::name, Collectors.mapping(Release::version, Collectors.toList())))
        .forEach((name, versions) -> versionFilters.put(name, IndexPageVersionFilter.of(versions)));
  }

  /// Discards all cached project pages.
  public void clearCache() {
    pageCache.clear();
    flatIndexReaders.clear();
    laterIndexFiles.clear();
  }

  /// Downloads a file into the cache, and verifies it against the size and hashes on the index
  /// page.
  ///
  /// Skips the download if the file was downloaded before. A locally built file with the same hash
  /// is never reused, because it does not prove that the index serves the file.
  ///
  /// @param expectedHashes if not empty, the file must also match one of these hashes
  public Digest download(DistributionFile file, List<Hash> expectedHashes, DiskCacheStore store) {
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
          file.filename(),
          offlineLocation.get(),
          Hint.of("create the bundle again with `asaman bundle`"));
    }
    try (ResumableDownload download =
        new ResumableDownload(file, expectedHashes, target, downloadListener)) {
      httpClient.get().get(file.url(), download);
      return download.digest();
    }
  }

  /// Returns the files and the metadata of a wheel, or empty if they cannot be read. The result is
  /// unverified: usually only the end of the wheel is downloaded, so its hash cannot be checked.
  public Optional<WheelContents> summarizeWheel(DistributionFile wheel, DiskCacheStore store) {
    Optional<Digest> cachedDigest = wheel.sha256().flatMap(store::findBySha256);
    if (cachedDigest.isPresent()) {
      return WheelContents.read(store.verifiedPath(cachedDigest.get()));
    }
    try (ScratchFolder folder = store.createScratchFolder("listing")) {
      return RemoteWheelSummarizer.fetchSummary(wheel, httpClient.get(), folder.resolve("wheel"))
          .or(() ->
              wheel.size().isPresent()
                  ? Optional.empty()
                  : WheelContents.read(store.verifiedPath(download(wheel, List.of(), store))));
    }
  }

  /// Lists the files of a release's project. It asks the later indexes only if the first one with
  /// the project has none of the `locked` files, so that they do not learn a private name.
  public List<DistributionFile> listFilesIncluding(Release release, List<DistributionFile> locked) {
    List<Hash> hashes = locked.stream().flatMap(file -> file.hashes().stream()).toList();
    return listFiles(release).stream().anyMatch(file -> file.mayHaveAnyHash(hashes))
        ? listFiles(release.name())
        : listFilesFromAllIndexes(release.name());
  }

  /// Returns true if this client queries no index, as with `--no-index`.
  public boolean isIndexDisabled() {
    return noIndex;
  }

  /// Fetches the `.metadata` file (PEP 658) that the index serves beside a file. Returns empty if
  /// it is unavailable or does not match the hash that the index lists.
  public Optional<byte[]> fetchMetadata(DistributionFile file, int maxBytes) {
    return file.metadataHash()
        .flatMap(hash ->
            fetchBytes(URI.create(file.url() + ".metadata"), maxBytes)
                .filter(content -> Hash.sha256(Digest.of(content).hash()).equals(hash)));
  }

  /// Returns true if this client takes all files from a bundle.
  public boolean isOffline() {
    return offlineLocation.isPresent();
  }

  /// Downloads a file that a lock file pins by URL and hash. If the URL fails, looks for the same
  /// file in `--find-links` and on the index. All pinned hashes must match.
  public Digest downloadPinned(ProjectName project, DistributionFile file, DiskCacheStore store) {
    // A variable in the URL is unknown if the project takes its index from elsewhere on this
    // machine.
    URI url =
        UrlVariables.expand(file.url())
            .or(() -> locateFile(project, file).map(DistributionFile::url))
            .orElse(file.url());
    try {
      return download(file.withUrl(url), file.hashes(), store);
    } catch (AsamanException e) {
      if (isOffline()) {
        throw e;
      }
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
    return cause.problem() instanceof Problem.NotFound missing
        ? new AsamanException(
            new Problem.NotFound(
                    missing.description(),
                    missing.location(),
                    Hint.of("pass `--find-links` with a directory that has the file"),
                    Hint.of("if the release was deleted, lock another version"))
                .withCause("no other copy with the locked hash was found")
                .withReason(
                    new CodedReason(
                        ReasonCode.DEAD_LINK_WITHOUT_COPY,
                        missing.reason().orElseThrow().fields())),
            cause)
        : cause;
  }

  /// Finds the current URL of a file pinned in a lock file. Searches `--find-links` first, then the
  /// indexes. Returns empty if the file is not found or the search fails.
  public Optional<DistributionFile> locateFile(ProjectName project, DistributionFile pinnedFile) {
    // Ignore search errors. This method may be called after a download has failed, and a search
    // error must not hide the download's error from the user.
    return ExceptionTranslator.tryFind(() ->
        findMatchingFile(listFindLinksFiles(project), pinnedFile)
            .or(() ->
                findProjectOnIndex(project)
                    .flatMap(page -> findMatchingFile(page.files(), pinnedFile)))
            .or(() -> findMatchingFile(listFilesOnLaterIndexes(project), pinnedFile)));
  }

  /// Finds `pinnedFile` among `files` by hash. Falls back to comparing names, but only for files
  /// that are listed without a hash.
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
        () -> fetchAttestation(file, _ -> {}).map(PublisherAttestation::publisher));
  }

  /// Downloads and parses a file's attestation. Returns empty if the attestation is missing or
  /// unreadable.
  ///
  /// @param onInvalid receives the error message for an unreadable attestation
  /// @throws AsamanException if the server keeps failing, or is an index that does not answer
  public Optional<PublisherAttestation> fetchAttestation(
      DistributionFile file, Consumer<String> onInvalid) {
    try {
      return file.provenance()
          .map(url ->
              PublisherAttestation.parse(
                  fetchBytes(url, MAX_PROVENANCE_BYTES)
                      .orElseThrow(() ->
                          AsamanException.badFile(Urls.redact(url), "is missing or forbidden")),
                  file));
    } catch (AsamanException e) {
      MachineSetupException.throwIfExhausted(e);
      // An empty result would pass an outage off as a file without an attestation. But a mirror
      // may link to attestations on a host that a closed network can never reach.
      if (e.getCause() instanceof NetworkErrorClassifier.ServerBusyException
          || (NetworkErrorClassifier.gotNoAnswer(e)
              && file.provenance().filter(this::isOnIndexServer).isPresent())) {
        throw e;
      }
      onInvalid.accept(ProblemFormatter.oneLine(e.problem()));
      return Optional.empty();
    }
  }

  private boolean isOnIndexServer(URI url) {
    return configuration.get().indexes().stream()
        .anyMatch(index -> Urls.origin(index.url()).equals(Urls.origin(url)));
  }

  /// Downloads a file into the cache, and copies its bytes to an output stream as they arrive.
  /// Hashes are checked only at the end, so the stream receives unverified data.
  ///
  /// @param openOutput opens the stream when the first bytes arrive. If the download breaks off,
  ///   the stream is left open
  public void streamAndCache(
      DistributionFile file, Supplier<OutputStream> openOutput, DiskCacheStore store) {
    try (ScratchFolder folder = store.createScratchFolder("download")) {
      Path target = folder.resolve("file");
      httpClient
          .get()
          .get(
              file.url(),
              new IndexHttpClient.FileRequest<Void>() {
                @Override
                public Map<String, String> requestHeaders() {
                  return Map.of("Accept-Encoding", "identity");
                }

                @Override
                public Void read(HttpResponse response) throws IOException {
                  if (response.isNotFound()) {
                    throw ResumableDownload.notFoundError(file, response.url());
                  }
                  long maxBytes = file.size().orElse(ResumableDownload.MAX_FILE_BYTES);
                  tee(response.body(), maxBytes, openOutput, target);
                  return null;
                }
              });
      FileHasher.verify(file.filename(), target, file.hashes());
      store.indexBySha256(store.putFile(target));
    }
  }

  /// Copies a download to a file and to the receiver's stream at the same time.
  ///
  /// @throws IOException if the first read fails. Nothing has been written yet, so a retry is safe
  /// @throws UncheckedIOException on any later failure. Do not retry, or the receiver would get the
  ///   same bytes twice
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
          throw new IOException("the file is larger than the index states");
        }
        out.write(buffer, 0, bytesRead);
        fileOut.write(buffer, 0, bytesRead);
      }
      out.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the content at a URL, or empty if it is missing or forbidden. Reads at most `maxBytes
  /// + 1` bytes; the extra byte tells the caller that the content is too long.
  public Optional<byte[]> fetchBytes(URI url, int maxBytes) {
    return httpClient
        .get()
        .get(
            url,
            new IndexHttpClient.Request<>() {
              // Treat 403 as "not found", because storage services such as S3 send it for a missing
              // file.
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

  /// Returns the URL as [#urlForLock] does, so that it is safe to publish. Returns empty for a
  /// local file.
  public static Optional<URI> publicUrl(URI url) {
    return Urls.isFile(url) ? Optional.empty() : Optional.of(urlForLock(url));
  }

  /// Returns `url` if it is an HTTPS URL of a remote host, and a placeholder URL otherwise. This
  /// stops untrusted input from making asaman read local files or contact localhost.
  ///
  /// A file with the placeholder URL can still be downloaded: [#downloadPinned] looks it up on the
  /// package index by its hash.
  public static URI sanitizeUntrustedUrl(Optional<URI> url) {
    return url.filter(Urls::isRemoteHttps).orElse(PLACEHOLDER_URL);
  }

  /// Returns a URL that is safe to write to a lock file, with any credentials and query string
  /// removed, and with each `${VARIABLE}` as the user wrote it.
  public static URI urlForLock(URI url) {
    return Urls.isFile(url)
        ? Urls.toPath(url).toUri()
        : UrlVariables.parse(UrlVariables.conceal(Urls.redact(url)));
  }

  /// Returns true if `url` is one of the indexes configured for a project. `url` must not contain
  /// credentials.
  public boolean hasIndexAt(ProjectName name, String url) {
    String urlWithSlash = url.endsWith("/") ? url : url + "/";
    return !noIndex
        && indexesFor(name).stream().anyMatch(index -> index.toString().equals(urlWithSlash));
  }

  /// Returns true if `--find-links` offers a file of this release.
  public boolean isInFindLinks(Release release) {
    return !listFindLinksFiles(release).isEmpty();
  }

  public List<DistributionFile> listFindLinksFiles(Release release) {
    return listFindLinksFiles(release.name()).stream()
        .filter(file -> file.belongsTo(release))
        .toList();
  }

  List<DistributionFile> listFindLinksFiles(ProjectName name) {
    return findLinks.findFiles(name);
  }

  /// Like [#findProject], but ignores `--find-links`.
  public Optional<IndexProjectPage> findProjectOnIndex(ProjectName name) {
    return noIndex
        ? Optional.empty()
        : pageCache.computeIfAbsent(name, key -> new Lazy<>(() -> fetchProjectPage(key))).get();
  }

  /// Lists the indexes and `--find-links` locations as a phrase such as `in URL1, URL2`, without
  /// credentials. The phrase is used in "not found" messages and in cache keys.
  public String describeLocations() {
    List<String> locations = new ArrayList<>(findLinks.displayLocations());
    if (!noIndex) {
      configuration.get().indexes().forEach(index -> locations.add(index.toString()));
      locations.addAll(configuration.get().indexSelector().describeRules());
    }
    return offlineLocation.orElse(
        locations.isEmpty()
            ? "anywhere, because of --no-index"
            : "in " + String.join(", ", locations));
  }

  /// Returns every file that pip could choose for a project: those from `--find-links` and from all
  /// indexes. In contrast, [#listFiles] stops at the first index that has the project.
  public List<DistributionFile> listFilesFromAllIndexes(ProjectName name) {
    return Stream.concat(listFiles(name).stream(), listFilesOnLaterIndexes(name).stream()).toList();
  }

  private List<DistributionFile> listFilesOnLaterIndexes(ProjectName name) {
    return findProjectOnIndex(name)
        .map(firstPage ->
            laterIndexFiles
                .computeIfAbsent(name, _ -> new Lazy<>(() -> fetchFromLaterIndexes(firstPage)))
                .get())
        .orElse(List.of());
  }

  private List<DistributionFile> fetchFromLaterIndexes(IndexProjectPage firstPage) {
    return indexesAfter(firstPage).stream()
        .flatMap(index -> fetchFromFirstIndex(firstPage.name(), List.of(index)).stream())
        .flatMap(page -> page.files().stream())
        .toList();
  }

  private List<IndexUrl> indexesAfter(IndexProjectPage page) {
    return indexesFor(page.name()).stream()
        .dropWhile(index -> page.index().filter(index::equalsIgnoringCredentials).isEmpty())
        .skip(1)
        .toList();
  }

  /// Fetches a project's file list from the first index that has the project. If the settings
  /// assign the project to several indexes, merges the lists from all of them.
  private Optional<IndexProjectPage> fetchProjectPage(ProjectName name) {
    List<IndexUrl> pinnedIndexes = configuration.get().indexSelector().pinnedIndexes(name);
    return pinnedIndexes.size() < 2
        ? fetchFromFirstIndex(name, indexesFor(name))
        : pinnedIndexes.stream()
            .flatMap(index -> fetchFromFirstIndex(name, List.of(index)).stream())
            .reduce((first, next) ->
                new IndexProjectPage(
                    name,
                    first.location() + " and " + next.location(),
                    Stream.concat(first.files().stream(), next.files().stream()).toList(),
                    first.status().or(next::status)));
  }

  private Optional<IndexProjectPage> fetchFromFirstIndex(ProjectName name, List<IndexUrl> indexes) {
    for (IndexUrl index : indexes) {
      if (index.flat()) {
        List<DistributionFile> files =
            flatIndexReaders
                .computeIfAbsent(index, _ -> new FindLinksReader(List.of(index.url()), httpClient))
                .findFiles(name);
        if (files.isEmpty()) {
          continue;
        }
        return Optional.of(IndexProjectPage.servedBy(index, name, files, Optional.empty()));
      }
      Optional<IndexPageReader.Listing> page = fetchPage(index, name, Map.of());
      if (page.isPresent()) {
        return Optional.of(saveHeadersAndCreatePage(index, name, page.get()));
      }
    }
    return Optional.empty();
  }

  private Optional<IndexPageReader.Listing> fetchPage(
      IndexUrl index, ProjectName name, Map<String, String> pageHeaders) {
    URI pageUrl = Urls.withPath(index.url(), index.url().getRawPath() + name.value() + "/");
    return httpClient
        .get()
        .fetchPage(
            pageUrl,
            new IndexPageReader(
                versionFilters.getOrDefault(name, IndexPageVersionFilter.ALL), pageHeaders),
            () -> uses403ForMissingProjects(index, name));
  }

  private IndexProjectPage saveHeadersAndCreatePage(
      IndexUrl index, ProjectName name, IndexPageReader.Listing listing) {
    conditionalHeaders.put(name, listing.revalidationHeaders());
    return IndexProjectPage.servedBy(index, name, listing.files(), listing.status());
  }

  private List<IndexUrl> indexesFor(ProjectName name) {
    return configuration.get().indexSelector().selectIndexes(name, configuration.get().indexes());
  }

  /// Guesses whether this index answers HTTP 403 for a missing project, as S3 does. Normally, 403
  /// means that the credentials are wrong.
  ///
  /// Returns true in either of these cases:
  /// - The index's root page is readable, so asaman does have access.
  /// - asaman sends no credentials to this index, and has other indexes to try.
  private boolean uses403ForMissingProjects(IndexUrl index, ProjectName name) {
    // Ignore errors from this extra request, so that the user sees the original 403 error.
    return ExceptionTranslator.tryGet(() ->
            (indexesFor(name).size() > 1
                    && httpClient.get().authorizationFor(index.url()).isEmpty())
                || fetchBytes(index.url(), 0).isPresent())
        .orElse(false);
  }

  /// Returns a client that queries only `indexes` and `--find-links`, and combines the files from
  /// all of them. Version limits set with [#filterToReleases] also apply to the new client.
  ///
  /// @param indexes must come from the user's settings, because asaman sends the user's credentials
  ///   to them
  public PackageIndexClient onlyAt(List<IndexUrl> indexes, Map<String, String> environment) {
    PackageIndexClient client =
        new PackageIndexClient(this, configuration.get().onlyAt(indexes), environment);
    client.versionFilters.putAll(versionFilters);
    return client.reportingTo(downloadListener);
  }

  public IndexConfiguration configuration() {
    return configuration.get();
  }
}
