package org.asaman.build.buildenv.resolver;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.settings.IndexUrl;

/// Builds all environment variables of a uv process, including those for indexes, proxies and
/// certificates.
///
/// `NETRC` and the user's `HOME` are deliberately not passed on. uv would send the netrc
/// credentials to any host that an index page links to.
record UvEnvironmentVariables(
    IndexConfiguration configuration, Map<String, String> userEnvironment) {

  /// The cap on uv's HTTP retries. It is below pip's default of five, because uv waits longer
  /// between attempts.
  private static final int MAX_RETRIES = 3;

  /// Returns the minimal environment for installing local wheels, with uv's configuration files
  /// disabled.
  static SortedMap<String, String> forInstall(Path home) {
    return new TreeMap<>(
        Map.of(
            "PATH", "/usr/bin:/bin",
            "HOME", home.toString(),
            "TMPDIR", home.toString(),
            "LC_ALL", "C.UTF-8",
            "TZ", "UTC",
            "UV_NO_CONFIG", "1",
            "UV_NO_INSTALLER_METADATA", "1",
            "UV_PYTHON_DOWNLOADS", "never",
            "UV_KEYRING_PROVIDER", "disabled"));
  }

  SortedMap<String, String> forResolve(Path home, Path cache) {
    SortedMap<String, String> variables = forInstall(home);
    variables.put("PATH", userEnvironment.getOrDefault("PATH", "/usr/bin:/bin"));
    variables.put("UV_CACHE_DIR", cache.toString());
    variables.put(
        "UV_HTTP_TIMEOUT", Long.toString(Math.max(1, configuration.timeout().toSeconds())));
    variables.put(
        "UV_HTTP_RETRIES", Integer.toString(Math.min(MAX_RETRIES, configuration.retries())));
    addIndexes(variables);
    addCertificates(
        variables, configuration.caCertificates().findOrExportBundle(userEnvironment, home));
    addProxies(variables);
    return variables;
  }

  /// Returns environment variables that make uv use asaman's local proxy server as its only index.
  ///
  /// uv gets a temporary cache: the proxy has a new URL each time, so cached responses could not be
  /// reused. uv also gets a long timeout, because the proxy handles timeouts and retries itself.
  SortedMap<String, String> forIndexProxy(IndexUrl proxyUrl, Path home) {
    SortedMap<String, String> variables = forResolve(home, home.resolve("cache"));
    variables.remove("UV_INDEX");
    variables.put("UV_DEFAULT_INDEX", proxyUrl.url().toString());
    variables.put("UV_HTTP_TIMEOUT", "900");
    String noProxy = variables.getOrDefault("NO_PROXY", variables.getOrDefault("no_proxy", ""));
    variables.put("NO_PROXY", proxyUrl.url().getHost() + "," + noProxy);
    return variables;
  }

  /// Adds the index URLs. The last one becomes `UV_DEFAULT_INDEX`, because uv queries its default
  /// index last.
  private void addIndexes(SortedMap<String, String> variables) {
    if (UvRunner.hasNoIndex(configuration)) {
      return;
    }
    List<IndexUrl> indexes = configuration.indexes();
    variables.put("UV_DEFAULT_INDEX", indexes.getLast().url().toString());
    if (indexes.size() > 1) {
      variables.put(
          "UV_INDEX",
          indexes.subList(0, indexes.size() - 1).stream()
              .map(index -> index.url().toString())
              .collect(Collectors.joining(" ")));
    }
  }

  private void addCertificates(SortedMap<String, String> variables, Optional<Path> caCertificates) {
    caCertificates.ifPresent(path ->
        variables.put(Files.isDirectory(path) ? "SSL_CERT_DIR" : "SSL_CERT_FILE", path.toString()));
    configuration.clientCert().ifPresent(path -> variables.put("SSL_CLIENT_CERT", path.toString()));
  }

  private void addProxies(SortedMap<String, String> variables) {
    if (configuration.proxy().isPresent()) {
      for (String name : List.of("http_proxy", "https_proxy", "all_proxy")) {
        variables.put(name, configuration.proxy().get().toString());
      }
      return;
    }
    userEnvironment.forEach((name, value) -> {
      if (name.matches("(?i)(http|https|all|no)_proxy") && !value.isBlank()) {
        variables.put(name, value);
      }
    });
  }

  SortedMap<String, String> networkVariables() {
    SortedMap<String, String> variables = new TreeMap<>();
    addCertificates(variables, configuration.caCertificates().findBundle(userEnvironment));
    addProxies(variables);
    return variables;
  }
}
