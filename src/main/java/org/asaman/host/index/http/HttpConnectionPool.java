package org.asaman.host.index.http;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystems;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.auth.BasicScheme;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.entity.StringEntity;
import org.apache.hc.core5.util.Timeout;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.host.concurrent.HostWait;
import org.asaman.host.concurrent.Lazy;

/// Sends HTTP requests over pooled blocking connections, without following redirects.
///
/// It uses Apache HttpClient, because the JDK's asynchronous client takes twice the CPU time, and
/// its blocking client cannot send proxy credentials preemptively.
public final class HttpConnectionPool {
  private static final int MAX_CONNECTIONS = 1000;
  private static final Http1Config HEADER_LIMITS =
      Http1Config.custom().setMaxLineLength(32 << 10).setMaxHeaderCount(200).build();

  private final HttpProxySelector proxySelector;
  private final Duration timeout;
  private final CloseableHttpClient client;

  public HttpConnectionPool(HttpConnectionSettings settings, Map<String, String> environment) {
    proxySelector = new HttpProxySelector(settings.proxy(), environment);
    timeout = settings.timeout();
    TlsSocketStrategy verifyingTls =
        TlsStrategies.verifying(
            settings.caCertificates().load(environment, FileSystems.getDefault()),
            settings.clientCert());
    Lazy<TlsSocketStrategy> insecureTls =
        new Lazy<>(() -> TlsStrategies.insecure(settings.clientCert()));
    TlsSocketStrategy tls =
        (socket, host, port, attachment, context) ->
            (settings.isTrustedHost(host, port) ? insecureTls.get() : verifyingTls)
                .upgrade(socket, host, port, attachment, context);
    var pool =
        PoolingHttpClientConnectionManagerBuilder.create()
            // `Thread.interrupt()` can abort a blocked call only on a channel's socket.
            .setDetachedSocketFactory(_ -> SocketChannel.open().socket())
            .setTlsSocketStrategy(tls)
            .setConnectionFactory(
                ManagedHttpClientConnectionFactory.builder().http1Config(HEADER_LIMITS).build())
            .setMaxConnTotal(MAX_CONNECTIONS)
            .setMaxConnPerRoute(MAX_CONNECTIONS)
            .setDefaultConnectionConfig(
                ConnectionConfig.custom()
                    .setConnectTimeout(Timeout.of(timeout))
                    .setSocketTimeout(Timeout.of(timeout))
                    .build())
            .build();
    client =
        HttpClients.custom()
            .setConnectionManager(pool)
            .setRoutePlanner((host, _) -> planRoute(URI.create(host.toURI())))
            .setDefaultRequestConfig(
                RequestConfig.custom()
                    .setProtocolUpgradeEnabled(false)
                    .setConnectionKeepAlive(Timeout.ofSeconds(30))
                    .build())
            .setDefaultCookieSpecRegistry(_ -> null)
            .setUserAgent("asaman")
            .disableAutomaticRetries()
            .disableRedirectHandling()
            .disableContentCompression()
            .disableCookieManagement()
            .disableConnectionState()
            .disableAuthCaching()
            .build();
  }

  private HttpRoute planRoute(URI url) {
    return proxySelector
        .proxyFor(url)
        .map(proxy -> new HttpRoute(toHttpHost(url), null, toHttpHost(proxy), Urls.isHttps(url)))
        .orElseGet(() -> new HttpRoute(toHttpHost(url), null, Urls.isHttps(url)));
  }

  private static HttpHost toHttpHost(URI url) {
    return new HttpHost(url.getScheme(), url.getHost().replaceAll("[\\[\\]]", ""), Urls.port(url));
  }

  /// Sends a GET request, or else posts `json`. The caller must close the response body.
  public HttpResponse request(
      URI url,
      Map<String, String> headers,
      Optional<String> json,
      ResponseBodyStream.TimeLimit timeLimit,
      HostWait wait)
      throws IOException {
    try {
      return send(url, headers, json, timeLimit, wait);
    } catch (NoHttpResponseException _) {
      // The server closed an idle connection, so retry once.
      return send(url, headers, json, timeLimit, wait);
    }
  }

  private HttpResponse send(
      URI url,
      Map<String, String> headers,
      Optional<String> json,
      ResponseBodyStream.TimeLimit timeLimit,
      HostWait wait)
      throws IOException {
    HttpUriRequestBase request =
        new HttpUriRequestBase(
            json.isPresent() ? "POST" : "GET", Urls.withoutFragment(Urls.withoutUserInfo(url)));
    json.ifPresent(text -> request.setEntity(new StringEntity(text, ContentType.APPLICATION_JSON)));
    headers.forEach(request::setHeader);
    HttpClientContext context = createContext(url);
    ClassicHttpResponse response = awaitHeaders(request, context);
    // An HTTPS response without a TLS session comes from the proxy, which has rejected the CONNECT
    // request. HttpClient returns it as if the server had sent it.
    if (Urls.isHttps(url) && context.getSSLSession() == null) {
      request.abort();
      if (response.getCode() == 407) {
        throw HttpProxySelector.authenticationError(url);
      }
      throw new NetworkErrorClassifier.TransferException(
          ReasonCode.TUNNEL_REFUSED.with(response.getCode()),
          "the proxy refused the HTTPS tunnel with status " + response.getCode());
    }
    Map<String, String> responseHeaders = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (Header header : response.getHeaders()) {
      responseHeaders.putIfAbsent(header.getName(), header.getValue());
    }
    InputStream body =
        response.getEntity() == null
            ? InputStream.nullInputStream()
            : response.getEntity().getContent();
    return new HttpResponse(
        url,
        response.getCode(),
        responseHeaders,
        new BufferedInputStream(
            new ResponseBodyStream(body, request::abort, url, timeLimit, wait)));
  }

  /// Executes the request with an overall deadline for the response headers. A server that sends
  /// them byte by byte would never trigger the socket timeout.
  private ClassicHttpResponse awaitHeaders(HttpUriRequestBase request, HttpClientContext context)
      throws IOException {
    Future<?> abortTimer =
        ForkJoinPool.commonPool()
            .schedule(request::abort, 2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
    try {
      return client.executeOpen(null, request, context);
    } catch (IOException | IllegalStateException | IllegalArgumentException e) {
      throw request.isAborted()
          ? new SocketTimeoutException()
          : e instanceof IOException ioException ? ioException : new IOException(e.getMessage(), e);
    } finally {
      abortTimer.cancel(false);
    }
  }

  private HttpClientContext createContext(URI url) {
    HttpClientContext context = HttpClientContext.create();
    Optional<URI> proxy = proxySelector.proxyFor(url);
    proxy
        .flatMap(Urls::credentials)
        .map(credentials -> credentials.split(":", 2))
        .ifPresent(credentials -> {
          BasicScheme basicAuth = new BasicScheme();
          basicAuth.initPreemptive(
              new UsernamePasswordCredentials(credentials[0], credentials[1].toCharArray()));
          context.resetAuthExchange(toHttpHost(proxy.orElseThrow()), basicAuth);
        });
    return context;
  }
}
