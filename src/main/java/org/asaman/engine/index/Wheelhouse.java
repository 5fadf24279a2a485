package org.asaman.engine.index;

import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.index.settings.IndexOptions;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.project.LfsPointer;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;

/// Where a team keeps its wheels: an index, a folder, or a server of files. Nobody trusts it, so a
/// wheel counts only by a hash that is known beforehand.
public final class Wheelhouse {
  /// Of a wheel whose size is not known.
  public static final long MOST_BYTES = 1L << 30;

  /// Of a project's page. Many are read at once.
  private static final int LARGEST_PAGE = 4 << 20;

  /// Of the files that a page lists for one release.
  private static final int MOST_TRIED = 10;

  private final URI address;
  private final Lazy<IndexTransport> transport;
  private final CacheStore store;
  private final ProgressListener listener;
  private final OnceMap<ProjectName, List<DistributionFile>> pages = new OnceMap<>();
  private final Lazy<List<DistributionFile>> links = new Lazy<>(this::links);

  /// Once the whole wheelhouse has failed, no other wheel waits for it.
  private volatile Optional<Miss> fault = Optional.empty();

  /// Once it has given a file by its name, it is no index, and nobody asks it for pages.
  private volatile boolean servesFiles;

  /// Whether it has sent a page or a file, which shows that it does not hide them from this user.
  private volatile boolean hasServed;

  /// A wheel with a known hash.
  ///
  /// @param fileName without it, only a list of files can lead to the wheel
  public record Wanted(Release release, Hash hash, Optional<String> fileName, long mostBytes) {}

  public sealed interface Answer {}

  /// The wheel is in the store.
  public record Found(String fileName, Digest content) implements Answer {}

  /// Why there is no wheel.
  ///
  /// @param detail may be empty
  public record Miss(Reason reason, String detail) implements Answer {
    public static final Miss ABSENT = new Miss(Reason.ABSENT, "");
    public static final Miss OTHER_HASH = new Miss(Reason.OTHER_HASH, "");
  }

  public enum Reason {
    ABSENT,
    /// Some hosts, such as GitHub, answer 404 for a private file if the login is missing.
    ABSENT_OR_HIDDEN,
    OTHER_HASH,
    NO_LOGIN,
    NO_ANSWER
  }

  /// @param address may have a token in its query, which each request below it then gets
  /// @param network has the user's logins, proxy, certificates and limits
  public Wheelhouse(
      URI address,
      Supplier<IndexConfiguration> network,
      Map<String, String> environment,
      CacheStore store,
      ProgressListener listener) {
    this.address = address;
    this.store = store;
    this.listener = listener;
    this.transport =
        new Lazy<>(() -> {
          IndexConfiguration usual = network.get();
          // A stored login must not travel where others can read it.
          return new IndexTransport(
              usual.isSecure(address) ? usual.alsoAt(address) : usual,
              environment,
              Backoff.DEFAULT,
              Map.of(),
              url -> Urls.withQueryOf(address, url));
        });
  }

  /// Without its login and its query.
  @Override
  public String toString() {
    return Urls.redact(address);
  }

  public Answer fetch(Wanted wanted) {
    Optional<Digest> had = store.findBySha256(wanted.hash().hex());
    if (had.isPresent() && wanted.fileName().isPresent()) {
      return new Found(wanted.fileName().get(), had.get());
    }
    try {
      return fault.isPresent() ? fault.get() : search(wanted);
    } catch (SetupException e) {
      return failed(Reason.NO_LOGIN, e.fault());
    } catch (AsamanException e) {
      return failed(Reason.NO_ANSWER, e);
    }
  }

  /// Returns what a miss means in view of all other answers. Call it after the last [#fetch].
  public Miss explain(Miss miss) {
    return miss.equals(Miss.ABSENT) && Urls.isValidHttpUrl(address) && !hasServed
        ? new Miss(Reason.ABSENT_OR_HIDDEN, "")
        : miss;
  }

  private Miss failed(Reason reason, AsamanException e) {
    if (!(e.problem() instanceof Problem.IndexFailed failed)) {
      throw e;
    }
    Miss miss = new Miss(reason, failed.what());
    fault = Optional.of(miss);
    return miss;
  }

  private Answer search(Wanted wanted) {
    ProjectName project = wanted.release().name();
    List<DistributionFile> indexed =
        servesFiles
            ? List.of()
            : pages.get(project, () -> page(below(project + "/"), LARGEST_PAGE));
    if (indexed.stream().anyMatch(file -> file.version(project).isPresent())) {
      return among(indexed, wanted);
    }
    Answer byName =
        wanted
            .fileName()
            .map(name -> download(DistributionFile.of(below(name)), wanted))
            .orElse(Miss.ABSENT);
    if (byName instanceof Miss miss && miss.reason() == Reason.ABSENT) {
      Answer linked = among(links.get(), wanted);
      return linked.equals(Miss.ABSENT) ? miss : linked;
    }
    if (byName instanceof Found) {
      servesFiles = true;
    }
    return byName;
  }

