package org.asaman.host.index;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.http.NetworkErrorClassifier;
import org.asaman.host.index.http.Urls;
import org.asaman.host.index.settings.PackageIndexOptions;

/// Downloads prebuilt wheels from a wheelhouse: an index, folder or static file server where a team
/// shares its wheels. The wheelhouse is untrusted, so each wheel must match a hash that is known in
/// advance.
public final class WheelhouseClient {
  /// The download limit for a wheel of unknown size.
  public static final long MAX_WHEEL_BYTES = 1L << 30;

  /// The size limit for one project's index page. It is low because many pages are in memory at the
  /// same time.
  private static final int MAX_PROJECT_PAGE_BYTES = 4 << 20;

  /// The maximum number of files to try when searching for the wheel with a given hash.
  private static final int MAX_CANDIDATES = 10;

  private final URI baseUrl;
  private final Lazy<IndexHttpClient> httpClient;
  private final DiskCacheStore store;
  private final ProgressListener listener;
  private final ComputeOnceMap<ProjectName, List<DistributionFile>> projectPages =
      new ComputeOnceMap<>();
  private final Lazy<List<DistributionFile>> rootListing = new Lazy<>(this::listRoot);

  /// The connection or authentication error of an earlier request, if any. Later requests fail
  /// immediately with the same error.
  private volatile Optional<Miss> fatalMiss = Optional.empty();

  /// True if the server has turned out to be a plain file server, because a wheel was found at
  /// `baseUrl/FILENAME`. Later lookups then skip the index page at `baseUrl/PROJECT/`.
  private volatile boolean isFileServer;

  /// True once the server has sent any page or file. From then on, a 404 means that a file is
  /// missing, rather than that the user lacks permission.
  private volatile boolean hasReadAccess;

  /// Identifies a wheel to download by its project, version and hash.
  ///
  /// @param fileName the wheel's file name, if known. Without it, the server must offer a list of
  ///   its files
  public record WheelRequest(
      Release release, Hash hash, Optional<String> fileName, long maxBytes) {}

  public sealed interface FetchResult {}

  /// The wheel was found, and is now in the cache.
  public record Hit(String fileName, Digest digest) implements FetchResult {}

  /// The wheel could not be fetched.
  ///
  /// @param detail an explanation for the user, or an empty string
  public record Miss(MissReason reason, String detail) implements FetchResult {
    public static final Miss ABSENT = new Miss(MissReason.ABSENT, "");
    public static final Miss HASH_MISMATCH = new Miss(MissReason.HASH_MISMATCH, "");
  }

  public enum MissReason {
    ABSENT,
    /// The file is missing or private. Some hosts, such as GitHub, respond with 404 to an
    /// unauthenticated request for a private file.
    ABSENT_OR_HIDDEN,
    HASH_MISMATCH,
    UNAUTHORIZED,
    REQUEST_FAILED
  }

  /// Creates a client that loads its network settings on first use.
  ///
  /// @param baseUrl the URL of the wheelhouse. A query string such as `?token=...` is also added to
  ///   requests for the files under this URL
  /// @param networkSettings supplies the user's credentials, proxy, certificates, timeout and
  ///   retries
  public WheelhouseClient(
      URI baseUrl,
      Supplier<IndexConfiguration> networkSettings,
      Map<String, String> environment,
      DiskCacheStore store,
      ProgressListener listener) {
    this.baseUrl = baseUrl;
    this.store = store;
    this.listener = listener;
    this.httpClient =
        new Lazy<>(() -> {
          IndexConfiguration configuration = networkSettings.get();
          // Do not send stored credentials over an insecure connection.
          return new IndexHttpClient(
              configuration.isSecure(baseUrl)
                  ? configuration.withAdditionalIndex(baseUrl)
                  : configuration,
              environment,
              Backoff.DEFAULT,
              Map.of(),
              url -> Urls.withQueryOf(baseUrl, url));
        });
  }

