package org.asaman.host.index.http;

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
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;

/// Selects the HTTP proxy for a request. A configured proxy takes precedence over environment
/// variables such as `HTTPS_PROXY` and `NO_PROXY`.
public record HttpProxySelector(Optional<URI> configuredProxy, Map<String, String> environment) {
  private static final Pattern CIDR_PATTERN =
      Pattern.compile("(\\d+\\.\\d+\\.\\d+\\.\\d+)/(\\d{1,2})");
  private static final Pattern IPV4_PATTERN = Pattern.compile("\\d+\\.\\d+\\.\\d+\\.\\d+");

  /// Parses a proxy URL. The `http://` prefix is optional, and other schemes are rejected.
  public static URI parseUrl(String text) {
    try {
      URI url = Urls.parse(text.contains("://") ? text.strip() : "http://" + text.strip());
      if (!Urls.isValidHttpUrl(url) || Urls.isHttps(url)) {
        throw new IllegalArgumentException(
            "'" + Urls.redact(url) + "' is not of the form http://[user:password@]host:port");
      }
      return url;
    } catch (IllegalArgumentException e) {
      throw AsamanException.usage(
          Message.of(
                  "invalid proxy URL",
                  Hint.of(
                      "correct pip's `proxy` setting, `HTTPS_PROXY`, `HTTP_PROXY` or `ALL_PROXY`"))
              .withCause(String.valueOf(e.getMessage())),
          e);
    }
  }

  Optional<URI> proxyFor(URI url) {
    if (configuredProxy.isPresent()) {
      return configuredProxy;
    }
    if (matchesNoProxy(url)) {
      return Optional.empty();
    }
    String scheme = url.getScheme().toLowerCase(Locale.ROOT);
    return readVariable(scheme + "_proxy")
        .or(() -> readVariable("all_proxy"))
        .map(HttpProxySelector::parseUrl);
  }

  public static MachineSetupException authenticationError(URI url) {
    return new MachineSetupException(
        NetworkErrorClassifier.requestError(
            url,
            "proxy authentication failed (status 407)",
            Hint.of(
                "check the credentials in pip's `proxy` setting, `HTTPS_PROXY` or `HTTP_PROXY`")));
  }

  public static String basicAuthHeader(String userAndPassword) {
    byte[] bytes = userAndPassword.getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(bytes);
  }

  /// Reads a proxy variable. By convention the lower-case name takes precedence over the upper-case
  /// one.
  private Optional<String> readVariable(String name) {
    return List.of(name, name.toUpperCase(Locale.ROOT)).stream()
        .map(key -> environment.getOrDefault(key, ""))
        .filter(value -> !value.isBlank())
        .findFirst();
  }

  private boolean matchesNoProxy(URI url) {
    String host = url.getHost().toLowerCase(Locale.ROOT);
    String hostAndPort = host + ":" + Urls.port(url);
    return readVariable("no_proxy").stream()
        .flatMap(Pattern.compile("[,\\s]+")::splitAsStream)
        .map(entry -> entry.toLowerCase(Locale.ROOT))
        .anyMatch(entry ->
            entry.equals("*")
                || isInDomain(host, entry)
                || isInDomain(hostAndPort, entry)
                || isInNetwork(host, entry));
  }

  private static boolean isInDomain(String host, String entry) {
    String domain = entry.startsWith(".") ? entry.substring(1) : entry;
    return !domain.isEmpty() && (host.equals(domain) || host.endsWith("." + domain));
  }

  private static boolean isInNetwork(String host, String entry) {
    Matcher network = CIDR_PATTERN.matcher(entry);
    if (!network.matches() || !IPV4_PATTERN.matcher(host).matches()) {
      return false;
    }
    int hostBits = 32 - Math.min(32, Integer.parseInt(network.group(2)));
    return parseIpv4(host) >> hostBits == parseIpv4(network.group(1)) >> hostBits;
  }

  private static long parseIpv4(String address) {
    return Stream.of(address.split("\\."))
        .mapToLong(Long::parseLong)
        .reduce(0, (number, octet) -> number << 8 | octet);
  }
}
