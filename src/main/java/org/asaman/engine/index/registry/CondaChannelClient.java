package org.asaman.engine.index.registry;

import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.ResumableDownload;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.LoopbackServer;
import org.asaman.engine.index.IndexTransport;
import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.ResponseBodyStream;
import org.asaman.engine.index.http.Urls;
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
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.cache.JsonCache;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.requirements.Hash;

/// The files of a conda channel. They get the retries, time limits, logins and proxies of an
/// index's files.
public final class CondaChannelClient {
  private static final long LARGEST_FILE = 1L << 30;
  private static final String RELAYED_SHARDS = "relayed-shards/";
  private static final Map<String, String> VALIDATORS =
      Map.of("ETag", "If-None-Match", "Last-Modified", "If-Modified-Since");

  private final URI address;
  private final IndexTransport transport;
  private final CacheStore store;
  private final ProgressListener listener;
  private final OnceMap<String, Optional<Digest>> indexFiles = new OnceMap<>();

  /// Where the shards really are, by their folder in the relay.
  private final Map<String, URI> shards = new ConcurrentHashMap<>();

  /// A file of the index, with the headers that ask whether it has changed.
  record Cached(String sha256, long size, Map<String, String> validators) {
    Digest content() {
      return new Digest(sha256, size);
    }
  }

  /// @param isMirror whether the user named it. Only then it gets the default login of a netrc file
  public CondaChannelClient(
      String address,
      boolean isMirror,
      IndexConfiguration network,
      Map<String, String> environment,
      CacheStore store,
      ProgressListener listener) {
    try {
      this.address = Urls.parse(address.replaceFirst("/*$", "/"));
    } catch (IllegalArgumentException _) {
      throw AsamanException.usage(
          "'" + withoutSecrets(address) + "' is not an address", "correct --toolchain-mirror");
    }
    this.transport =
        new IndexTransport(
            isMirror ? network.alsoAt(this.address) : network,
            environment,
            Backoff.DEFAULT,
            Map.of());
    this.store = store;
    this.listener = listener;
  }

  /// Hides the password and the token of each address in a text.
  public static String withoutSecrets(String text) {
    return text.replaceAll("(?<=://)\\S*@|/t/[^/]+", "");
  }

  /// Stores a package, if the channel has this content under its path.
  public void download(String path, Digest content) {
    DistributionFile file = DistributionFile.of(address.resolve(path));
    Path folder = store.createTempFolder("download");
    Path target = folder.resolve("file");
    try (ResumableDownload download =
        new ResumableDownload(file, List.of(Hash.sha256(content.hash())), target, listener)) {
      download.limit = LARGEST_FILE;
      get(file.url(), download);
      if (!download.digest().equals(content)) {
        throw AsamanException.badFile(
            file.filename(), "does not have the pinned size", "run asaman lock --upgrade");
      }
      store.moveIn(target, content);
    } finally {
      store.discard(folder);
    }
  }

  /// A file of the channel's index, such as `noarch/repodata.json.zst`. A run asks for each once.
  Optional<Digest> indexFile(String path) {
    return indexFiles.get(
        path,
        () -> {
          Digest key = Digest.ofUtf8("conda index 1\n" + withoutSecrets(address.toString()) + path);
          Optional<Cached> known =
              JsonCache.find(store, key, Cached.class).filter(one -> store.has(one.content()));
          // A shard is named after its hash, so it never changes.
          return known
              .filter(one -> path.contains(one.sha256()))
              .or(() -> fetch(path, known).map(found -> JsonCache.put(store, key, found)))
              .map(Cached::content);
        });
  }

  private Optional<Cached> fetch(String path, Optional<Cached> known) {
    int name = path.lastIndexOf('/') + 1;
    return get(
        shards
            .getOrDefault(path.substring(0, name), address.resolve(path.substring(0, name)))
            .resolve(path.substring(name)),
        new IndexTransport.Exchange<>() {
          @Override
          public Map<String, String> requestHeaders() {
            return known.map(Cached::validators).orElse(Map.of());
          }

          @Override
          public ResponseBodyStream.TimeLimit pace() {
            return ResponseBodyStream.TimeLimit.FILE_DOWNLOAD;
          }

          // Mirrors refuse the optional forms of the index in several ways.
          @Override
          public boolean takes(int status) {
            return (status == 304 && known.isPresent())
                || (Set.of(400, 403, 405, 501).contains(status) && !path.endsWith(".json"));
          }

          @Override
          public Optional<Cached> read(HttpResponse answer) throws IOException {
            return answer.status() == 200
                ? Optional.of(keep(answer))
                : known.filter(_ -> answer.status() == 304);
          }
        });
  }