  /// Returns the wheelhouse's URL without credentials and query.
  @Override
  public String toString() {
    return Urls.redact(baseUrl);
  }

  public FetchResult fetch(WheelRequest request) {
    Optional<Digest> cachedDigest = store.findBySha256(request.hash().hex());
    if (cachedDigest.isPresent() && request.fileName().isPresent()) {
      return new Hit(request.fileName().get(), cachedDigest.get());
    }
    try {
      return fatalMiss.isPresent() ? fatalMiss.get() : search(request);
    } catch (MachineSetupException e) {
      return saveFatalError(MissReason.UNAUTHORIZED, e.error());
    } catch (AsamanException e) {
      return saveFatalError(MissReason.REQUEST_FAILED, e);
    }
  }

  /// Changes a "not found" result to "not found or private" if no request to the server has
  /// succeeded. In that case the user may just lack credentials, because some servers answer 404
  /// for private files.
  ///
  /// Call this after all downloads have ended.
  public Miss refineMiss(Miss miss) {
    return miss.equals(Miss.ABSENT) && Urls.isValidHttpUrl(baseUrl) && !hasReadAccess
        ? new Miss(MissReason.ABSENT_OR_HIDDEN, "")
        : miss;
  }

  private Miss saveFatalError(MissReason reason, AsamanException e) {
    if (!(e.problem() instanceof Problem.IndexFailed failure)) {
      throw e;
    }
    Miss miss = new Miss(reason, failure.message().withoutHints().oneLine());
    fatalMiss = Optional.of(miss);
    return miss;
  }

  private FetchResult search(WheelRequest request) {
    ProjectName project = request.release().name();
    List<DistributionFile> projectFiles =
        isFileServer
            ? List.of()
            : projectPages.get(
                project, () -> fetchPage(resolveUrl(project + "/"), MAX_PROJECT_PAGE_BYTES));
    if (projectFiles.stream().anyMatch(file -> file.version(project).isPresent())) {
      return fetchFromListing(projectFiles, request);
    }
    FetchResult directResult =
        request
            .fileName()
            .map(name -> download(DistributionFile.of(resolveUrl(name)), request))
            .orElse(Miss.ABSENT);
    if (directResult instanceof Miss miss && miss.reason() == MissReason.ABSENT) {
      FetchResult listingResult = fetchFromListing(rootListing.get(), request);
      return listingResult.equals(Miss.ABSENT) ? miss : listingResult;
    }
    if (directResult instanceof Hit) {
      isFileServer = true;
    }
    return directResult;
  }

  private URI resolveUrl(String name) {
    return Urls.withPath(
        baseUrl, baseUrl.getRawPath().replaceFirst("/*$", "/") + name.replace("+", "%2B"));
  }

  private FetchResult fetchFromListing(List<DistributionFile> files, WheelRequest request) {
    FetchResult result = Miss.ABSENT;
    for (DistributionFile file :
        files.stream()
            .filter(candidate -> isCandidate(candidate, request))
            .limit(MAX_CANDIDATES)
            .toList()) {
      result =
          file.mayHaveAnyHash(List.of(request.hash()))
              ? download(file, request)
              : Miss.HASH_MISMATCH;
      if (result instanceof Hit) {
        break;
      }
      if (result.equals(Miss.ABSENT) && baseUrl.getRawQuery() != null) {
        result =
            new Miss(
                MissReason.REQUEST_FAILED,
                "the wheel's link returned status 404 (the token is sent only below this URL)");
      }
    }
    return result;
  }

  private static boolean isCandidate(DistributionFile file, WheelRequest request) {
    return request
        .fileName()
        .map(file.filename()::equals)
        .orElseGet(() ->
            WheelName.tryParse(file.filename())
                .filter(name -> name.release().isBuildOf(request.release()))
                .isPresent());
  }

