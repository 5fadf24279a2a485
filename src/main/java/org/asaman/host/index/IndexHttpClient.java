package org.asaman.host.index;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.concurrent.HostWait;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.auth.CredentialProvider;
import org.asaman.host.index.auth.SignInPageDetector;
import org.asaman.host.index.http.HttpConnectionPool;
import org.asaman.host.index.http.HttpProxySelector;
import org.asaman.host.index.http.HttpResponse;
import org.asaman.host.index.http.NetworkErrorClassifier;
import org.asaman.host.index.http.ResponseBodyStream;
import org.asaman.host.index.http.Urls;

/// Fetches HTTP, HTTPS and `file:` URLs, and retries after transient errors.
///
/// Apache HttpClient's own retries end with the response headers, so they would not cover a
/// download that breaks off. Its redirects read each redirect's whole body, and cannot choose the
/// credentials for each origin.
public final class IndexHttpClient {
  private static final int MAX_REDIRECTS = 10;

  /// Describes a GET request and reads its response. The same instance is reused for each retry, so
  /// implementations must handle state left by a failed attempt.
  @FunctionalInterface
  public interface Request<T> {
    default Map<String, String> requestHeaders() {
      return Map.of();
    }

    /// Returns the body of a query that must be posted.
    default Optional<String> json() {
      return Optional.empty();
    }

    default ResponseBodyStream.TimeLimit timeLimit() {
      return ResponseBodyStream.TimeLimit.INDEX_PAGE;
    }

    /// Returns true if a response with this HTTP error status, such as 403, should be passed to
    /// [#read]. By default, the client treats such a response as a failed request.
    default boolean handlesStatus(int status) {
      return false;
    }

    /// Returns true if this request is for an index page rather than a file.
    ///
    /// This decides how HTTP 403 is interpreted. For a page, it suggests bad credentials. For a
    /// file, it may just mean that the index has blocked that file.
    default boolean isIndexPage() {
      return false;
    }

    /// Converts the HTTP response to a result. An `IOException` makes the client retry the request,
    /// so implementations should throw it only for transient errors.
    T read(HttpResponse response) throws IOException;
  }

  /// A request that downloads a file. Its time limit grows with the number of bytes received.
  public interface FileRequest<T> extends Request<T> {
    @Override
    default ResponseBodyStream.TimeLimit timeLimit() {
      return ResponseBodyStream.TimeLimit.FILE_DOWNLOAD;
    }
  }

  private final IndexConfiguration configuration;
  private final CredentialProvider credentials;
  private final Backoff backoff;
  private final Map<String, String> defaultHeaders;
  private final UnaryOperator<URI> addToken;
  private final Lazy<HttpConnectionPool> connections;

  /// The URLs that have just used up their time limit. A second check that needs the same file gets
  /// the same error, instead of waiting as long again.
  private final Map<URI, SlowRequest> slowRequests = new ConcurrentHashMap<>();

  private record SlowRequest(AsamanException error, Instant expiry) {}

  /// Creates a client that sends `defaultHeaders` with its requests.
  public IndexHttpClient(
      IndexConfiguration configuration,
      Map<String, String> environment,
      Backoff backoff,
      Map<String, String> defaultHeaders) {
    this(configuration, environment, backoff, defaultHeaders, url -> url);
  }

  /// Creates a client that can send an access token as part of the URL.
  ///
  /// @param addToken adds the token to a URL. It is called before each request, including after a
  ///   redirect
  IndexHttpClient(
      IndexConfiguration configuration,
      Map<String, String> environment,
      Backoff backoff,
      Map<String, String> defaultHeaders,
      UnaryOperator<URI> addToken) {
    this.configuration = configuration;
    this.credentials = configuration.createCredentialProvider(environment);
    this.backoff = backoff;
    this.defaultHeaders = defaultHeaders;
    this.addToken = addToken;
    this.connections = new Lazy<>(() -> new HttpConnectionPool(configuration, environment));
  }

  /// Fetches a URL with the credentials that the user has configured for it. The URL may come from
  /// a build lock, and have variables.
  public <T> T get(URI storedUrl, Request<T> request) {
    URI url = UrlVariables.expand(storedUrl).orElse(storedUrl);
    return getWithRetries(url, request, requestUrl -> credentials.authorization(requestUrl, url));
  }

