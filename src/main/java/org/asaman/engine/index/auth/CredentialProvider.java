package org.asaman.engine.index.auth;

import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.HttpProxy;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.index.settings.IndexAuthPolicy;
import org.asaman.engine.index.settings.IndexRouter;
import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.asaman.formats.problem.SetupException;

/// Who gets which credentials: an origin (scheme, host and port) gets those of its own address, or
/// of an index or a find-links page of the same origin, which may stand in the netrc file.
///
/// Beside these places, which the user named, a page may link to any. Of those only a host that the
/// netrc file names gets its login, over a secure connection to the usual port.
public final class CredentialProvider {
  private static final int USUAL_PORT = 443;

  private final List<URI> named;
  private final Netrc netrc;
  private final Keyring keyring;
  private final IndexRouter routes;
  private final Lazy<UvCredentialStore> ofUv;

  /// The origins that have refused a request. As with uv, only they get its stored logins.
  private final Set<String> refusing = ConcurrentHashMap.newKeySet();

  /// @param configuredUrls the indexes and find-links pages that the user configured
  public CredentialProvider(
      List<URI> configuredUrls,
      IndexRouter routes,
      Keyring keyring,
      Map<String, String> environment) {
    this.netrc = Netrc.of(environment);
    this.keyring = keyring;
    this.routes = routes;
    this.ofUv = new Lazy<>(() -> new UvCredentialStore(environment));
    this.named = configuredUrls.stream().filter(Urls::isWeb).map(netrc::into).toList();
  }

  /// The `Authorization` of a request that is a first one or was redirected from `first`. An
  /// address to which a server redirects chooses no credentials itself.
  public Optional<String> authorization(URI url, URI first) {
    return switch (routes.access(url).authenticate()) {
      case NEVER ->
          Urls.login(first)
              .filter(_ -> Urls.origin(url).equals(Urls.origin(first)))
              .map(HttpProxy::basic);
      case AUTO -> known(url, first);
      case ALWAYS -> {
        if (lacksPassword(url)) {
          lookFor(url, /* certain= */ true);
        }
        yield Optional.of(
            known(url, first)
                .orElseThrow(() -> fault(url, "needs a login (authenticate = \"always\")")));
      }
    };
  }

  /// A fault of the login ends the run. It says nothing about a package.
  public static SetupException fault(URI url, String what) {
    return new SetupException(
        NetworkErrors.failed(
            url,
            what,
            "check the credentials: in your installer's settings, uv auth login, the netrc file or keyring"));
  }

  private Optional<String> known(URI url, URI first) {
    String origin = Urls.origin(url);
    boolean chosenByUs = origin.equals(Urls.origin(first));
    boolean usual = Urls.isHttps(url) && Urls.port(url) == USUAL_PORT;
    Optional<String> stored =
        places(url)
            .findFirst()
            .flatMap(keyring::known)
            .map(HttpProxy::basic)
            .or(() -> storedByUv(url));
    if (stored.isPresent()) {
      return stored;
    }
    return Stream.concat(chosenByUs ? Stream.of(url, first) : Stream.empty(), places(url))
        .filter(place -> Urls.origin(place).equals(origin))
        .flatMap(place -> Urls.login(place).stream())
        .findFirst()
        .or(() -> chosenByUs && usual ? netrc.machine(url.getHost()) : Optional.empty())
        .map(HttpProxy::basic);
  }

  /// Whether the user configured a place on this server.
  public boolean isConfigured(URI url) {
    return places(url).findAny().isPresent();
  }

  public URI indexOf(URI page) {
    return places(page).findFirst().orElse(page);
  }

  /// Looks for a stored login after a refusal.
  ///
  /// @param certain whether the server wants a login. If not, the keyring is asked only for a known
  ///   user
  public void lookFor(URI url, boolean certain) {
    if (routes.access(url).authenticate() != IndexAuthPolicy.Authenticate.NEVER) {
      refusing.add(Urls.origin(url));
      if (storedByUv(url).isEmpty() && (certain || (lacksPassword(url) && !user(url).isEmpty()))) {
        var _ = places(url).findFirst().flatMap(keyring::login);
      }
    }
  }

  /// A file outside every index may belong to any on its server.
  private Optional<String> storedByUv(URI url) {
    boolean inIndex = url.getRawPath().startsWith(indexOf(url).getRawPath());
    return Stream.concat(Stream.of(url), inIndex ? Stream.of(indexOf(url)) : places(url))
        .filter(_ -> refusing.contains(Urls.origin(url)) && lacksPassword(url))
        .flatMap(place -> ofUv.get().authorization(place, user(url)).stream())
        .findFirst();
  }

  private String[] configuredLogin(URI url) {
    return places(url).findFirst().flatMap(Urls::login).orElse(":").split(":", 2);
  }

  private String user(URI url) {
    return configuredLogin(url)[0];
  }

  private boolean lacksPassword(URI url) {
    return configuredLogin(url)[1].isEmpty();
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