  private Cached keep(HttpResponse answer) throws IOException {
    try (ScratchFolder folder = store.createScratchFolder("download")) {
      Path file = folder.resolve("file");
      if (Files.copy(
              BoundedInputStream.builder()
                  .setInputStream(answer.body())
                  .setMaxCount(LARGEST_FILE)
                  .get(),
              file)
          == LARGEST_FILE) {
        throw NetworkErrors.requestError(answer.url(), "has more than 1 GiB", "use another --toolchain-mirror");
      }
      Digest content = Digest.ofFile(file);
      store.moveIn(file, content);
      Map<String, String> validators = new TreeMap<>();
      VALIDATORS.forEach((given, asked) ->
          answer
              .header(given)
              .filter(text -> text.matches("[ -~]+"))
              .ifPresent(text -> validators.put(asked, text)));
      return new Cached(content.hash(), content.size(), validators);
    }
  }

  private <T> T get(URI url, IndexTransport.Exchange<T> exchange) {
    try {
      return transport.get(url, exchange);
    } catch (AsamanException e) {
      throw ofChannel(url, e);
    } catch (SetupException e) {
      throw new SetupException(ofChannel(url, e.fault()));
    }
  }

  /// The cause is left out, as it may show a token.
  private static AsamanException ofChannel(URI url, AsamanException fault) {
    String shown = withoutSecrets(Urls.redact(url));
    return switch (fault.problem()) {
      case Problem.NotFound _ ->
          new AsamanException(
              new Problem.IndexFailed(
                  shown,
                  "is missing",
                  "check --toolchain-mirror; if the channel has deleted the file, run asaman lock --upgrade"));
      case Problem.IndexFailed failed ->
          new AsamanException(
              new Problem.IndexFailed(
                  shown,
                  withoutSecrets(failed.what()),
                  fault.getCause() instanceof IOException cause && NetworkErrors.isTransient(cause)
                      ? "check your network and --toolchain-mirror"
                      : failed.hint()));
      default -> fault;
    };
  }

  /// The solver would follow a full address by itself, without the user's login.
  private Digest withRelayedShards(String path, Digest content) {
    Optional<CondaShardIndex> index =
        CondaShardIndex.read(store.verifiedPath(content))
            .filter(one -> one.shardsAddress().matches("(\\w+:)?/.*"));
    if (index.isEmpty()) {
      return content;
    }
    URI page = address.resolve(path);
    shards.put(
        path.replace(CondaShardIndex.FILE, RELAYED_SHARDS),
        Urls.resolveLink(page, index.get().shardsAddress().replaceFirst("/*$", "/"))
            .orElseThrow(() ->
                ofChannel(
                    page,
                    NetworkErrors.requestError(
                        page,
                        "has its shards at an address that asaman does not follow",
                        "use another --toolchain-mirror"))));
    return store.write(out -> index.get().writeWith(RELAYED_SHARDS, out));
  }

  /// Offers the channel's index to the solver.
  public LoopbackServer relay() {
    return new LoopbackServer(
        "py-rattler",
        (path, exchange) -> {
          Optional<Digest> file =
              Optional.of(path)
                  .filter(_ -> path.matches("(\\w[\\w.-]*/){0,4}\\w[\\w.-]*"))

                  // The solver probes each form of the index, and one is enough.
                  .filter(_ ->
                      !path.endsWith(".bz2") || indexFile(path.replace(".bz2", ".zst")).isEmpty())
                  .flatMap(this::indexFile)
                  .map(found ->
                      path.endsWith(CondaShardIndex.FILE) ? withRelayedShards(path, found) : found);
          if (file.isEmpty() || exchange.getRequestMethod().equals("HEAD")) {
            exchange.sendResponseHeaders(file.isEmpty() ? 404 : 200, -1);
          } else {
            LoopbackServer.send(store.verifiedPath(file.get()), exchange);
          }
        });
  }
}