  /// Fetches a URL with the given `Authorization` header, if any. The header is not sent to other
  /// origins after a redirect.
  public <T> T get(URI url, Request<T> request, Optional<String> authorization) {
    return getWithRetries(
        url,
        request,
        requestUrl -> authorization.filter(_ -> Urls.origin(requestUrl).equals(Urls.origin(url))));
  }

  /// Fetches a URL, and retries after transient network errors.
  ///
  /// @param authorizer returns the `Authorization` header for a URL. This function is called again
  ///   after each redirect
  private <T> T getWithRetries(
      URI url, Request<T> request, Function<URI, Optional<String>> authorizer) {
    if (!Urls.isFile(url) && !Urls.isValidHttpUrl(url)) {
      throw NetworkErrorClassifier.requestError(
          url,
          ReasonCode.INVALID_URL.with(),
          Message.of("invalid URL, expected an http, https or file URL"));
    }
    SlowRequest earlier = slowRequests.get(url);
    if (earlier != null && Instant.now().isBefore(earlier.expiry())) {
      throw earlier.error();
    }
    HostWait wait = HostWait.begin(Objects.toString(url.getHost(), "a file"));
    try (wait) {
      return getWithin(wait, url, request, authorizer);
    } catch (AsamanException e) {
      if (!request.timeLimit().allows(wait)) {
        slowRequests.put(
            url, new SlowRequest(e, Instant.now().plus(request.timeLimit().gracePeriod())));
      }
      throw e;
    }
  }

