package org.asaman.engine.index.http;

import org.asaman.engine.host.concurrent.Lazy;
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
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.auth.BasicScheme;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.DefaultHttpClientConnectionOperator;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.NoopHostnameVerifier;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.util.Timeout;

/// Sends single requests over blocking sockets, and keeps these open for the next one.
///
/// The JDK's asynchronous client takes twice the processor time. Its blocking one cannot send a
/// proxy's login unasked.
public final class HttpConnectionPool {
  private static final int MOST_CONNECTIONS = 1000;
  private static final Http1Config HEADERS =
      Http1Config.custom().setMaxLineLength(32 << 10).setMaxHeaderCount(200).build();

  private final HttpProxy proxies;
  private final Duration timeout;
  private final CloseableHttpClient client;

  public HttpConnectionPool(ConnectionSettings configuration, Map<String, String> environment) {
    proxies = new HttpProxy(configuration.proxy(), environment);
    timeout = configuration.timeout();
    TlsSocketStrategy checked =
        tls(
            TrustedHosts.sslContext(
                configuration,
                Optional.of(configuration.trust().checker(environment, FileSystems.getDefault()))));
    Lazy<TlsSocketStrategy> unchecked =
        new Lazy<>(() -> tls(TrustedHosts.sslContext(configuration, Optional.empty())));
    TlsSocketStrategy tls =
        (socket, host, port, attachment, context) ->
            (TrustedHosts.contains(configuration.trustedHosts(), host, port)
                    ? unchecked.get()
                    : checked)
                .upgrade(socket, host, port, attachment, context);
    // An interrupt ends the wait only on the socket of a channel. Each null takes the client's
    // default.
    var sockets =
        new DefaultHttpClientConnectionOperator(
            _ -> SocketChannel.open().socket(),
            null,
            null,
            scheme -> scheme.equals("https") ? tls : null);
    var pool =
        new PoolingHttpClientConnectionManager(
            sockets,
            null,
            null,
            null,
            ManagedHttpClientConnectionFactory.builder().http1Config(HEADERS).build());
    pool.setMaxTotal(MOST_CONNECTIONS);
    pool.setDefaultMaxPerRoute(MOST_CONNECTIONS);
    pool.setDefaultConnectionConfig(
        ConnectionConfig.custom()
            .setConnectTimeout(Timeout.of(timeout))
            .setSocketTimeout(Timeout.of(timeout))
            .build());
    client =
        HttpClients.custom()
            .setConnectionManager(pool)
            .setRoutePlanner((host, _) -> route(URI.create(host.toURI())))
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

  /// The JDK checks the server's name with its certificate, so the client need not.
  private static TlsSocketStrategy tls(SSLContext context) {
    return new DefaultClientTlsStrategy(
        context, HostnameVerificationPolicy.BUILTIN, NoopHostnameVerifier.INSTANCE);
  }

  private HttpRoute route(URI url) {
    return proxies
        .of(url)
        .map(proxy -> new HttpRoute(host(url), null, host(proxy), Urls.isHttps(url)))
        .orElseGet(() -> new HttpRoute(host(url), null, Urls.isHttps(url)));
  }

  private static HttpHost host(URI url) {
    return new HttpHost(url.getScheme(), url.getHost().replaceAll("[\\[\\]]", ""), Urls.port(url));
  }

  /// The caller must close the answer's body.
  public HttpResponse get(URI url, Map<String, String> headers, ResponseBodyStream.Pace pace)
      throws IOException {
    try {
      return send(url, headers, pace);
    } catch (NoHttpResponseException _) {
      return send(url, headers, pace); // the server has closed an idle connection
    }
  }

  private HttpResponse send(URI url, Map<String, String> headers, ResponseBodyStream.Pace pace)
      throws IOException {
    HttpGet request = new HttpGet(Urls.withoutFragment(Urls.withoutUserInfo(url)));
    headers.forEach(request::setHeader);
    HttpClientContext context = context(url);
    ClassicHttpResponse response = awaitHeaders(request, context);
    // The client hands on a proxy's refusal as if the server had sent it.
    if (Urls.isHttps(url) && context.getSSLSession() == null) {
      request.abort();
      if (response.getCode() == 407) {
        throw HttpProxy.refusal(url);
      }
      throw new IOException("the proxy refuses the tunnel with status " + response.getCode());
    }
    Map<String, String> stated = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (Header header : response.getHeaders()) {
      stated.putIfAbsent(header.getName(), header.getValue());
    }
    InputStream body =
        response.getEntity() == null
            ? InputStream.nullInputStream()
            : response.getEntity().getContent();
    return new HttpResponse(
        url,
        response.getCode(),
        stated,
        new BufferedInputStream(new ResponseBodyStream(body, request::abort, url, pace)));
  }

  /// A server that sends its headers byte by byte never runs into the socket's timeout.
  private ClassicHttpResponse awaitHeaders(HttpGet request, HttpClientContext context)
      throws IOException {
    Future<?> deadline =
        ForkJoinPool.commonPool()
            .schedule(request::abort, 2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
    try {
      return client.executeOpen(null, request, context);
    } catch (IOException | IllegalStateException | IllegalArgumentException e) {
      throw request.isAborted()
          ? new SocketTimeoutException()
          : e instanceof IOException fault ? fault : new IOException(e.getMessage(), e);
    } finally {
      deadline.cancel(false);
    }
  }

  private HttpClientContext context(URI url) {
    HttpClientContext context = HttpClientContext.create();
    Optional<URI> proxy = proxies.of(url);
    proxy
        .flatMap(Urls::login)
        .map(login -> login.split(":", 2))
        .ifPresent(login -> {
          BasicScheme basic = new BasicScheme();
          basic.initPreemptive(new UsernamePasswordCredentials(login[0], login[1].toCharArray()));
          context.resetAuthExchange(host(proxy.orElseThrow()), basic);
        });
    return context;
  }
}
