package org.asaman.engine.index;

import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.auth.CredentialProvider;
import org.asaman.engine.index.auth.SignInPageDetector;
import org.asaman.engine.index.http.HttpConnectionPool;
import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.HttpProxy;
import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.ResponseBodyStream;
import org.asaman.engine.index.http.TrustedHosts;
import org.asaman.engine.index.http.Urls;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.asaman.engine.host.concurrent.Backoff;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.snapshot.FileSnapshot;

/// Gets what an address holds: with credentials for their own origin only, redirects followed by
/// hand, and another try after a fault that may pass.
public final class IndexTransport {
  private static final int MOST_REDIRECTS = 10;

  /// One thing to get: may be tried several times, so it starts anew, or goes on, with each try.
  @FunctionalInterface
  public interface Exchange<T> {
    default Map<String, String> requestHeaders() {
      return Map.of();
    }

    default ResponseBodyStream.TimeLimit pace() {
      return ResponseBodyStream.TimeLimit.INDEX_PAGE;
    }

    /// Whether a status that else ends the exchange is one that it reads.
    default boolean takes(int status) {
      return false;
    }

    /// Whether it is a page of an index. A single file may be forbidden whatever the login is.
    default boolean isPage() {
      return false;
    }

    /// Takes what it needs of the answer.
    ///
    /// @throws IOException if another try may help
    T read(HttpResponse answer) throws IOException;
  }

  private final IndexConfiguration configuration;
  private final CredentialProvider credentials;
  private final Backoff pause;
  private final Map<String, String> headers;
  private final UnaryOperator<URI> addToken;
  private final Lazy<HttpConnectionPool> connections;

  /// @param headers of every request, beside those of its exchange
  public IndexTransport(
      IndexConfiguration configuration,
      Map<String, String> environment,
      Backoff pause,
      Map<String, String> headers) {
    this(configuration, environment, pause, headers, url -> url);
  }

  /// @param addToken gives the address to request for each address, also after a redirect
  IndexTransport(
      IndexConfiguration configuration,
      Map<String, String> environment,
      Backoff pause,
      Map<String, String> headers,
      UnaryOperator<URI> addToken) {
    this.configuration = configuration;
    this.credentials = configuration.credentials(environment);
    this.pause = pause;
    this.headers = headers;
    this.addToken = addToken;
    this.connections = new Lazy<>(() -> new HttpConnectionPool(configuration, environment));
  }

  /// With the login that the user has for the address.
  public <T> T get(URI url, Exchange<T> exchange) {
    return get(url, exchange, at -> credentials.authorization(at, url));
  }

  /// With a login for this one server, or none.
  public <T> T get(URI url, Exchange<T> exchange, Optional<String> authorization) {
    return get(
        url, exchange, at -> authorization.filter(_ -> Urls.origin(at).equals(Urls.origin(url))));
  }

