package org.asaman.engine.index;

import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.ResponseBodyStream;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexOptions;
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
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.engine.host.concurrent.KeyedLocks;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// Where packages come from: folders and pages of links, and the simple repository API of indexes.
///
/// Nothing is touched, not even pip's configuration, before something is asked for. Safe for many
/// threads; each page is fetched once.
public final class IndexClient {
  private static final URI NOWHERE = URI.create("file:///nowhere/");
  private static final int MOST_PROVENANCE = 8 << 20;

  private final Lazy<IndexConfiguration> configuration;
  private final Lazy<IndexTransport> transport;
  private final FindLinksReader findLinks;
  private final boolean noIndex;
  private volatile ProgressListener downloads = _ -> {};
  private final ConcurrentMap<IndexUrl, FindLinksReader> flat = new ConcurrentHashMap<>();
  private final Optional<String> offline;
  private final KeyedLocks<ProjectName> fetching = new KeyedLocks<>();
  private final Map<ProjectName, ReleaseFilter> filters = new ConcurrentHashMap<>();
  private final Map<ProjectName, Map<String, String>> validators = new ConcurrentHashMap<>();
  private final ConcurrentMap<ProjectName, Lazy<Optional<IndexProjectListing>>> indexed;
  private final ConcurrentMap<ProjectName, Lazy<List<DistributionFile>>> further =
      new ConcurrentHashMap<>();

  /// With what the user said; the configuration, which must hold that too, is asked for when it is
  /// first needed.
  public IndexClient(
      IndexOptions options,
      Supplier<IndexConfiguration> configuration,
      Map<String, String> environment) {
    this(options, configuration, environment, Backoff.DEFAULT, Optional.empty());
  }

  /// Nothing but what `where`, such as `in bundle.tar`, has already given: all else is not found.
  public static IndexClient none(String where) {
    return new IndexClient(
        IndexOptions.NO_INDEX, IndexConfiguration::of, Map.of(), Backoff.DEFAULT, Optional.of(where));
  }

  /// Reaches addresses as pip is configured to, and looks for no packages.
  public static IndexClient withoutIndex(Path python, Map<String, String> environment) {
    return new IndexClient(
        IndexOptions.NO_INDEX,
        () ->
            PipConfiguration.of(python.toString(), environment)
                .reaching(List.of())
                .with(IndexOptions.NO_INDEX),
        environment);
  }

  IndexClient(
      IndexOptions options,
      Supplier<IndexConfiguration> configuration,
      Map<String, String> environment,
      Backoff pause,
      Optional<String> offline) {
    this.offline = offline;
    this.configuration = new Lazy<>(configuration);
    this.transport =
        new Lazy<>(() -> new IndexTransport(this.configuration.get(), environment, pause, Map.of()));
    this.findLinks = new FindLinksReader(options.findLinks(), transport);
    this.noIndex = options.noIndex();
    this.indexed = new ConcurrentHashMap<>();
  }

  private IndexClient(IndexClient shared) {
    this.offline = shared.offline;
    this.configuration = shared.configuration;
    this.transport = shared.transport;
    this.findLinks = new FindLinksReader(List.of(), transport);
    this.noIndex = shared.noIndex;
    this.downloads = shared.downloads;
    this.indexed = shared.indexed;
  }

  /// Shows the progress of its large downloads.
  public IndexClient reportingTo(ProgressListener listener) {
    downloads = listener;
    return this;
  }

  /// The indexes without `--find-links`. Both clients share their pages and connections.
  public IndexClient withoutLinks() {
    return new IndexClient(this);
  }

  /// The whole page of a project, if there is just one index and nothing else offers the project.
  public Optional<IndexProjectListing> onOnlyIndex(ProjectName name) {
    IndexConfiguration places = configuration.get();
    boolean only =
        !places.noIndex()
            && places.indexes().size() == 1
            && !places.needsRouting()
            && !filters.containsKey(name)
            && findLinks.covers(places.findLinks())
            && linked(name).isEmpty();
    return only ? indexed(name) : Optional.empty();
  }

