package org.asaman.host.index;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.project.DirectoryLister;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.index.auth.Keyring;
import org.asaman.host.index.http.CaCertificates;
import org.asaman.host.index.http.HttpProxySelector;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.IndexUrl;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.index.settings.PackageIndexSelector;
import org.asaman.host.index.settings.PackageManagerConfigReader;
import org.asaman.host.index.settings.PipConfigReader;
import org.asaman.host.process.ExecutableSearchPath;
import org.asaman.host.process.ProgramRunner;
import org.asaman.host.python.PythonInterpreter;

/// The indexes, certificates and proxy that pip is configured to use.
public final class PipConfiguration {
  private static final double MAX_TIMEOUT_SECONDS = 86_400;

  private final PipConfigReader settings;
  private final Map<String, String> environment;
  private final Optional<Path> pipCaBundle;

  /// The places of one Python's pip.
  ///
  /// @param prefix the installation or virtual environment, which may have a `pip.conf`
  /// @param pipDirectory pip's package directory, which need not exist
  private record PipLocation(Path prefix, Path pipDirectory) {
    static PipLocation of(PythonInterpreter python) {
      Path debianPip = python.prefix().resolve("lib/python3/dist-packages/pip");
      return new PipLocation(
          python.prefix(),
          FileAccessTracker.exists(debianPip)
              ? debianPip
              : python.prefix().resolve(python.sitePackages()).resolve("pip"));
    }

    static PipLocation ofVenv(Path venv) {
      Path library =
          ExceptionTranslator.tryGet(() ->
                  ExceptionTranslator.read(
                      venv, () -> DirectoryLister.glob(venv.resolve("lib"), "{python,pypy}3*")))
              .flatMap(directories -> directories.stream().sorted().findFirst())
              .orElse(venv.resolve("Lib"));
      return new PipLocation(venv, library.resolve("site-packages/pip"));
    }

    boolean hasPipOrConfig() {
      return FileAccessTracker.exists(pipDirectory)
          || FileAccessTracker.exists(prefix.resolve(PipConfigReader.configFileName()));
    }
  }

  private PipConfiguration(Optional<PipLocation> pip, Map<String, String> environment) {
    this.settings = new PipConfigReader(pip.map(PipLocation::prefix), environment);
    this.environment = environment;
    this.pipCaBundle =
        pip.map(location -> location.pipDirectory().resolve("_vendor/certifi/cacert.pem"));
  }

  /// Reads the pip configuration of a Python interpreter. If that interpreter has neither pip nor a
  /// `pip.conf`, reads the configuration of the python3 on PATH instead.
  public static PipConfiguration of(
      Optional<PythonInterpreter> python,
      Map<String, String> environment,
      FileDependentResultCache fileCache) {
    return new PipConfiguration(
        python
            .map(PipLocation::of)
            .filter(PipLocation::hasPipOrConfig)
            .or(() -> findPipOnPath(environment, fileCache)),
        environment);
  }

  /// Reads the pip configuration of a Python interpreter, given by name or path. A missing
  /// interpreter is not an error.
  public static PipConfiguration of(String python, Map<String, String> environment) {
    return of(
        findPython(python, environment, FileDependentResultCache.disabled()),
        environment,
        FileDependentResultCache.disabled());
  }

  private static Optional<PythonInterpreter> findPython(
      String python, Map<String, String> environment, FileDependentResultCache fileCache) {
    // Tolerate a missing Python. The per-user and system-wide `pip.conf` can be read without it.
    return ExceptionTranslator.tryGet(
        () -> PythonInterpreter.probe(python, environment, ProgramRunner.HOST, fileCache));
  }

  /// Finds the pip of the `python3` on PATH. It does not run the Python of a virtual environment,
  /// because `asaman verify` may be checking that environment for tampering.
  private static Optional<PipLocation> findPipOnPath(
      Map<String, String> environment, FileDependentResultCache fileCache) {
    return ExecutableSearchPath.of(environment)
        .find("python3")
        .map(executable -> executable.resolveSibling("..").normalize())
        .filter(prefix -> FileAccessTracker.exists(prefix.resolve("pyvenv.cfg")))
        .map(PipLocation::ofVenv)
        .or(() -> findPython("python3", environment, fileCache).map(PipLocation::of));
  }

  /// Returns the CA certificates for verifying TLS servers.
  public CaCertificates caCertificates() {
    return new CaCertificates(settings.path("cert"), pipCaBundle);
  }