  /// @param login the `Authorization` for an address that this one leads to
  private <T> T get(URI url, Exchange<T> exchange, Function<URI, Optional<String>> login) {
    if (!Urls.isFile(url) && !Urls.isValidHttpUrl(url)) {
      throw NetworkErrors.requestError(url, "is not an http, https or file address", "");
    }
    for (int failed = 0; ; failed++) {
      try {
        return Urls.isFile(url) ? readFile(url, exchange) : send(url, exchange, login);
      } catch (IOException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw new CancellationException("interrupted while asking " + Urls.redact(url));
        }
        if (Urls.isFile(url)
            || !NetworkErrors.isTransient(e)
            || !pause.awaitRetry(failed, configuration.retries(), NetworkErrors.retryAfter(e))) {
          throw new AsamanException(
              new Problem.IndexFailed(
                  Urls.redact(url),
                  NetworkErrors.describe(e, configuration.timeout())
                      + (failed > 0 ? " (tried " + (failed + 1) + " times)" : ""),
                  NetworkErrors.hint(e)),
              e);
        }
      }
    }
  }

  /// Gets a page whose links will be believed: its address must be secure, or be trusted all the
  /// same, as pip has it too.
  Optional<SimpleApiReader.Listing> page(URI url) {
    return page(url, new SimpleApiReader(ReleaseFilter.ALL, Map.of()), () -> false);
  }

  /// @param forbiddenIsMissing decides whether status 403 means that there is no such page
  Optional<SimpleApiReader.Listing> page(URI url, SimpleApiReader page, BooleanSupplier forbiddenIsMissing) {
    if (!configuration.isSecure(url)) {
      throw NetworkErrors.requestError(
          url,
          "is not secure, and the host is not trusted",
          "use https, or --trusted-host " + url.getHost());
    }
    return anyPage(url, page, forbiddenIsMissing);
  }

  /// Gets a page whose files count only by hashes from elsewhere, so plain HTTP will do.
  Optional<SimpleApiReader.Listing> untrustedPage(URI url, int mostBytes) {
    return anyPage(url, new SimpleApiReader(ReleaseFilter.ALL, Map.of(), mostBytes), () -> true);
  }

  private Optional<SimpleApiReader.Listing> anyPage(
      URI url, SimpleApiReader page, BooleanSupplier forbiddenIsMissing) {
    Set<Integer> ignored = configuration.routes().access(url).ignored();
    return get(
        url,
        new Exchange<>() {
          @Override
          public Map<String, String> requestHeaders() {
            return page.requestHeaders();
          }

          @Override
          public boolean takes(int status) {
            return page.takes(status)
                || ignored.contains(status)
                || (status == 403 && forbiddenIsMissing.getAsBoolean());
          }

          @Override
          public boolean isPage() {
            return true;
          }

          @Override
          public Optional<SimpleApiReader.Listing> read(HttpResponse answer) throws IOException {
            return answer.status() == 403 || ignored.contains(answer.status())
                ? Optional.empty()
                : page.read(answer);
          }
        });
  }

  private boolean isTrusted(URI url) {
    return TrustedHosts.contains(configuration.trustedHosts(), url.getHost(), Urls.port(url));
  }

  /// What the user has for an address, as a header has it.
  public Optional<String> login(URI url) {
    return credentials.authorization(url, url);
  }

  private static <T> T readFile(URI url, Exchange<T> exchange) throws IOException {
    Path named = Urls.toPath(url);
    Path file = Files.isDirectory(named) ? named.resolve("index.html") : named;
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw NetworkErrors.requestError(url, "is not a regular file", "");
    }
    try (InputStream body = Files.newInputStream(FileSnapshot.track(file))) {
      return exchange.read(new HttpResponse(url, 200, Map.of(), body));
    } catch (NoSuchFileException _) {
      return exchange.read(new HttpResponse(url, 404, Map.of(), InputStream.nullInputStream()));
    }
  }

  private <T> T send(URI first, Exchange<T> exchange, Function<URI, Optional<String>> login)
      throws IOException {
    URI url = first;
    Optional<String> sentFirst = Optional.empty();
    for (int redirects = 0; redirects <= MOST_REDIRECTS; redirects++) {
      Optional<String> sent = login.apply(url);
      sentFirst = url.equals(first) ? sent : sentFirst;
      Map<String, String> all = new HashMap<>(headers);
      all.putAll(exchange.requestHeaders());
      sent.ifPresent(value -> all.put("Authorization", value));
      HttpResponse answer = connections.get().get(addToken.apply(url), all, exchange.pace());
      try (InputStream _ = answer.body()) {
        int status = answer.status();
        Optional<String> location = answer.header("Location");
        if (status >= 301 && status <= 308 && status != 304 && location.isPresent()) {
          url = redirected(url, location.get());
          continue;
        }
        boolean ofIndex = credentials.isConfigured(url) || credentials.isConfigured(first);
        boolean signIn = ofIndex && SignInPageDetector.isSignInPage(answer, first);
        if (signIn && findsLogin(first, /* certain= */ true, login, sentFirst)) {
          url = first;
          continue;
        }
        if (Set.of(401, 403, 404).contains(status) && findsLogin(url, status == 401, login, sent)) {
          continue;
        }
        if (signIn) {
          throw CredentialProvider.authenticationError(first, "leads to a sign-in page, so the login failed");
        }
        if (!exchange.takes(status)) {
          if (ofIndex
              && (status == 401
                  || (status == 403 && exchange.isPage() && forbidsFrontPage(first)))) {
            throw CredentialProvider.authenticationError(
                url,
                (sent.isPresent() ? "refuses the login" : "needs a login")
                    + " (status "
                    + status
                    + ")");
          }
          refuse(answer);
        }
        return exchange.read(answer);
      }
    }
    throw NetworkErrors.requestError(first, "redirects more than " + MOST_REDIRECTS + " times", "");
  }

  /// If not, the index blocks one project. Only a readable front page shows that a login works.
  private boolean forbidsFrontPage(URI page) {
    URI front = credentials.indexUrlFor(page);
    try {
      HttpResponse answer =
          connections
              .get()
              .get(
                  addToken.apply(front),
                  login(front).map(value -> Map.of("Authorization", value)).orElse(Map.of()),
                  ResponseBodyStream.TimeLimit.INDEX_PAGE);
      answer.body().close();
      return answer.status() == 401
          || answer.status() == 403
          || (answer.status() != 200 && login(page).isPresent());
    } catch (IOException _) {
      return false;
    }
  }

  private boolean findsLogin(
      URI url, boolean certain, Function<URI, Optional<String>> login, Optional<String> sent) {
    credentials.loadStoredCredentials(url, certain);
    return !login.apply(url).equals(sent);
  }

  private URI redirected(URI from, String location) {
    URI to;
    try {
      to = from.resolve(Urls.parse(location));
    } catch (IllegalArgumentException e) {
      throw NetworkErrors.requestError(from, "redirects to something that is not an address", "");
    }
    if (!Urls.isValidHttpUrl(to)) {
      throw NetworkErrors.requestError(from, "redirects to something that is no web address", "");
    }
    if (!Urls.isLinkAllowed(from, to)) {
      throw NetworkErrors.requestError(from, "redirects to this machine", "");
    }
    if (Urls.isHttps(from) && !Urls.isHttps(to) && !isTrusted(to)) {
      throw NetworkErrors.requestError(
          from,
          "redirects from https to http, to " + Urls.redact(to),
          "pass --trusted-host " + to.getHost() + " only if that host may be trusted");
    }
    return to;
  }

  /// Ends the exchange for every status that no reader can use.
  private static void refuse(HttpResponse answer) throws IOException {
    URI url = answer.url();
    int status = answer.status();
    switch (status) {
      case 200, 206, 404, 410, 416 -> {
        // The reader's.
      }
      case 401, 403 ->
          throw NetworkErrors.requestError(
              url,
              "refuses the request (status " + status + ")",
              "check the credentials: in the index's address, in the netrc file, or in pip's configuration");
      case 407 -> throw HttpProxy.authenticationError(url);

      default -> {
        if (Backoff.isRetryableStatus(status)) {
          throw new NetworkErrors.ServerBusyException(answer);
        }
        throw NetworkErrors.requestError(url, "answers with status " + status, "");
      }
    }
  }
}