  private URI below(String name) {
    return Urls.withPath(
        address, address.getRawPath().replaceFirst("/*$", "/") + name.replace("+", "%2B"));
  }

  private Answer among(List<DistributionFile> files, Wanted wanted) {
    Answer answer = Miss.ABSENT;
    for (DistributionFile file :
        files.stream().filter(one -> mayBe(one, wanted)).limit(MOST_TRIED).toList()) {
      answer = file.mayHave(List.of(wanted.hash())) ? download(file, wanted) : Miss.OTHER_HASH;
      if (answer instanceof Found) {
        break;
      }
      if (answer.equals(Miss.ABSENT) && address.getRawQuery() != null) {
        answer =
            new Miss(
                Reason.NO_ANSWER,
                "it lists the wheel, but its link gives status 404; only files below this address get its token");
      }
    }
    return answer;
  }

  private static boolean mayBe(DistributionFile file, Wanted wanted) {
    return wanted
        .fileName()
        .map(file.filename()::equals)
        .orElseGet(() ->
            WheelName.tryParse(file.filename())
                .filter(name -> name.release().isBuildOf(wanted.release()))
                .isPresent());
  }

  private List<DistributionFile> links() {
    Optional<Path> folder = IndexOptions.path(address).filter(path -> !Files.isRegularFile(path));
    if (folder.filter(path -> !Files.isDirectory(path)).isPresent()) {
      throw NetworkErrors.requestError(address, "is no folder", "");
    }
    return folder.map(FindLinksReader::folder).orElseGet(() -> page(address, SimpleApiReader.MOST_BYTES));
  }

  /// A server of files may answer anything for a folder. That means only that there is no page.
  private List<DistributionFile> page(URI url, int mostBytes) {
    if (IndexOptions.path(url).filter(path -> !Files.exists(path)).isPresent()) {
      return List.of();
    }
    try {
      Optional<SimpleApiReader.Listing> page = transport.get().untrustedPage(url, mostBytes);
      page.ifPresent(_ -> hasServed = true);
      return page.map(SimpleApiReader.Listing::files).orElse(List.of());
    } catch (AsamanException e) {
      if (e.getCause() instanceof IOException) {
        throw e;
      }
      return List.of();
    }
  }

  /// What the wheelhouse states of a file's size or hash does not count.
  private Answer download(DistributionFile listed, Wanted wanted) {
    Path folder = store.createTempFolder("download");
    Path target = folder.resolve("file");
    DistributionFile file = new DistributionFile(listed.filename(), listed.url(), List.of());
    try (ResumableDownload download = new ResumableDownload(file, List.of(wanted.hash()), target, listener)) {
      download.limit = Math.min(wanted.mostBytes(), ResumableDownload.MOST_BYTES);
      Optional<Miss> miss = receive(file.url(), download, target);
      if (download.status() == 200 || miss.isEmpty()) {
        hasServed = true;
      }
      if (miss.isPresent()) {
        return miss.get();
      }
      store.moveIn(target, download.digest());
      store.indexBySha256(download.digest());
      return new Found(file.filename(), download.digest());
    } finally {
      store.discard(folder);
    }
  }

  private Optional<Miss> receive(URI url, ResumableDownload download, Path target) {
    try {
      transport.get().get(url, download);
      return Optional.empty();
    } catch (AsamanException e) {
      return Optional.of(
          switch (e.problem()) {
            case Problem.NotFound _ -> Miss.ABSENT;
            case Problem.HashMismatch _ ->
                new Miss(
                    Reason.OTHER_HASH, LfsPointer.isPointer(target) ? "it has a pointer of Git LFS" : "");
            case Problem.IndexFailed _ when download.isTooLong() -> Miss.OTHER_HASH;
            // Storage buckets answer so where there is no such file.
            case Problem.IndexFailed _ when download.status() == 403 ->
                new Miss(Reason.ABSENT, "status 403, so the file is missing, or no login");
            case Problem.IndexFailed _ when download.status() == 401 ->
                new Miss(
                    Reason.NO_LOGIN,
                    Urls.isHttps(url)
                        ? ""
                        : "over plain HTTP, only a --trusted-host gets a stored login");
            case Problem.IndexFailed _ when e.getCause() instanceof SocketTimeoutException ->
                throw e;
            case Problem.IndexFailed failed -> new Miss(Reason.NO_ANSWER, failed.what());
            default -> throw e;
          });
    }
  }
}
