package org.asaman.engine.index;

import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Who gets which credentials: an origin (scheme, host and port) gets those of its own address, or
/// of an index or a find-links page of the same origin, which may stand in the netrc file.
///
/// Beside these places, which the user named, a page may link to any. Of those only a host that the
/// netrc file names gets its login, over a secure connection to the usual port.
final class Credentials {
  private static final int USUAL_PORT = 443;

  private final List<URI> named;
  private final Netrc netrc;
  private final Keyring keyring;

  Credentials(IndexConfiguration configuration, Map<String, String> environment) {
    this.netrc = Netrc.of(environment);
    this.keyring = configuration.keyring();
    Stream<URI> indexes =
        Stream.concat(
                configuration.indexes().stream(),
                configuration.routes().indexes(_ -> true).stream())
            .map(Index::url);
    this.named =
        Stream.concat(indexes, configuration.findLinks().stream())
            .filter(Urls::isWeb)
            .map(netrc::into)
            .toList();
  }

  /// The `Authorization` of a request that is a first one or was redirected from `first`. An
  /// address to which a server redirects chooses no credentials itself.
  Optional<String> authorization(URI url, URI first) {
    String origin = Urls.origin(url);
    boolean chosenByUs = origin.equals(Urls.origin(first));
    boolean usual = Urls.isHttps(url) && Urls.port(url) == USUAL_PORT;
    Optional<String> stored = places(url).findFirst().flatMap(keyring::known);
    if (stored.isPresent()) {
      return stored.map(HttpProxy::basic);
    }
    return Stream.concat(chosenByUs ? Stream.of(url, first) : Stream.empty(), places(url))
        .filter(place -> Urls.origin(place).equals(origin))
        .flatMap(place -> Urls.login(place).stream())
        .findFirst()
        .or(() -> chosenByUs && usual ? netrc.machine(url.getHost()) : Optional.empty())
        .map(HttpProxy::basic);
  }

  /// Whether the user configured a place on this server.
  boolean isConfigured(URI url) {
    return places(url).findAny().isPresent();
  }

  /// Asks the keyring after a refusal, and tells whether it has a login.
  boolean askKeyring(URI url) {
    return places(url).findFirst().flatMap(keyring::login).isPresent();
  }

  /// The configured places on this server, with those above the address first.
  private Stream<URI> places(URI url) {
    return named.stream()
        .filter(place -> Urls.origin(place).equals(Urls.origin(url)))
        .sorted(
            Comparator.comparingInt(place ->
                url.getRawPath().startsWith(place.getRawPath())
                    ? -place.getRawPath().length()
                    : 0));
  }
}