  /// The files of a project: those found by `--find-links`, then those of the first index that has
  /// it. No further index is asked: another's project of the same name is another project.
  public Optional<IndexProjectListing> project(ProjectName name) {
    List<DistributionFile> files = new ArrayList<>(linked(name));
    Optional<IndexProjectListing> project = indexed(name);
    project.ifPresent(found -> files.addAll(found.files()));
    return files.isEmpty() && project.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new IndexProjectListing(
                name,
                project.map(IndexProjectListing::from).orElseGet(this::places),
                files,
                project.flatMap(IndexProjectListing::status)));
  }

  /// The files of [#project], or none if there is no such project.
  public List<DistributionFile> files(ProjectName name) {
    return project(name).map(IndexProjectListing::files).orElse(List.of());
  }

  /// The same, as it is now: for those that run for long. What was known stays if nobody answers.
  public Optional<IndexProjectListing> latest(ProjectName name) {
    flat.clear();
    Lazy<Optional<IndexProjectListing>> latest = new Lazy<>(() -> ask(name));
    if (!noIndex) {
      try {
        Optional<IndexProjectListing> _ = latest.get();
      } catch (SetupException e) {
        throw e.fault(); // a server outlives an expired login
      }
      indexed.put(name, latest);
      further.remove(name);
    }
    return project(name);
  }

  /// Throws if the index has locked the project as unsafe.
  public void refuseQuarantined(ProjectName name) {
    indexed(name)
        .flatMap(IndexProjectListing::status)
        .filter(status -> status.word().equals("quarantined"))
        .ifPresent(status -> {
          throw new AsamanException(new Problem.Quarantined(name.value(), status.reason()));
        });
  }

  /// The files of a project, whatever [#narrowTo] has said.
  public List<DistributionFile> allReleases(ProjectName name) {
    if (filters.remove(name) != null) {
      indexed.remove(name);
      further.remove(name);
    }
    return everywhere(name);
  }

  /// The headers that ask whether a project's page is still what it was in this run. Empty unless
  /// one index alone has the project's files.
  public Map<String, String> validators(ProjectName name) {
    return onlyPage(name).map(_ -> validators.getOrDefault(name, Map.of())).orElse(Map.of());
  }

  /// Asks with the [#validators] of an earlier run. A page that has changed is kept for this run.
  public boolean isUnchanged(ProjectName name, Map<String, String> earlier) {
    Optional<IndexUrl> only =
        onlyPage(name).filter(_ -> !earlier.isEmpty() && !indexed.containsKey(name));
    if (only.isEmpty()) {
      return false;
    }
    Optional<SimpleApiReader.Listing> found = page(only.get(), name, earlier);
    if (found.filter(SimpleApiReader.Listing::unchanged).isPresent()) {
      return true;
    }
    indexed.putIfAbsent(
        name, new Lazy<>(() -> found.map(listing -> project(only.get(), name, listing))));
    return false;
  }

  /// Whether all files of a project come from indexes on other machines.
  public boolean isRemote(ProjectName name) {
    return !noIndex
        && linked(name).isEmpty()
        && indexes(name).stream()
            .map(IndexUrl::url)
            .allMatch(url -> Urls.isValidHttpUrl(url) && !Urls.isLocalhost(url));
  }

  private Optional<IndexUrl> onlyPage(ProjectName name) {
    List<IndexUrl> all = noIndex ? List.of() : indexes(name);
    return all.stream()
        .filter(index -> all.size() == 1 && !index.flat() && linked(name).isEmpty())
        .findFirst();
  }

  /// From now on, the pages of these projects may lack the files of other releases.
  public void narrowTo(List<Release> releases) {
    releases.stream()
        .collect(
            Collectors.groupingBy(
                Release::name, Collectors.mapping(Release::version, Collectors.toList())))
        .forEach((name, versions) -> filters.put(name, ReleaseFilter.of(versions)));
  }

  /// Forgets every page.
  public void forget() {
    indexed.clear();
    flat.clear();
    further.clear();
  }

  /// Brings a file into a store, unless it was downloaded before: equal bytes that came about here
  /// do not show what the index has. Only what is right arrives there: with one of the `expected`
  /// hashes (if there are any), the index's own, and the size.
  public Digest download(DistributionFile file, List<Hash> expected, CacheStore store) {
    Optional<Digest> had =
        file.hashes().stream().flatMap(hash -> store.findBySha256(hash.hex()).stream()).findFirst();
    if (had.isPresent()) {
      FileHasher.check(file.filename(), store.verifiedPath(had.get()), expected);
      return had.get();
    }
    try (ScratchFolder folder = store.createScratchFolder("download")) {
      Path target = folder.resolve("file");
      Digest digest = download(file, expected, target);
      store.moveIn(target, digest);
      store.indexBySha256(digest);
      return digest;
    }
  }

  Digest download(DistributionFile file, List<Hash> expected, Path target) {
    if (offline.isPresent()) {
      throw AsamanException.notFound(file.filename(), offline.get(), "run asaman bundle again");
    }
    try (ResumableDownload download = new ResumableDownload(file, expected, target, downloads)) {
      transport.get().get(file.url(), download);
      return download.digest();
    }
  }

  /// The names of the files in a wheel, as far as they can be read. No hash vouches for them.
  public Optional<List<String>> names(DistributionFile wheel, CacheStore store) {
    Optional<Digest> had = wheel.sha256().flatMap(store::findBySha256);
    if (had.isPresent()) {
      return ZipArchive.listFileNames(store.verifiedPath(had.get()));
    }
    try (ScratchFolder folder = store.createScratchFolder("listing")) {
      return RemoteZipListing.names(wheel, transport.get(), folder.resolve("wheel"))
          .or(() ->
              wheel.size().isPresent()
                  ? Optional.empty()
                  : ZipArchive.listFileNames(store.verifiedPath(download(wheel, List.of(), store))));
    }
  }

  /// Fetches files of a project while no other thread does, so that a file with a known hash comes
  /// only once.
  public <T> T exclusively(ProjectName project, Supplier<T> fetch) {
    return ParallelTasks.withLock(fetching.forKey(project), fetch);
  }

  /// Whether no index is asked.
  public boolean isOffline() {
    return noIndex;
  }

  /// Downloads a file of which the hashes are known from elsewhere: from its address, or else from
  /// wherever it is listed now. All of the hashes must be right.
  public Digest downloadKnown(ProjectName project, DistributionFile file, CacheStore store) {
    try {
      return download(file, file.hashes(), store);
    } catch (AsamanException e) {
      return switch (e.problem()) {
        case Problem.IndexFailed _, Problem.NotFound _ -> {
          DistributionFile listed = listed(project, file).orElseThrow(() -> nowhere(e));
          yield download(file.at(listed.url()), file.hashes(), store);
        }
        default -> throw e;
      };
    }
  }

  private static AsamanException nowhere(AsamanException cause) {
    return cause.problem() instanceof Problem.NotFound(String what, String where, _, _)
        ? new AsamanException(
            new Problem.NotFound(
                what,
                where + ", and nowhere else with its hash",
                "name a folder that has it with --find-links DIR, or run asaman lock again"),
            cause)
        : cause;
  }

  /// The same file where files are looked for now, `--find-links` first; none if the index cannot
  /// be asked.
  public Optional<DistributionFile> listed(ProjectName project, DistributionFile wanted) {
    // Ignore errors here, so that the user sees why the file's original URL failed.
    return ExceptionTranslator.find(() ->
        among(linked(project), wanted)
            .or(() -> indexed(project).flatMap(found -> among(found.files(), wanted))));
  }

  /// The file that one of the hashes is stated for or, where none is stated, that has the name.
  private static Optional<DistributionFile> among(
      List<DistributionFile> files, DistributionFile wanted) {
    return files.stream()
        .filter(file -> file.hashes().stream().anyMatch(wanted.hashes()::contains))
        .findFirst()
        .or(() ->
            files.stream()
                .filter(file -> file.hashes().isEmpty())
                .filter(file -> file.filename().equals(wanted.filename()))
                .findFirst());
  }

  /// The publisher in a file's attestation, such as `GitHub psf/requests`.
  public Optional<String> publisher(DistributionFile file) {
    return ExceptionTranslator.find(() -> attestation(file, _ -> {}).map(Attestation::publisher));
  }

  /// Empty if the index has none, or it cannot be read.
  ///
  /// @param unusable hears why an attestation that the index lists cannot be used
  /// @throws AsamanException if the server keeps failing
  public Optional<Attestation> attestation(DistributionFile file, Consumer<String> unusable) {
    try {
      return file.provenance()
          .map(url ->
              Attestation.of(
                  read(url, MOST_PROVENANCE)
                      .orElseThrow(() ->
                          AsamanException.badFile(Urls.redact(url), "is missing or forbidden", "")),
                  file));
    } catch (AsamanException e) {
      if (e.getCause() instanceof NetworkErrors.ServerBusyException) {
        throw e; // a passing fault must not change a verdict
      }
      unusable.accept(ProblemFormatter.oneLine(e.problem()));
      return Optional.empty();
    }
  }

  /// Hands on a file as it comes, and keeps it if it is what the index states. Whoever gets it must
  /// check it.
  ///
  /// @param out asked for when the file begins to come; it is closed only if all of it came
  public void copy(DistributionFile file, Supplier<OutputStream> out, CacheStore store) {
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
                public ResponseBodyStream.TimeLimit pace() {
                  return ResponseBodyStream.TimeLimit.FILE_DOWNLOAD;
                }

                @Override
                public Void read(HttpResponse answer) throws IOException {
                  if (answer.isNotFound()) {
                    throw ResumableDownload.missing(file, answer.url());
                  }
                  long most = file.size().orElse(ResumableDownload.MOST_BYTES);
                  copy(answer.body(), most, out, target);
                  return null;
                }
              });
      FileHasher.check(file.filename(), target, file.hashes());
      store.indexBySha256(store.putFile(target));
    }
  }

  /// Another try may help until something was sent.
  private static void copy(InputStream in, long most, Supplier<OutputStream> receiver, Path target)
      throws IOException {
    byte[] buffer = new byte[1 << 16];
    int read = in.read(buffer);
    try (OutputStream kept = Files.newOutputStream(target)) {
      OutputStream out = receiver.get();
      long size = 0;
      for (; read >= 0; read = in.read(buffer)) {
        size += read;
        if (size > most) {
          throw new IOException("more came than the index states");
        }
        out.write(buffer, 0, read);
        kept.write(buffer, 0, read);
      }
      out.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// What an address holds; empty if there is nothing, or if the server will not say.
  ///
  /// @param limit of more bytes only one more comes
  public Optional<byte[]> read(URI url, int limit) {
    return transport
        .get()
        .get(
            url,
            new IndexTransport.Exchange<>() {
              // Storage buckets answer so where there is no such file.
              @Override
              public boolean takes(int status) {
                return status == 403;
              }

              @Override
              public Optional<byte[]> read(HttpResponse answer) throws IOException {
                return answer.isNotFound() || answer.status() == 403
                    ? Optional.empty()
                    : Optional.of(answer.body().readNBytes(limit + 1));
              }
            });
  }

  /// An address as it may be told to anyone: without credentials or query; none of a file on this
  /// machine.
  public static Optional<URI> publicUrl(URI url) {
    return Urls.isFile(url) ? Optional.empty() : Optional.of(URI.create(Urls.redact(url)));
  }

  /// The address of a file as a record or a recipe of somebody else names it. Only another machine
  /// is asked for that, and only over https; all else leads nowhere, and the file is looked for by
  /// its hash where files are looked for anyway.
  public static URI stated(Optional<URI> address) {
    return address.filter(Urls::isRemoteHttps).orElse(NOWHERE);
  }

  /// Where a file is, as a lock may tell it: its public address, or its plain path here.
  public static URI place(URI url) {
    return Urls.isFile(url) ? Urls.toPath(url).toUri() : URI.create(Urls.redact(url));
  }

  /// Whether an index configured for the project has this address, which is without a login.
  public boolean hasIndexAt(ProjectName name, String address) {
    String folder = address.endsWith("/") ? address : address + "/";
    return !noIndex && indexes(name).stream().anyMatch(index -> index.toString().equals(folder));
  }

  /// Whether `--find-links` offers a file of this release.
  public boolean isLinked(Release release) {
    return linked(release.name()).stream().anyMatch(file -> file.isOf(release));
  }

  List<DistributionFile> linked(ProjectName name) {
    return findLinks.of(name);
  }

  public Optional<IndexProjectListing> indexed(ProjectName name) {
    return noIndex
        ? Optional.empty()
        : indexed.computeIfAbsent(name, key -> new Lazy<>(() -> ask(key))).get();
  }

  /// Everywhere that is looked, without credentials: for a message, or to tell it from others.
  public String places() {
    List<String> places = new ArrayList<>(findLinks.shown());
    if (!noIndex) {
      configuration.get().indexes().forEach(index -> places.add(index.toString()));
      places.addAll(configuration.get().routes().shown());
    }
    return offline.orElse(
        places.isEmpty() ? "anywhere, because of --no-index" : "in " + String.join(", ", places));
  }

  /// The files of a project in every place. pip chooses among all of them, not only those of the
  /// first index.
  public List<DistributionFile> everywhere(ProjectName name) {
    List<DistributionFile> files = new ArrayList<>(files(name));
    indexed(name)
        .ifPresent(first ->
            files.addAll(further.computeIfAbsent(name, _ -> new Lazy<>(() -> after(first))).get()));
    return files;
  }

  private List<DistributionFile> after(IndexProjectListing first) {
    return indexes(first.name()).stream()
        .dropWhile(index -> !first.from().equals("in " + index))
        .skip(1)
        .flatMap(index -> ask(first.name(), List.of(index)).stream())
        .flatMap(project -> project.files().stream())
        .toList();
  }

  /// A project that is pinned to several indexes has the files of them all.
  private Optional<IndexProjectListing> ask(ProjectName name) {
    List<IndexUrl> pinned = configuration.get().routes().pinned(name);
    return pinned.size() < 2
        ? ask(name, indexes(name))
        : pinned.stream()
            .flatMap(index -> ask(name, List.of(index)).stream())
            .reduce((first, next) ->
                new IndexProjectListing(
                    name,
                    first.from() + " and " + next.from(),
                    Stream.concat(first.files().stream(), next.files().stream()).toList(),
                    first.status().or(next::status)));
  }

  private Optional<IndexProjectListing> ask(ProjectName name, List<IndexUrl> indexes) {
    for (IndexUrl index : indexes) {
      if (index.flat()) {
        List<DistributionFile> files =
            flat.computeIfAbsent(index, _ -> new FindLinksReader(List.of(index.url()), transport))
                .of(name);
        if (files.isEmpty()) {
          continue;
        }
        return Optional.of(new IndexProjectListing(name, "in " + index, files, Optional.empty()));
      }
      Optional<SimpleApiReader.Listing> found = page(index, name, Map.of());
      if (found.isPresent()) {
        return Optional.of(project(index, name, found.get()));
      }
    }
    return Optional.empty();
  }

  private Optional<SimpleApiReader.Listing> page(
      IndexUrl index, ProjectName name, Map<String, String> conditions) {
    URI page = Urls.withPath(index.url(), index.url().getRawPath() + name.value() + "/");
    return transport
        .get()
        .page(
            page,
            new SimpleApiReader(filters.getOrDefault(name, ReleaseFilter.ALL), conditions),
            () -> hidesUnknownProjects(index, name));
  }

  private IndexProjectListing project(IndexUrl index, ProjectName name, SimpleApiReader.Listing listing) {
    validators.put(name, listing.validators());
    return new IndexProjectListing(name, "in " + index, listing.files(), listing.status());
  }

  private List<IndexUrl> indexes(ProjectName name) {
    return configuration.get().routes().choose(name, configuration.get().indexes());
  }

  /// Storage buckets answer 403 for what they lack. A refused login must not pass for that.
  private boolean hidesUnknownProjects(IndexUrl index, ProjectName name) {
    // The refusal is the error to report.
    return ExceptionTranslator.get(() ->
            (indexes(name).size() > 1 && transport.get().login(index.url()).isEmpty())
                || read(index.url(), 0).isPresent())
        .orElse(false);
  }
}
