package org.asaman.engine.index.registry;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.io.input.BoundedInputStream;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.concurrent.ComputeOnceMap;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexTransport;
import org.asaman.engine.index.LoopbackServer;
import org.asaman.engine.index.ResumableDownload;
import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.ResponseBodyStream;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.Hash;

/// Downloads packages and repodata from a conda channel, with the same retries, timeouts,
/// credentials and proxies as for a Python package index.
public final class CondaChannelClient {
  private static final long MAX_FILE_BYTES = 1L << 30;
  private static final String RELAYED_SHARDS_PATH = "relayed-shards/";
  private static final Map<String, String> CONDITIONAL_HEADER_NAMES =
      Map.of("ETag", "If-None-Match", "Last-Modified", "If-Modified-Since");

  private final URI channelUrl;
  private final IndexTransport transport;
  private final CacheStore store;
  private final ProgressListener listener;
  private final ComputeOnceMap<String, Optional<Digest>> indexFiles = new ComputeOnceMap<>();

  /// Maps each shard folder on the loopback relay to the upstream URL of its shards.
  private final Map<String, URI> upstreamShardUrls = new ConcurrentHashMap<>();

  /// A cached repodata file. The component names are stored as JSON in the cache.
  ///
  /// @param validators headers such as `If-None-Match`, for a later conditional request
  record CacheEntry(String sha256, long size, Map<String, String> validators) {
    Digest digest() {
      return new Digest(sha256, size);
    }
  }

  /// @param isMirror true if the user configured this channel as a mirror. Only a mirror receives
  ///   the `default` credentials of a netrc file
  public CondaChannelClient(
      String channelUrl,
      boolean isMirror,
      IndexConfiguration networkSettings,
      Map<String, String> environment,
      CacheStore store,
      ProgressListener listener) {
    try {
      this.channelUrl = Urls.parse(channelUrl.replaceFirst("/*$", "/"));
    } catch (IllegalArgumentException _) {
      throw AsamanException.usage(
          "'" + redactSecrets(channelUrl) + "' is not an address", "correct --toolchain-mirror");
    }
    this.transport =
        new IndexTransport(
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
    Path folder = store.createTempFolder("download");
    Path target = folder.resolve("file");
    try (ResumableDownload download =
        new ResumableDownload(file, List.of(Hash.sha256(digest.hash())), target, listener)) {
      download.maxBytes = MAX_FILE_BYTES;
      get(file.url(), download);
      if (!download.digest().equals(digest)) {
        throw AsamanException.badFile(
            file.filename(), "does not have the pinned size", "run asaman lock --upgrade");
      }
      store.moveIn(target, digest);
    } finally {
      store.deleteTempFolder(folder);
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
          // A shard is named after its hash, so a cached shard needs no revalidation.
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
        new IndexTransport.Exchange<>() {
          @Override
          public Map<String, String> requestHeaders() {
            return cachedEntry.map(CacheEntry::validators).orElse(Map.of());
          }

          @Override
          public ResponseBodyStream.TimeLimit timeLimit() {
            return ResponseBodyStream.TimeLimit.FILE_DOWNLOAD;
          }

          // Mirrors that lack an optional repodata format respond with various error statuses.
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
        throw NetworkErrors.requestError(
            response.url(), "has more than 1 GiB", "use another --toolchain-mirror");
      }
      Digest digest = Digest.ofFile(file);
      store.moveIn(file, digest);
      Map<String, String> validators = new TreeMap<>();
      CONDITIONAL_HEADER_NAMES.forEach((responseHeader, requestHeader) ->
          response
              .header(responseHeader)
              .filter(text -> text.matches("[ -~]+"))
              .ifPresent(text -> validators.put(requestHeader, text)));
      return new CacheEntry(digest.hash(), digest.size(), validators);
    }
  }

  private <T> T get(URI url, IndexTransport.Exchange<T> exchange) {
    try {
      return transport.get(url, exchange);
    } catch (AsamanException e) {
      throw toChannelError(url, e);
    } catch (SetupException e) {
      throw new SetupException(toChannelError(url, e.error()));
    }
  }

  /// Redacts secrets from a transport error, and gives it a hint that fits a conda channel. Drops
  /// the cause, which may contain a token.
  private static AsamanException toChannelError(URI url, AsamanException error) {
    String displayUrl = redactSecrets(Urls.redact(url));
    return switch (error.problem()) {
      case Problem.NotFound _ ->
          new AsamanException(
              new Problem.IndexFailed(
                  displayUrl,
                  "is missing",
                  "check --toolchain-mirror; if the channel has deleted the file, run asaman lock --upgrade"));
      case Problem.IndexFailed failure ->
          new AsamanException(
              new Problem.IndexFailed(
                  displayUrl,
                  redactSecrets(failure.message()),
                  error.getCause() instanceof IOException cause && NetworkErrors.isTransient(cause)
                      ? "check your network and --toolchain-mirror"
                      : failure.hint()));
      default -> error;
    };
  }

  /// Rewrites an absolute shards URL in a shard index to point to the relay, and returns the digest
  /// of the result. The solver would otherwise fetch the shards directly, without the user's
  /// credentials.
  private Digest routeShardsThroughRelay(String path, Digest digest) {
    Optional<CondaShardIndex> index =
        CondaShardIndex.read(store.verifiedPath(digest))
            .filter(shardIndex -> shardIndex.shardsBaseUrl().matches("(\\w+:)?/.*"));
    if (index.isEmpty()) {
      return digest;
    }
    URI indexUrl = channelUrl.resolve(path);
    upstreamShardUrls.put(
        path.replace(CondaShardIndex.FILE_NAME, RELAYED_SHARDS_PATH),
        Urls.resolveLink(indexUrl, index.get().shardsBaseUrl().replaceFirst("/*$", "/"))
            .orElseThrow(() ->
                toChannelError(
                    indexUrl,
                    NetworkErrors.requestError(
                        indexUrl,
                        "has its shards at an address that asaman does not follow",
                        "use another --toolchain-mirror"))));
    return store.write(out -> index.get().writeWithBaseUrl(RELAYED_SHARDS_PATH, out));
  }

  /// Starts a loopback server that relays the channel's repodata to the solver.
  public LoopbackServer startRelay() {
    return new LoopbackServer(
        "py-rattler",
        (path, exchange) -> {
          Optional<Digest> file =
              Optional.of(path)
                  .filter(_ -> path.matches("(\\w[\\w.-]*/){0,4}\\w[\\w.-]*"))

                  // The solver probes every repodata format. Skip the .bz2 download if the .zst
                  // file exists.
                  .filter(_ ->
                      !path.endsWith(".bz2")
                          || fetchIndexFile(path.replace(".bz2", ".zst")).isEmpty())
                  .flatMap(this::fetchIndexFile)
                  .map(digest ->
                      path.endsWith(CondaShardIndex.FILE_NAME)
                          ? routeShardsThroughRelay(path, digest)
                          : digest);
          if (file.isEmpty() || exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(file.isEmpty() ? 404 : 200, -1);
          } else {
            LoopbackServer.sendFile(store.verifiedPath(file.get()), exchange);
          }
        });
  }
}
