package org.asaman.host.index.registry;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.io.input.BoundedInputStream;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.Hash;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexHttpClient;
import org.asaman.host.index.LoopbackServer;
import org.asaman.host.index.ResumableDownload;
import org.asaman.host.index.http.HttpResponse;
import org.asaman.host.index.http.NetworkErrorClassifier;
import org.asaman.host.index.http.Urls;

/// Downloads packages and repodata from a conda channel, with the same retries, timeouts,
/// credentials and proxies as for a Python package index.
public final class CondaChannelClient {
  private static final long MAX_FILE_BYTES = 1L << 30;
  private static final String PROXIED_SHARDS_PATH = "relayed-shards/";

  private final URI channelUrl;
  private final IndexHttpClient httpClient;
  private final DiskCacheStore store;
  private final ProgressListener listener;
  private final ComputeOnceMap<String, Optional<Digest>> indexFiles = new ComputeOnceMap<>();

  /// Maps a folder path on asaman's local HTTP proxy to the remote URL that it stands for. These
  /// folders hold "shards", which are conda's per-package metadata files.
  private final Map<String, URI> upstreamShardUrls = new ConcurrentHashMap<>();

  /// A cached conda metadata file, such as `repodata.json`. Do not rename these fields: they are
  /// the JSON keys in the cache.
  ///
  /// @param validators headers such as `If-None-Match`, for a later conditional request
  record CacheEntry(String sha256, long size, Map<String, String> validators) {
    Digest digest() {
      return new Digest(sha256, size);
    }
  }

  /// Creates a client for a conda channel.
  ///
  /// @param isMirror true if the user chose the channel with `--toolchain-mirror`. Only such a
  ///   channel may receive the `default` login from `.netrc`
  public CondaChannelClient(
      String channelUrl,
      boolean isMirror,
      IndexConfiguration networkSettings,
      Map<String, String> environment,
      DiskCacheStore store,
      ProgressListener listener) {
    try {
      this.channelUrl = Urls.parse(channelUrl.replaceFirst("/*$", "/"));
    } catch (IllegalArgumentException _) {
      throw AsamanException.usage(
          "invalid conda-forge mirror URL '" + redactSecrets(channelUrl) + "'",
          Hint.of("correct `--toolchain-mirror`, as in https://example.org/conda-forge"));
    }
    this.httpClient =
        new IndexHttpClient(
            isMirror ? networkSettings.withAdditionalIndex(this.channelUrl) : networkSettings,
            environment,
            Backoff.DEFAULT,
            Map.of());
    this.store = store;
    this.listener = listener;
  }

  /// Removes credentials and conda tokens (`/t/TOKEN`) from every URL in the text.
  public static String redactSecrets(String text) {
    return text.replaceAll("(?<=://)\\S*@|/t/[^/]+", "");
  }

  /// Downloads the package at `path` into the cache. Throws unless it has the given hash and size.
  public void download(String path, Digest digest) {
    DistributionFile file = DistributionFile.of(channelUrl.resolve(path));
    ScratchFolder folder = store.createScratchFolder("download");
    Path target = folder.resolve("file");
    try (folder;
        ResumableDownload download =
            new ResumableDownload(file, List.of(Hash.sha256(digest.hash())), target, listener)) {
      download.maxBytes = MAX_FILE_BYTES;
      get(file.url(), download);
      if (!download.digest().equals(digest)) {
        throw AsamanException.badFile(
            file.filename(),
            Message.of(
                    "the download's size does not match the build lock",
                    Hint.of("check who changed the build lock"),
                    SyncedProjectHints.syncOrLock("then recreate it with", "--upgrade"))
                .withDetail("this conda package is part of the Python and tools used for builds")
                .withDetail(
                    "locked: %s bytes, downloaded: %s bytes"
                        .formatted(digest.size(), download.digest().size()))
                .withDetail(
                    "the hash matches, so the file is intact and the locked size is wrong"));
      }
      store.moveIn(target, digest);
    }
  }

  /// Fetches an index file such as `noarch/repodata.json.zst` into the cache, at most once per run.
  /// Returns empty if the channel lacks the file.
  Optional<Digest> fetchIndexFile(String path) {
    return indexFiles.get(
        path,
        () -> {
          Digest key =
              Digest.ofUtf8("conda index 1\n" + redactSecrets(channelUrl.toString()) + path);
          Optional<CacheEntry> cachedEntry =
              JsonCache.find(store, key, CacheEntry.class)
                  .filter(entry -> store.has(entry.digest()));
          // A file that is named after its hash never changes, so the cached copy needs no request.
          // This is true of conda's per-package metadata files (shards).
          return cachedEntry
              .filter(entry -> path.contains(entry.sha256()))
              .or(() ->
                  fetchIfModified(path, cachedEntry).map(entry -> JsonCache.put(store, key, entry)))
              .map(CacheEntry::digest);
        });
  }

  private Optional<CacheEntry> fetchIfModified(String path, Optional<CacheEntry> cachedEntry) {
    int nameStart = path.lastIndexOf('/') + 1;
    return get(
        upstreamShardUrls
            .getOrDefault(
                path.substring(0, nameStart), channelUrl.resolve(path.substring(0, nameStart)))
            .resolve(path.substring(nameStart)),
        new IndexHttpClient.FileRequest<>() {
          @Override
          public Map<String, String> requestHeaders() {
            return cachedEntry.map(CacheEntry::validators).orElse(Map.of());
          }

          // Status 304 means that the cached copy is current. For optional files such as
          // repodata.json.zst, treat 400, 403, 405 and 501 as "not found", because some mirrors
          // send them instead of 404.
          @Override
          public boolean handlesStatus(int status) {
            return (status == 304 && cachedEntry.isPresent())
                || (Set.of(400, 403, 405, 501).contains(status) && !path.endsWith(".json"));
          }

          @Override
          public Optional<CacheEntry> read(HttpResponse response) throws IOException {
            return response.status() == 200
                ? Optional.of(cacheResponse(response))
                : cachedEntry.filter(_ -> response.status() == 304);
          }
        });
  }

