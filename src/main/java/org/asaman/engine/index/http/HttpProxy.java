package org.asaman.engine.index.http;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;

/// Which HTTP proxy a request goes through: the configured one, else what the environment says for
/// the scheme and host.
public record HttpProxy(Optional<URI> configured, Map<String, String> environment) {
  private static final Pattern NETWORK = Pattern.compile("(\\d+\\.\\d+\\.\\d+\\.\\d+)/(\\d{1,2})");
  private static final Pattern ADDRESS = Pattern.compile("\\d+\\.\\d+\\.\\d+\\.\\d+");

  /// A proxy's address, in which the scheme may be missing.
  public static URI address(String text) {
    try {
      URI url = Urls.parse(text.contains("://") ? text.strip() : "http://" + text.strip());
      if (!Urls.isWeb(url) || Urls.isHttps(url)) {
        throw new IllegalArgumentException(
            "'"
                + Urls.shown(url)
                + "' is not a proxy of the form http://[user:password@]host:port");
      }
      return url;
    } catch (IllegalArgumentException e) {
      throw new AsamanException(
          new Problem.Usage(
              "proxy: " + e.getMessage(),
              "correct pip's proxy setting or HTTPS_PROXY / HTTP_PROXY"),
          e);
    }
  }

  Optional<URI> of(URI url) {
    if (configured.isPresent()) {
      return configured;
    }
    if (excepted(url)) {
      return Optional.empty();
    }
    String scheme = url.getScheme().toLowerCase(Locale.ROOT);
    return variable(scheme + "_proxy").or(() -> variable("all_proxy")).map(HttpProxy::address);
  }

  public static SetupException refusal(URI url) {
    return new SetupException(
        NetworkErrors.failed(url, "the proxy refuses the request (status 407)", "check its credentials"));
  }

  public static String basic(String userAndPassword) {
    byte[] bytes = userAndPassword.getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(bytes);
  }

  /// The lower-case name wins, as everywhere.
  private Optional<String> variable(String name) {
    return List.of(name, name.toUpperCase(Locale.ROOT)).stream()
        .map(key -> environment.getOrDefault(key, ""))
        .filter(value -> !value.isBlank())
        .findFirst();
  }

  private boolean excepted(URI url) {
    String host = url.getHost().toLowerCase(Locale.ROOT);
    String hostAndPort = host + ":" + Urls.port(url);
    return variable("no_proxy").stream()
        .flatMap(Pattern.compile("[,\\s]+")::splitAsStream)
        .map(entry -> entry.toLowerCase(Locale.ROOT))
        .anyMatch(entry ->
            entry.equals("*")
                || inDomain(host, entry)
                || inDomain(hostAndPort, entry)
                || inNetwork(host, entry));
  }

  private static boolean inDomain(String host, String entry) {
    String domain = entry.startsWith(".") ? entry.substring(1) : entry;
    return !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain));
  }

  private static boolean inNetwork(String host, String entry) {
    Matcher network = NETWORK.matcher(entry);
    if (!network.matches() || !ADDRESS.matcher(host).matches()) {
      return false;
    }
    int others = 32 - Math.min(32, Integer.parseInt(network.group(2)));
    return number(host) >> others == number(network.group(1)) >> others;
  }

  private static long number(String address) {
    return Stream.of(address.split("\\."))
        .mapToLong(Long::parseLong)
        .reduce(0, (number, part) -> number << 8 | part);
  }
}