  private <T> T getWithin(
      HostWait wait, URI url, Request<T> request, Function<URI, Optional<String>> authorizer) {
    for (int retries = 0; ; retries++) {
      try {
        return Urls.isFile(url) ? readFile(url, request) : send(url, request, authorizer, wait);
      } catch (IOException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw new CancellationException("interrupted while fetching " + Urls.redact(url));
        }
        MachineSetupException.throwIfExhausted(e);
        if (Urls.isFile(url)
            || !NetworkErrorClassifier.isTransient(e)
            || !request.timeLimit().allows(wait)
            || !backoff.awaitRetry(
                retries, configuration.retries(), NetworkErrorClassifier.retryAfter(e))) {
          throw NetworkErrorClassifier.requestFailed(url, e, retries + 1, configuration.timeout());
        }
      }
    }
  }

  /// Fetches and parses an index page or a `--find-links` page. Returns empty if it does not exist.
  ///
  /// Rejects plain HTTP, because asaman relies on the page's links and hashes. As in pip, localhost
  /// and `--trusted-host` hosts are exempt.
  ///
  /// @param forbiddenIsMissing whether to treat HTTP 403 like 404
  Optional<IndexPageReader.Listing> fetchPage(
      URI url, IndexPageReader reader, BooleanSupplier forbiddenIsMissing) {
    if (!configuration.isSecure(url)) {
      throw NetworkErrorClassifier.requestError(
          url,
          ReasonCode.PLAIN_HTTP.with(String.valueOf(url.getHost())),
          Message.of(
              "plain HTTP is not secure, and the host is not trusted",
              Hint.of("use an https URL"),
              Hint.of(
                  "or, if you trust the network, pass `--trusted-host " + url.getHost() + "`")));
    }
    return Urls.isFile(url)
        ? requestPage(url, reader, forbiddenIsMissing)
        : SharedIndexPages.get(
            url, reader.versionFilter(), () -> requestPage(url, reader, forbiddenIsMissing));
  }

  /// Fetches a page of download links, even over plain HTTP. The page may have been tampered with,
  /// so the caller must check downloads against hashes that it already knows.
  Optional<IndexPageReader.Listing> fetchUntrustedPage(URI url, int maxBytes) {
    return requestPage(
        url, new IndexPageReader(IndexPageVersionFilter.ALL, Map.of(), maxBytes), () -> true);
  }

  private Optional<IndexPageReader.Listing> requestPage(
      URI url, IndexPageReader reader, BooleanSupplier forbiddenIsMissing) {
    Set<Integer> ignoredStatuses =
        configuration.indexSelector().authPolicyFor(url).ignoredStatuses();
    return get(
        url,
        new Request<>() {
          @Override
          public Map<String, String> requestHeaders() {
            return reader.requestHeaders();
          }

          @Override
          public boolean handlesStatus(int status) {
            return reader.handlesStatus(status)
                || ignoredStatuses.contains(status)
                || (status == 403 && forbiddenIsMissing.getAsBoolean());
          }

          @Override
          public boolean isIndexPage() {
            return true;
          }

          @Override
          public Optional<IndexPageReader.Listing> read(HttpResponse response) throws IOException {
            return response.status() == 403 || ignoredStatuses.contains(response.status())
                ? Optional.empty()
                : reader.read(response);
          }
        });
  }

  /// Returns the user's credentials for a URL, as the value of an `Authorization` header.
  public Optional<String> authorizationFor(URI url) {
    return credentials.authorization(url, url);
  }

  private static <T> T readFile(URI url, Request<T> request) throws IOException {
    Path path = Urls.toPath(url);
    Path file = Files.isDirectory(path) ? path.resolve("index.html") : path;
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw NetworkErrorClassifier.requestError(
          url,
          ReasonCode.NOT_A_FILE.with(),
          Message.of("the path is not a regular file", Hint.of("check the path in the URL")));
    }
    try (InputStream body = Files.newInputStream(FileAccessTracker.track(file))) {
      return request.read(new HttpResponse(url, 200, Map.of(), body));
    } catch (NoSuchFileException _) {
      return request.read(new HttpResponse(url, 404, Map.of(), InputStream.nullInputStream()));
    }
  }

  private <T> T send(
      URI originalUrl,
      Request<T> request,
      Function<URI, Optional<String>> authorizer,
      HostWait wait)
      throws IOException {
    URI url = originalUrl;
    Optional<String> originalAuthorization = Optional.empty();
    for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
      Optional<String> sentAuthorization = authorizer.apply(url);
      originalAuthorization = url.equals(originalUrl) ? sentAuthorization : originalAuthorization;
      Map<String, String> requestHeaders = new HashMap<>(defaultHeaders);
      requestHeaders.putAll(request.requestHeaders());
      sentAuthorization.ifPresent(value -> requestHeaders.put("Authorization", value));
      HttpResponse response =
          connections
              .get()
              .request(
                  addToken.apply(url), requestHeaders, request.json(), request.timeLimit(), wait);
      try (InputStream _ = response.body()) {
        int status = response.status();
        Optional<String> location = response.header("Location");
        if (status >= 301 && status <= 308 && status != 304 && location.isPresent()) {
          url = resolveRedirect(url, location.get());
          continue;
        }
        boolean isConfiguredIndex =
            credentials.isConfigured(url) || credentials.isConfigured(originalUrl);
        boolean isSignInPage =
            isConfiguredIndex && SignInPageDetector.isSignInPage(response, originalUrl);
        if (isSignInPage
            && tryFindNewCredentials(
                originalUrl, /* authRequired= */ true, authorizer, originalAuthorization)) {
          url = originalUrl;
          continue;
        }
        if (Set.of(401, 403, 404).contains(status)
            && tryFindNewCredentials(url, status == 401, authorizer, sentAuthorization)) {
          continue;
        }
        if (isSignInPage) {
          throw CredentialProvider.authenticationError(
              originalUrl, "authentication failed: the server returned a sign-in page");
        }
        if (!request.handlesStatus(status)) {
          if (isConfiguredIndex
              && (status == 401
                  || (status == 403
                      && request.isIndexPage()
                      && isWholeIndexForbidden(originalUrl)))) {
            throw CredentialProvider.authenticationError(
                url,
                (sentAuthorization.isPresent()
                        ? "the index rejected the credentials"
                        : "the index requires credentials")
                    + " (status "
                    + status
                    + ")");
          }
          checkStatus(response);
        }
        return request.read(response);
      }
    }
    throw NetworkErrorClassifier.responseError(
        originalUrl,
        ReasonCode.TOO_MANY_REDIRECTS.with(MAX_REDIRECTS),
        redirectMessage(
            "the server redirects more than " + MAX_REDIRECTS + " times", url.toString()));
  }

  /// Returns true if access is denied to the whole index, and not just to one project's page.
  ///
  /// Requests the index's root page, and looks for HTTP 401 or 403. If the user has credentials for
  /// the index, only HTTP 200 proves that the credentials work, so any other status counts as
  /// denied.
  private boolean isWholeIndexForbidden(URI pageUrl) {
    URI rootUrl = credentials.indexUrlFor(pageUrl);
    try (HostWait wait = HostWait.begin(String.valueOf(rootUrl.getHost()))) {
      HttpResponse response =
          connections
              .get()
              .request(
                  addToken.apply(rootUrl),
                  authorizationFor(rootUrl)
                      .map(value -> Map.of("Authorization", value))
                      .orElse(Map.of()),
                  Optional.empty(),
                  ResponseBodyStream.TimeLimit.INDEX_PAGE,
                  wait);
      response.body().close();
      return response.status() == 401
          || response.status() == 403
          || (response.status() != 200 && authorizationFor(pageUrl).isPresent());
    } catch (IOException _) {
      return false;
    }
  }

  private boolean tryFindNewCredentials(
      URI url,
      boolean authRequired,
      Function<URI, Optional<String>> authorizer,
      Optional<String> sentAuthorization) {
    credentials.loadStoredCredentials(url, authRequired);
    return !authorizer.apply(url).equals(sentAuthorization);
  }

  private URI resolveRedirect(URI from, String location) {
    URI to;
    try {
      to = from.resolve(Urls.parse(location));
    } catch (IllegalArgumentException e) {
      throw NetworkErrorClassifier.responseError(
          from,
          ReasonCode.REDIRECT_TO_INVALID_URL.with(),
          redirectMessage("the server redirects to an invalid URL", location));
    }
    if (!Urls.isValidHttpUrl(to)) {
      throw NetworkErrorClassifier.responseError(
          from,
          ReasonCode.REDIRECT_TO_OTHER_SCHEME.with(),
          redirectMessage("the server's redirect is not a valid http or https URL", location));
    }
    if (!Urls.isLinkAllowed(from, to)) {
      throw NetworkErrorClassifier.responseError(
          from,
          ReasonCode.REDIRECT_TO_LOCALHOST.with(),
          redirectMessage("refusing to follow a remote server's redirect to this machine", location)
              .withDetail(
                  "the server is misconfigured, or is trying to reach your local services"));
    }
    if (Urls.isHttps(from) && !Urls.isHttps(to) && !configuration.isTrustedHost(to)) {
      throw NetworkErrorClassifier.requestError(
          from,
          ReasonCode.REDIRECT_TO_HTTP.with(Urls.redact(to), to.getHost()),
          Message.of(
                  "the server redirects from https to insecure http",
                  Hint.of("ask the server's administrator to use https"),
                  Hint.of("pass `--trusted-host " + to.getHost() + "` only if you trust that host"))
              .withCause("the redirect leads to " + Urls.redact(to)));
    }
    return to;
  }

  private static Message redirectMessage(String summary, String target) {
    return Message.of(summary)
        .withDetail("redirect target: " + DisplayTextSanitizer.truncate(Urls.redact(target), 200));
  }

  /// Throws if the response has an HTTP error status. A temporary error such as 503 is thrown as an
  /// `IOException`, which makes the caller retry.
  private static void checkStatus(HttpResponse response) throws IOException {
    URI url = response.url();
    int status = response.status();
    switch (status) {
      case 200, 206, 404, 410, 416 -> {
        // Success, "not found" and "range not satisfiable" are left to the code that reads the
        // response.
      }
      case 401, 403 ->
          throw NetworkErrorClassifier.requestError(
              url,
              ReasonCode.ACCESS_DENIED.with(status),
              Message.of(
                  "the server denied access (status " + status + ")",
                  Hint.of(
                      "check the credentials in the index URL, your .netrc file or pip's configuration")));
      case 407 -> throw HttpProxySelector.authenticationError(url);

      default -> {
        if (Backoff.isRetryableStatus(status)) {
          throw new NetworkErrorClassifier.ServerBusyException(response);
        }
        throw NetworkErrorClassifier.responseError(
            url,
            ReasonCode.HTTP_STATUS.with(status),
            Message.of("the server returned HTTP status " + status));
      }
    }
  }
}
