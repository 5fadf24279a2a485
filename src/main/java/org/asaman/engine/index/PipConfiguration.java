package org.asaman.engine.index;

import org.asaman.engine.index.auth.Keyring;
import org.asaman.engine.index.http.CaCertificates;
import org.asaman.engine.index.http.HttpProxy;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.index.settings.IndexRouter;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.PipSettings;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.snapshot.FileSnapshot;

/// The indexes, certificates and proxy that pip is configured to use.
public final class PipConfiguration {
  private static final double LONGEST_TIMEOUT_SECONDS = 86_400;

  private final PipSettings settings;
  private final Map<String, String> environment;
  private final Optional<Path> bundled;

  private PipConfiguration(Optional<Interpreter> python, Map<String, String> environment) {
    this.settings = new PipSettings(python.map(Interpreter::prefix), environment);
    this.environment = environment;
    this.bundled = python.map(one -> pip(one).resolve("_vendor/certifi/cacert.pem"));
  }

  /// The configuration of an interpreter. If it has neither pip nor a file for pip, that of the
  /// `python3` on PATH applies.
  public static PipConfiguration of(
      Optional<Interpreter> python, Map<String, String> environment, HostFileCache files) {
    return new PipConfiguration(
        python
            .filter(one ->
                FileSnapshot.exists(pip(one))
                    || FileSnapshot.exists(one.prefix().resolve(PipSettings.fileName())))
            .or(() -> find("python3", environment, files)),
        environment);
  }

  /// The configuration of an interpreter that may not exist.
  public static PipConfiguration of(String python, Map<String, String> environment) {
    return of(find(python, environment, HostFileCache.disabled()), environment, HostFileCache.disabled());
  }

  private static Optional<Interpreter> find(
      String python, Map<String, String> environment, HostFileCache files) {
    // The files of the user and of the system still apply.
    return ExceptionTranslator.get(() -> Interpreter.probe(python, environment, ExecutionContext.HOST, files));
  }

  private static Path pip(Interpreter python) {
    Path ofDebian = python.prefix().resolve("lib/python3/dist-packages/pip");
    return FileSnapshot.exists(ofDebian)
        ? ofDebian
        : python.prefix().resolve(python.sitePackages()).resolve("pip");
  }

  /// The authorities that servers are checked against.
  public CaCertificates trust() {
    return new CaCertificates(settings.path("cert"), bundled);
  }

  /// Applies the user's options to pip's settings.
  ///
  /// @param publicIndex is called only if it is needed
  public IndexConfiguration with(IndexOptions options, Supplier<IndexUrl> publicIndex) {
    List<ConfiguredIndex> sources = new ArrayList<>();
    if (!options.noIndex()) {
      for (ConfiguredIndex source :
          options.sources().isEmpty() ? List.of(ConfiguredIndex.FALLBACK) : options.sources()) {
        if (source.index().filter(index -> !index.equals(publicIndex.get())).isEmpty()) {
          fallback(options, publicIndex).forEach(index -> sources.add(source.at(index)));
        } else if (source.role() == ConfiguredIndex.Role.MAIN && options.index().isPresent()) {
          sources.add(source.loginOnly().pinning(source.pinned()));
        } else {
          sources.add(source);
        }
      }
    }
    IndexRouter routes = new IndexRouter(sources);
    IndexConfiguration named = reaching(List.of()).with(options);
    List<IndexUrl> general =
        new ArrayList<>(routes.indexes(source -> source.role() != ConfiguredIndex.Role.EXPLICIT));
    general.addAll(named.indexes());
    boolean disabled = settings.text("keyring-provider").equals(Optional.of("disabled"));
    return named.routed(
        general, routes, disabled ? Keyring.NONE : new Keyring(environment, routes));
  }

  /// The indexes that stand in for the public one.
  private List<IndexUrl> fallback(IndexOptions options, Supplier<IndexUrl> publicIndex) {
    return options
        .index()
        .map(List::of)
        .orElseGet(() ->
            Stream.concat(
                    Stream.of(mainIndex(publicIndex)),
                    settings.words("extra-index-url").stream().map(PipConfiguration::index))
                .toList());
  }

  /// An index for `pip install` wins over the public one, even if a file names that.
  private IndexUrl mainIndex(Supplier<IndexUrl> publicIndex) {
    Optional<String> named = settings.text("index-url");
    IndexUrl downloading = named.map(PipConfiguration::index).orElseGet(publicIndex);
    return settings
        .forInstall("index-url")
        .filter(url -> !named.equals(Optional.of(url)) && downloading.equals(publicIndex.get()))
        .map(PipConfiguration::index)
        .orElse(downloading);
  }

  /// pip's `find-links` is left out: the files there would decide about build tools.
  IndexConfiguration reaching(List<IndexUrl> indexes) {
    int most = IndexConfiguration.RETRIES;
    ManagerSettingsReader uv = new ManagerSettingsReader(Path.of(""), environment, Map.of());
    return new IndexConfiguration(
        indexes,
        trust(),
        settings.path("client-cert").or(() -> uv.variable("SSL_CLIENT_CERT").map(Path::of)),
        settings.text("proxy").map(HttpProxy::parseUrl),
        Stream.concat(
                settings.words("trusted-host").stream(),
                uv.variable("UV_INSECURE_HOST").stream()
                    .flatMap(hosts -> Stream.of(hosts.strip().split("\\s+")))
                    .map(host -> host.replaceAll("^https?://|/.*", "")))
            .toList(),
        settings
            .number("timeout")
            .map(seconds ->
                Duration.ofMillis((long) (1000 * Math.clamp(seconds, 1, LONGEST_TIMEOUT_SECONDS))))
            .orElse(IndexConfiguration.TIMEOUT),
        Math.clamp(settings.number("retries").map(Double::intValue).orElse(most), 0, most),
        /* noIndex= */ false,
        List.of(),
        settings.flag("no-index")
            ? List.of("pip's configured no-index is not used; pass --no-index to use it")
            : List.of(),
        IndexRouter.NONE,
        Keyring.NONE);
  }

  private static IndexUrl index(String url) {
    try {
      return IndexUrl.of(url);
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.Usage(
              "pip's configuration: " + e.getMessage(), "correct index-url or extra-index-url"),
          e);
    }
  }
}
