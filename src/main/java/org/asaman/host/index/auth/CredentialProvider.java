package org.asaman.host.index.auth;

import java.net.URI;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.http.HttpProxySelector;
import org.asaman.host.index.http.NetworkErrorClassifier;
import org.asaman.host.index.http.Urls;
import org.asaman.host.index.settings.IndexAuthPolicy;
import org.asaman.host.index.settings.PackageIndexSelector;

/// Chooses the credentials for each HTTP request.
///
/// Credentials for a configured index or `--find-links` URL come from netrc, keyring, `uv auth
/// login` or the URL itself. They are sent only to that URL's scheme, host and port.
///
/// If an index page links to another host, that host can receive:
/// - credentials in the link itself
/// - credentials that `uv auth login` saved for that host
/// - credentials from a netrc entry that names that host, but only over HTTPS on port 443
public final class CredentialProvider {
  private static final int HTTPS_PORT = 443;

  private final List<URI> configuredUrls;
  private final Netrc netrc;
  private final Keyring keyring;
  private final PackageIndexSelector indexSelector;
  private final Lazy<UvCredentialStore> uvCredentials;

  /// The servers (`scheme://host:port`) that have asked for authentication. Like uv, asaman sends
  /// credentials from `uv auth login` only after a server has asked.
  private final Set<String> originsRequiringAuth = ConcurrentHashMap.newKeySet();

  /// Creates a provider, and reads the user's netrc file.
  ///
  /// @param configuredUrls the indexes and find-links pages that the user configured
  public CredentialProvider(
      List<URI> configuredUrls,
      PackageIndexSelector indexSelector,
      Keyring keyring,
      Map<String, String> environment) {
    this.netrc = Netrc.load(environment);
    this.keyring = keyring;
    this.indexSelector = indexSelector;
    this.uvCredentials = new Lazy<>(() -> new UvCredentialStore(environment));
    this.configuredUrls =
        configuredUrls.stream().filter(Urls::isValidHttpUrl).map(netrc::addCredentials).toList();
  }

  /// Returns the `Authorization` header for a request, if any.
  ///
  /// After a redirect to another server, credentials are sent only if the user configured that
  /// server or ran `uv auth login` for it. A `user:password@` in such a redirect URL is ignored.
  ///
  /// @param originalUrl the URL that was requested before any redirects
  public Optional<String> authorization(URI url, URI originalUrl) {
    return switch (indexSelector.authPolicyFor(url).authenticate()) {
      case NEVER ->
          Urls.credentials(originalUrl)
              .filter(_ -> Urls.origin(url).equals(Urls.origin(originalUrl)))
              .map(HttpProxySelector::basicAuthHeader);
      case AUTO -> findAuthorization(url, originalUrl);
      case ALWAYS -> {
        if (lacksPassword(url)) {
          loadStoredCredentials(url, /* authRequired= */ true);
        }
        yield Optional.of(
            findAuthorization(url, originalUrl)
                .orElseThrow(() ->
                    authenticationError(
                        url, "credentials are missing, but `authenticate = \"always\"` is set")));
      }
    };
  }

  /// Returns the exception for an authentication failure. It aborts the whole run, because the
  /// problem is not specific to one package.
  public static MachineSetupException authenticationError(URI url, String message) {
    return new MachineSetupException(
        NetworkErrorClassifier.requestError(
            url,
            message,
            Hint.of(
                "check the credentials in your installer's settings, `uv auth login`, .netrc or keyring")));
  }

  private Optional<String> findAuthorization(URI url, URI originalUrl) {
    String origin = Urls.origin(url);
    boolean isOriginalOrigin = origin.equals(Urls.origin(originalUrl));
    boolean isStandardHttps = Urls.isHttps(url) && Urls.port(url) == HTTPS_PORT;
    Optional<String> storedHeader =
        configuredUrlsFor(url)
            .findFirst()
            .flatMap(keyring::cachedCredentials)
            .map(HttpProxySelector::basicAuthHeader)
            .or(() -> findUvAuthorization(url));
    if (storedHeader.isPresent()) {
      return storedHeader;
    }
    return Stream.concat(
            isOriginalOrigin ? Stream.of(url, originalUrl) : Stream.empty(), configuredUrlsFor(url))
        .filter(candidate -> Urls.origin(candidate).equals(origin))
        .flatMap(candidate -> Urls.credentials(candidate).stream())
        .findFirst()
        .or(() ->
            isOriginalOrigin && isStandardHttps
                ? netrc.credentialsForHost(url.getHost())
                : Optional.empty())
        .map(HttpProxySelector::basicAuthHeader);
  }

  /// Returns true if the user configured an index or find-links URL with the same origin as `url`.
  public boolean isConfigured(URI url) {
    return configuredUrlsFor(url).findAny().isPresent();
  }

  public URI indexUrlFor(URI page) {
    return configuredUrlsFor(page).findFirst().orElse(page);
  }

  /// Loads the credentials for `url` that were saved by `uv auth login` or in the keyring. Later
  /// calls to [#authorization] use them.
  ///
  /// The keyring is queried only if `authRequired` is true, or if the configured index URL has a
  /// user name but no password.
  public void loadStoredCredentials(URI url, boolean authRequired) {
    if (indexSelector.authPolicyFor(url).authenticate() != IndexAuthPolicy.Authenticate.NEVER) {
      originsRequiringAuth.add(Urls.origin(url));
      if (findUvAuthorization(url).isEmpty()
          && (authRequired || (lacksPassword(url) && !configuredUser(url).isEmpty()))) {
        var _ = configuredUrlsFor(url).findFirst().flatMap(keyring::fetchCredentials);
      }
    }
  }

  /// Returns the `Authorization` header for `url`, using the credentials saved by `uv auth login`.
  ///
  /// An index at `/simple/` may serve its downloads from another path, such as `/files/`. For such
  /// a URL, uses the first credentials found for an index on the same server.
  private Optional<String> findUvAuthorization(URI url) {
    boolean isBelowIndex = url.getRawPath().startsWith(indexUrlFor(url).getRawPath());
    return Stream.concat(
            Stream.of(url), isBelowIndex ? Stream.of(indexUrlFor(url)) : configuredUrlsFor(url))
        .filter(_ -> originsRequiringAuth.contains(Urls.origin(url)) && lacksPassword(url))
        .flatMap(
            candidate -> uvCredentials.get().authorization(candidate, configuredUser(url)).stream())
        .findFirst();
  }

  private String[] configuredCredentials(URI url) {
    return configuredUrlsFor(url).findFirst().flatMap(Urls::credentials).orElse(":").split(":", 2);
  }

  private String configuredUser(URI url) {
    return configuredCredentials(url)[0];
  }

  private boolean lacksPassword(URI url) {
    return configuredCredentials(url)[1].isEmpty();
  }

  /// Returns the configured index and find-links URLs that are on the same server as `url`. The one
  /// whose path is the longest prefix of `url` comes first.
  private Stream<URI> configuredUrlsFor(URI url) {
    return configuredUrls.stream()
        .filter(candidate -> Urls.origin(candidate).equals(Urls.origin(url)))
        .sorted(
            Comparator.comparingInt(candidate ->
                url.getRawPath().startsWith(candidate.getRawPath())
                    ? -candidate.getRawPath().length()
                    : 0));
  }
}