  /// Applies the user's options to pip's settings, and returns the effective configuration.
  ///
  /// @param publicIndex supplies the URL of PyPI, and is called only if needed
  public IndexConfiguration resolve(PackageIndexOptions options, Supplier<IndexUrl> publicIndex) {
    List<ConfiguredPackageIndex> configuredIndexes = new ArrayList<>();
    if (!options.noIndex()) {
      for (ConfiguredPackageIndex configuredIndex :
          options.configuredIndexes().isEmpty()
              ? List.of(ConfiguredPackageIndex.FALLBACK)
              : options.configuredIndexes()) {
        if (configuredIndex.index().filter(index -> !index.equals(publicIndex.get())).isEmpty()) {
          defaultIndexes(options, publicIndex)
              .forEach(index -> configuredIndexes.add(configuredIndex.withUrl(index)));
        } else if (configuredIndex.role() == ConfiguredPackageIndex.Role.MAIN
            && options.index().isPresent()) {
          configuredIndexes.add(
              configuredIndex
                  .credentialsOnly()
                  .withPinnedPackages(configuredIndex.pinnedPackages()));
        } else {
          configuredIndexes.add(configuredIndex);
        }
      }
    }
    PackageIndexSelector indexSelector =
        new PackageIndexSelector(configuredIndexes, listPublicIndexes(options, publicIndex));
    IndexConfiguration configuration = toIndexConfiguration().withOptions(options);
    List<IndexUrl> generalIndexes =
        new ArrayList<>(
            indexSelector.indexesMatching(
                configuredIndex -> configuredIndex.role() != ConfiguredPackageIndex.Role.EXPLICIT));
    generalIndexes.addAll(configuration.indexes());
    boolean isKeyringDisabled = settings.value("keyring-provider").equals(Optional.of("disabled"));
    return configuration.withRouting(
        generalIndexes,
        indexSelector,
        isKeyringDisabled ? Keyring.NONE : new Keyring(environment, indexSelector));
  }

  /// Returns PyPI and its configured mirror. If the project does not search PyPI, its main indexes
  /// take that place.
  private List<IndexUrl> listPublicIndexes(
      PackageIndexOptions options, Supplier<IndexUrl> publicIndex) {
    if (options.noIndex()) {
      return List.of();
    }
    List<ConfiguredPackageIndex> searched =
        options.configuredIndexes().stream()
            .filter(index -> index.role() != ConfiguredPackageIndex.Role.EXPLICIT)
            .toList();
    boolean searchesPyPi =
        searched.stream()
            .anyMatch(configured ->
                configured.index().stream().allMatch(index -> index.equals(publicIndex.get())));
    List<IndexUrl> indexes =
        new ArrayList<>(List.of(defaultIndexes(options, publicIndex).getFirst()));
    searched.stream()
        .filter(index -> !searchesPyPi && index.role() == ConfiguredPackageIndex.Role.MAIN)
        .forEach(index -> index.index().ifPresent(indexes::add));
    Stream.concat(
            options.extraIndexes().stream(), defaultIndexes(options, publicIndex).stream().skip(1))
        .filter(index -> index.equals(publicIndex.get()))
        .forEach(indexes::add);
    return List.copyOf(indexes);
  }

  /// Returns the indexes for packages that would normally come from PyPI: `--index-url` if given,
  /// or else pip's main and extra indexes.
  private List<IndexUrl> defaultIndexes(
      PackageIndexOptions options, Supplier<IndexUrl> publicIndex) {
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

  /// Returns the `index-url` that `pip download` would use. If that is PyPI and the `[install]`
  /// section of `pip.conf` names another index, returns the other index instead.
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

  /// Returns pip's network settings, such as its proxy and timeout, without any index.
  ///
  /// Ignores pip's `find-links` setting, so that stray wheels on this machine cannot affect which
  /// build tools are chosen.
  IndexConfiguration toIndexConfiguration() {
    int maxRetries = IndexConfiguration.MAX_RETRIES;
    PackageManagerConfigReader uvSettings =
        new PackageManagerConfigReader(Path.of(""), environment, Map.of());
    return new IndexConfiguration(
        /* indexes= */ List.of(),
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
            ? List.of(
                Message.of(
                    "ignoring `no-index` in pip's configuration",
                    Hint.of("to use no index, pass `--no-index`")))
            : List.of(),
        PackageIndexSelector.NONE,
        Keyring.NONE);
  }

  private static IndexUrl parseIndexUrl(String url) {
    try {
      IndexUrl index = IndexUrl.of(url);
      UrlVariables.rememberTokens(index.url());
      return index;
    } catch (IllegalArgumentException e) {
      throw AsamanException.usage(
          Message.of(
                  "invalid index URL in pip's configuration",
                  Hint.of("correct `index-url` or `extra-index-url` (see `pip config debug`)"))
              .withCause(String.valueOf(e.getMessage())),
          e);
    }
  }
}