  private CacheEntry cacheResponse(HttpResponse response) throws IOException {
    try (ScratchFolder folder = store.createScratchFolder("download")) {
      Path file = folder.resolve("file");
      if (Files.copy(
              BoundedInputStream.builder()
                  .setInputStream(response.body())
                  .setMaxCount(MAX_FILE_BYTES)
                  .get(),
              file)
          == MAX_FILE_BYTES) {
        throw NetworkErrorClassifier.requestError(
            response.url(),
            "the conda channel's index is larger than 1 GiB",
            Hint.of("pass another conda-forge mirror with `--toolchain-mirror`"));
      }
      Digest digest = Digest.ofFile(file);
      store.moveIn(file, digest);
      Map<String, String> validators = response.revalidationHeaders(Integer.MAX_VALUE);
      return new CacheEntry(digest.hash(), digest.size(), validators);
    }
  }

  private <T> T get(URI url, IndexHttpClient.Request<T> request) {
    try {
      return httpClient.get(url, request);
    } catch (AsamanException e) {
      throw toChannelError(url, e);
    } catch (MachineSetupException e) {
      throw new MachineSetupException(toChannelError(url, e.error()));
    }
  }

  /// Rewrites an HTTP error for display: removes secrets from its URL and message, and adds a hint
  /// about `--toolchain-mirror`. The original exception is not attached, because it may contain an
  /// access token.
  private static AsamanException toChannelError(URI url, AsamanException error) {
    String displayUrl = redactSecrets(Urls.redact(url));
    return switch (error.problem()) {
      case Problem.NotFound _ ->
          new AsamanException(
              new Problem.IndexFailed(
                  displayUrl,
                  "the file is missing from the conda channel that provides Python and build tools",
                  Hint.of("if you use `--toolchain-mirror`, check its URL"),
                  SyncedProjectHints.syncOrLock("if the file was deleted, run", "--upgrade")));
      case Problem.IndexFailed failure ->
          new AsamanException(
              new Problem.IndexFailed(
                  displayUrl,
                  (error.getCause() instanceof IOException cause
                              && NetworkErrorClassifier.isTransient(cause)
                          ? failure
                              .message()
                              .withoutHints()
                              .withHints(
                                  Hint.of(
                                      "check your network, or pass a conda-forge mirror with `--toolchain-mirror`"))
                          : failure.message())
                      .withDetail("asaman downloads Python and build tools from this conda channel")
                      .mapText(CondaChannelClient::redactSecrets)));
      default -> error;
    };
  }

  /// Rewrites a conda channel's index so that its per-package metadata files (shards) are fetched
  /// through asaman's local proxy. If the index kept an absolute URL for the shards, the conda
  /// solver would request them directly, without credentials.
  ///
  /// @return the digest of the resulting index
  private Digest routeShardsThroughProxy(String path, Digest digest) {
    Optional<CondaShardedRepodata> index =
        CondaShardedRepodata.read(store.verifiedPath(digest))
            .filter(shardIndex -> shardIndex.shardsBaseUrl().matches("(\\w+:)?/.*"));
    if (index.isEmpty()) {
      return digest;
    }
    URI indexUrl = channelUrl.resolve(path);
    upstreamShardUrls.put(
        path.replace(CondaShardedRepodata.FILE_NAME, PROXIED_SHARDS_PATH),
        Urls.resolveLink(indexUrl, index.get().shardsBaseUrl().replaceFirst("/*$", "/"))
            .orElseThrow(() ->
                toChannelError(
                    indexUrl,
                    NetworkErrorClassifier.requestError(
                        indexUrl,
                        "the conda channel's index links to an invalid or unsafe URL",
                        Hint.of("pass another conda-forge mirror with `--toolchain-mirror`")))));
    return store.write(out -> index.get().writeWithBaseUrl(PROXIED_SHARDS_PATH, out));
  }

  /// Starts a proxy on localhost, through which the conda solver (py-rattler) reads the channel's
  /// package metadata.
  public LoopbackServer startProxy() {
    return new LoopbackServer(
        "the resolver for Python and compilers",
        (path, exchange) -> {
          Optional<Digest> file =
              Optional.of(path)
                  .filter(_ -> path.matches("(\\w[\\w.-]*/){0,4}\\w[\\w.-]*"))

                  // The conda solver requests repodata.json in every compression format, but needs
                  // only one. If the .zst file exists, do not download the .bz2 file.
                  .filter(_ ->
                      !path.endsWith(".bz2")
                          || fetchIndexFile(path.replace(".bz2", ".zst")).isEmpty())
                  .flatMap(this::fetchIndexFile)
                  .map(digest ->
                      path.endsWith(CondaShardedRepodata.FILE_NAME)
                          ? routeShardsThroughProxy(path, digest)
                          : digest);
          if (file.isEmpty() || exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(file.isEmpty() ? 404 : 200, -1);
          } else {
            LoopbackServer.sendFile(store.verifiedPath(file.get()), exchange);
          }
        });
  }
}