  private List<DistributionFile> listRoot() {
    Optional<Path> folder =
        PackageIndexOptions.localPath(baseUrl).filter(path -> !Files.isRegularFile(path));
    if (folder.filter(path -> !Files.isDirectory(path)).isPresent()) {
      throw NetworkErrorClassifier.requestError(
          baseUrl,
          Message.of("the directory does not exist", Hint.of("check the path"))
              .withDetail("it was given as a location of already built wheels"));
    }
    return folder
        .map(FindLinksReader::listFolder)
        .orElseGet(() -> fetchPage(baseUrl, IndexPageReader.MAX_PAGE_BYTES));
  }

  /// Returns the files that a page links to. Returns an empty list if the response is not a valid
  /// page, because static file servers answer folder URLs in many ways. Network errors are still
  /// thrown.
  private List<DistributionFile> fetchPage(URI url, int maxBytes) {
    if (PackageIndexOptions.localPath(url).filter(path -> !Files.exists(path)).isPresent()) {
      return List.of();
    }
    try {
      Optional<IndexPageReader.Listing> page = httpClient.get().fetchUntrustedPage(url, maxBytes);
      page.ifPresent(_ -> hasReadAccess = true);
      return page.map(IndexPageReader.Listing::files).orElse(List.of());
    } catch (AsamanException e) {
      if (e.getCause() instanceof IOException) {
        throw e;
      }
      return List.of();
    }
  }

  /// Downloads a wheel into the cache and verifies it against the hash in `request`. Ignores the
  /// size and hashes in `listedFile`, because they come from the untrusted server.
  private FetchResult download(DistributionFile listedFile, WheelRequest request) {
    ScratchFolder folder = store.createScratchFolder("download");
    Path target = folder.resolve("file");
    DistributionFile file =
        new DistributionFile(listedFile.filename(), listedFile.url(), List.of());
    try (folder;
        ResumableDownload download =
            new ResumableDownload(file, List.of(request.hash()), target, listener)) {
      download.maxBytes = Math.min(request.maxBytes(), ResumableDownload.MAX_FILE_BYTES);
      Optional<Miss> miss = tryDownload(file.url(), download, target);
      if (download.lastStatus() == 200 || miss.isEmpty()) {
        hasReadAccess = true;
      }
      if (miss.isPresent()) {
        return miss.get();
      }
      store.moveIn(target, download.digest());
      store.indexBySha256(download.digest());
      return new Hit(file.filename(), download.digest());
    }
  }

  private Optional<Miss> tryDownload(URI url, ResumableDownload download, Path target) {
    try {
      httpClient.get().get(url, download);
      return Optional.empty();
    } catch (AsamanException e) {
      return Optional.of(
          switch (e.problem()) {
            case Problem.NotFound _ -> Miss.ABSENT;
            case Problem.HashMismatch _ ->
                new Miss(
                    MissReason.HASH_MISMATCH,
                    GitLfsPointerDetector.isPointer(target)
                        ? "the file is a Git LFS pointer, not the wheel"
                        : "");
            case Problem.IndexFailed _ when download.isTooLarge() -> Miss.HASH_MISMATCH;
            // Treat 403 as "not found", because storage services such as S3 send it for a missing
            // file.
            case Problem.IndexFailed _ when download.lastStatus() == 403 ->
                new Miss(
                    MissReason.ABSENT, "the file is missing or requires credentials (status 403)");
            case Problem.IndexFailed _ when download.lastStatus() == 401 ->
                new Miss(
                    MissReason.UNAUTHORIZED,
                    Urls.isHttps(url)
                        ? ""
                        : "stored credentials are sent over plain HTTP only to a `--trusted-host`");
            case Problem.IndexFailed _ when e.getCause() instanceof SocketTimeoutException ->
                throw e;
            case Problem.IndexFailed failure ->
                new Miss(MissReason.REQUEST_FAILED, failure.message().withoutHints().oneLine());
            default -> throw e;
          });
    }
  }
}
