package org.asaman.engine.index;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.engine.host.process.ProcessExecutionContext;
import org.asaman.engine.index.auth.Keyring;
import org.asaman.engine.index.http.CaCertificates;
import org.asaman.engine.index.http.HttpProxySelector;
import org.asaman.engine.index.settings.ConfiguredIndex;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.index.settings.IndexRouter;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.settings.ManagerSettingsReader;
import org.asaman.engine.index.settings.PipSettings;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.snapshot.FileAccessTracker;

/// The indexes, certificates and proxy that pip is configured to use.
public final class PipConfiguration {
  private static final double MAX_TIMEOUT_SECONDS = 86_400;

  private final PipSettings settings;
  private final Map<String, String> environment;
  private final Optional<Path> pipCaBundle;

  private PipConfiguration(Optional<Interpreter> python, Map<String, String> environment) {
    this.settings = new PipSettings(python.map(Interpreter::prefix), environment);
    this.environment = environment;
    this.pipCaBundle =
        python.map(interpreter -> pipDirectory(interpreter).resolve("_vendor/certifi/cacert.pem"));
  }

  /// Reads the pip configuration of an interpreter. Falls back to the `python3` on PATH if the
  /// interpreter has neither pip nor its own `pip.conf`.
  public static PipConfiguration of(
      Optional<Interpreter> python, Map<String, String> environment, HostFileCache fileCache) {
    return new PipConfiguration(
        python
            .filter(interpreter ->
                FileAccessTracker.exists(pipDirectory(interpreter))
                    || FileAccessTracker.exists(
                        interpreter.prefix().resolve(PipSettings.configFileName())))
            .or(() -> findPython("python3", environment, fileCache)),
        environment);
  }

  /// Reads the pip configuration of the interpreter with this name or path, which need not exist.
  public static PipConfiguration of(String python, Map<String, String> environment) {
    return of(
        findPython(python, environment, HostFileCache.disabled()),
        environment,
        HostFileCache.disabled());
  }

  private static Optional<Interpreter> findPython(
      String python, Map<String, String> environment, HostFileCache fileCache) {
    // A missing interpreter is not an error: pip's user and system configuration files still apply.
    return ExceptionTranslator.tryGet(
        () -> Interpreter.probe(python, environment, ProcessExecutionContext.HOST, fileCache));
  }

  private static Path pipDirectory(Interpreter python) {
    Path debianPip = python.prefix().resolve("lib/python3/dist-packages/pip");
    return FileAccessTracker.exists(debianPip)
        ? debianPip
        : python.prefix().resolve(python.sitePackages()).resolve("pip");
  }

  /// Returns the CA certificates for verifying TLS servers.
  public CaCertificates caCertificates() {
    return new CaCertificates(settings.path("cert"), pipCaBundle);
  }

  /// Applies the user's options to pip's settings, and returns the effective configuration.
  ///
  /// @param publicIndex supplies the default public index, and is called only if needed
  public IndexConfiguration resolve(IndexOptions options, Supplier<IndexUrl> publicIndex) {
    List<ConfiguredIndex> sources = new ArrayList<>();
    if (!options.noIndex()) {
      for (ConfiguredIndex source :
          options.configuredIndexes().isEmpty()
              ? List.of(ConfiguredIndex.FALLBACK)
              : options.configuredIndexes()) {
        if (source.index().filter(index -> !index.equals(publicIndex.get())).isEmpty()) {
          defaultIndexes(options, publicIndex).forEach(index -> sources.add(source.withUrl(index)));
        } else if (source.role() == ConfiguredIndex.Role.MAIN && options.index().isPresent()) {
          sources.add(source.credentialsOnly().withPinnedPackages(source.pinnedPackages()));
        } else {
          sources.add(source);
        }
      }
    }
    IndexRouter router = new IndexRouter(sources);
    IndexConfiguration configuration = toIndexConfiguration(List.of()).withOptions(options);
    List<IndexUrl> generalIndexes =
        new ArrayList<>(
            router.indexesMatching(source -> source.role() != ConfiguredIndex.Role.EXPLICIT));
    generalIndexes.addAll(configuration.indexes());
    boolean isKeyringDisabled = settings.value("keyring-provider").equals(Optional.of("disabled"));
    return configuration.withRouting(
        generalIndexes,
        router,
        isKeyringDisabled ? Keyring.NONE : new Keyring(environment, router));
  }

  /// Returns the indexes to use in place of the public index: `--index-url` if given, or else pip's
  /// main and extra indexes.
  private List<IndexUrl> defaultIndexes(IndexOptions options, Supplier<IndexUrl> publicIndex) {
    return options
        .index()
        .map(List::of)
        .orElseGet(() ->
            Stream.concat(
                    Stream.of(mainIndex(publicIndex)),
                    settings.valueList("extra-index-url").stream()
                        .map(PipConfiguration::parseIndexUrl))
                .toList());
  }

  /// Returns the index of `pip download`. If that is the public index, even by explicit
  /// configuration, an index configured for `pip install` takes precedence.
  private IndexUrl mainIndex(Supplier<IndexUrl> publicIndex) {
    Optional<String> configuredUrl = settings.value("index-url");
    IndexUrl downloadIndex =
        configuredUrl.map(PipConfiguration::parseIndexUrl).orElseGet(publicIndex);
    return settings
        .installValue("index-url")
        .filter(url ->
            !configuredUrl.equals(Optional.of(url)) && downloadIndex.equals(publicIndex.get()))
        .map(PipConfiguration::parseIndexUrl)
        .orElse(downloadIndex);
  }

  /// Combines the given indexes with pip's network settings. Ignores pip's configured `find-links`,
  /// because the files there would affect which build tools are chosen.
  IndexConfiguration toIndexConfiguration(List<IndexUrl> indexes) {
    int maxRetries = IndexConfiguration.MAX_RETRIES;
    ManagerSettingsReader uvSettings =
        new ManagerSettingsReader(Path.of(""), environment, Map.of());
    return new IndexConfiguration(
        indexes,
        caCertificates(),
        settings
            .path("client-cert")
            .or(() -> uvSettings.environmentVariable("SSL_CLIENT_CERT").map(Path::of)),
        settings.value("proxy").map(HttpProxySelector::parseUrl),
        Stream.concat(
                settings.valueList("trusted-host").stream(),
                uvSettings.environmentVariable("UV_INSECURE_HOST").stream()
                    .flatMap(hosts -> Stream.of(hosts.strip().split("\\s+")))
                    .map(host -> host.replaceAll("^https?://|/.*", "")))
            .toList(),
        settings
            .number("timeout")
            .map(seconds ->
                Duration.ofMillis((long) (1000 * Math.clamp(seconds, 1, MAX_TIMEOUT_SECONDS))))
            .orElse(IndexConfiguration.DEFAULT_TIMEOUT),
        Math.clamp(
            settings.number("retries").map(Double::intValue).orElse(maxRetries), 0, maxRetries),
        /* noIndex= */ false,
        List.of(),
        settings.isEnabled("no-index")
            ? List.of("pip's configured no-index is not used; pass --no-index to use it")
            : List.of(),
        IndexRouter.NONE,
        Keyring.NONE);
  }

  private static IndexUrl parseIndexUrl(String url) {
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
