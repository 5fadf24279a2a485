package org.asaman.engine.buildenv.resolver;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.engine.index.settings.IndexUrl;
import org.asaman.engine.index.IndexConfiguration;

/// All of the environment that uv gets: the indexes and how they are reached. The netrc file is no
/// part of it, as uv gives its logins to every host that a page links to.
record UvEnvironmentVariables(IndexConfiguration configuration, Map<String, String> caller) {

  /// uv waits so long between them that these take as long as pip's own five.
  private static final int MOST_RETRIES = 3;

  /// What uv needs to install files: of its own configuration nothing.
  static SortedMap<String, String> offline(Path home) {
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

  SortedMap<String, String> variables(Path home, Path cache) {
    SortedMap<String, String> variables = offline(home);
    variables.put("PATH", caller.getOrDefault("PATH", "/usr/bin:/bin"));
    variables.put("UV_CACHE_DIR", cache.toString());
    variables.put(
        "UV_HTTP_TIMEOUT", Long.toString(Math.max(1, configuration.timeout().toSeconds())));
    variables.put(
        "UV_HTTP_RETRIES", Integer.toString(Math.min(MOST_RETRIES, configuration.retries())));
    indexes(variables);
    certificates(variables, configuration.trust().file(caller, home));
    proxies(variables);
    return variables;
  }

  /// With a relay as the only index. Its address changes, so uv's cache is not kept. The relay does
  /// the waiting and retrying.
  SortedMap<String, String> through(IndexUrl relay, Path home) {
    SortedMap<String, String> variables = variables(home, home.resolve("cache"));
    variables.remove("UV_INDEX");
    variables.put("UV_DEFAULT_INDEX", relay.url().toString());
    variables.put("UV_HTTP_TIMEOUT", "900");
    String direct = variables.getOrDefault("NO_PROXY", variables.getOrDefault("no_proxy", ""));
    variables.put("NO_PROXY", relay.url().getHost() + "," + direct);
    return variables;
  }

  /// uv asks its "default index" last of all, so that is the last of ours.
  void indexes(SortedMap<String, String> variables) {
    if (UvRunner.isWithoutIndex(configuration)) {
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

  private void certificates(SortedMap<String, String> variables, Optional<Path> authorities) {
    authorities.ifPresent(path ->
        variables.put(Files.isDirectory(path) ? "SSL_CERT_DIR" : "SSL_CERT_FILE", path.toString()));
    configuration.clientCert().ifPresent(path -> variables.put("SSL_CLIENT_CERT", path.toString()));
  }

  private void proxies(SortedMap<String, String> variables) {
    configuration
        .proxy()
        .map(URI::toString)
        .ifPresentOrElse(
            proxy ->
                List.of("http_proxy", "https_proxy", "all_proxy")
                    .forEach(name -> variables.put(name, proxy)),
            () ->
                caller.forEach((name, value) -> {
                  if (name.matches("(?i)(http|https|all|no)_proxy") && !value.isBlank()) {
                    variables.put(name, value);
                  }
                }));
  }

  SortedMap<String, String> network() {
    SortedMap<String, String> variables = new TreeMap<>();
    certificates(variables, configuration.trust().file(caller));
    proxies(variables);
    return variables;
  }
}
