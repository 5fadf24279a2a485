package org.asaman.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.HttpException;
import io.helidon.http.Method;
import io.helidon.http.PathMatchers;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.WebServerConfig;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.json.WheelVerificationResultJson;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.CommandScope;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.PackageIndexClient;

/// The HTTP server behind `asaman serve`. It proxies a package index for installers such as pip,
/// and reports whether each wheel matches its source.
public final class PackageIndexServer implements AutoCloseable {
  private static final Duration RELEASE_POLL_INTERVAL = Duration.ofHours(1);
  private static final Duration IDLE_CONNECTION_TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_CONNECTIONS = 50_000;
  private static final int MAX_REQUEST_BYTES = 1 << 16;
  private static final Predicate<Method> GET_OR_HEAD = Method.predicate(Method.GET, Method.HEAD);

  private final ServerPackageCatalog catalog;
  private final WheelVerificationDatabase database;
  private final VerificationWorkerPool workers;
  private final Thread releasePoller;
  private final WebServer server;

  /// The server's network settings: host, port and optional TLS certificate.
  ///
  /// @param certificate the PEM certificate file; empty for plain HTTP
  /// @param privateKey the PEM key file; empty if the key is in the certificate file
  public record ListenOptions(
      String host, int port, Optional<Path> certificate, Optional<Path> privateKey) {}

  /// The services and settings that the server needs to run.
  ///
  /// @param upstreamIndex the package index that the server proxies
  /// @param attestationDirectory the directory of signed verification results
  /// @param workerCount the number of wheels verified concurrently
  /// @param logSink receives one line of JSON per event
  /// @param warningSink receives the warnings for the server's operator
  public record Dependencies(
      WheelVerificationDatabase database,
      BuildAndVerifyJobExecutor jobExecutor,
      PackageIndexClient upstreamIndex,
      DiskCacheStore cache,
      Path attestationDirectory,
      String programNameAndVersion,
      int workerCount,
      InstantSource clock,
      Consumer<String> logSink,
      Consumer<Message> warningSink) {}

  /// Starts listening for requests, and starts the background workers that verify queued wheels.
  ///
  /// @param verificationPolicy decides which wheels pass verification
  /// @param servingPolicy how the server treats the wheels that do not pass
  public PackageIndexServer(
      ListenOptions listenOptions,
      VerificationPolicy verificationPolicy,
      UnverifiedWheelServingPolicy servingPolicy,
      Dependencies dependencies) {
    this.database = dependencies.database();
    ServerEventLogger log = new ServerEventLogger(dependencies.logSink());
    UnverifiedWheelAndSdistFinder unverifiedFinder =
        new UnverifiedWheelAndSdistFinder(
            verificationPolicy,
            sha256 ->
                database.findReportJson(sha256).map(WheelVerificationResultJson::deserialize));
    if (verificationPolicy.requiresRepository()) {
      database.repositoryResultStore().queueUnchecked();
    }
    this.catalog = new ServerPackageCatalog(dependencies, unverifiedFinder, servingPolicy);
    SimpleIndexApiHandler simpleApi = new SimpleIndexApiHandler(catalog, servingPolicy, database);
    FileDownloadHandler downloads =
        new FileDownloadHandler(
            catalog,
            servingPolicy,
            new FirstDownloadCheck(dependencies.jobExecutor(), verificationPolicy),
            dependencies.upstreamIndex(),
            dependencies.cache(),
            database,
            log,
            new ConcurrentHashMap<>());
    StaticFileHandler attestationFiles =
        new StaticFileHandler(dependencies.attestationDirectory(), "evidence/");
    StaticFileHandler logFiles =
        new StaticFileHandler(dependencies.cache().root().resolve("logs"), "logs/");
    StatusPageHandler statusPages =
        new StatusPageHandler(
            database,
            unverifiedFinder,
            servingPolicy,
            dependencies.programNameAndVersion(),
            attestationFiles,
            logFiles,
            log);
    RestApiHandler api = new RestApiHandler(database, catalog);
    HttpRouting.Builder routing = HttpRouting.builder();
    Executor inCommand = CommandScope.shareWith(Runnable::run);
    routing.addFilter((chain, _, _) -> inCommand.execute(chain::proceed));
    routing.addFilter(PackageIndexServer::closeConnectionIfNeeded).addFilter(log::logRequest);
    routing.addFilter(
        new RequestLoopGuard(dependencies.upstreamIndex(), dependencies.warningSink()));
    if (isLoopbackHost(listenOptions.host())) {
      routing.addFilter(PackageIndexServer::requireLoopbackHostHeader);
    }
    addGetRoute(routing, "/simple/", simpleApi::sendProjectList);
    addGetRoute(routing, "/simple/{name}", simpleApi::sendProjectPage);
    addGetRoute(routing, "/simple/{name}/", simpleApi::sendProjectPage);
    addGetRoute(routing, "/files/{name}/{file}", downloads::handleDownload);
    addGetRoute(routing, "/evidence/*", attestationFiles::send);
    addGetRoute(routing, "/logs/*", logFiles::send);
    addGetRoute(routing, "/health", (_, response) -> sendHealthStatus(response));
    statusPages.registerRoutes(routing);
    api.registerRoutes(routing);
    addGetRoute(
        routing,
        "/*",
        (_, response) ->
            StatusPageHandler.sendNoticePage(
                response, Status.NOT_FOUND_404, "Not found", "There is no such page."));
    routing.error(
        AsamanException.class,
        (_, response, e) ->
            HttpResponseSender.sendError(
                response, Status.BAD_GATEWAY_502, ProblemFormatter.oneLine(e.problem())));
    routing.error(
        RuntimeException.class,
        (request, response, e) -> {
          log.logError(request.path().rawPath(), e);
          Status status =
              e instanceof HttpException error ? error.status() : Status.INTERNAL_SERVER_ERROR_500;
          String summary =
              e instanceof HttpException ? "invalid HTTP request" : "internal server error";
          HttpResponseSender.sendError(
              response, status, summary + ", see the server's log for the cause");
        });
    this.server = start(listenOptions, routing);
    this.workers =
        new VerificationWorkerPool(
            database,
            dependencies.jobExecutor(),
            dependencies.cache(),
            log,
            dependencies.workerCount());
    this.releasePoller =
        Thread.ofPlatform()
            .daemon()
            .name("watcher")
            .start(() -> pollForNewReleases(dependencies.cache(), log));
  }

  private static WebServer start(ListenOptions listenOptions, HttpRouting.Builder routing) {
    WebServerConfig.Builder config =
        WebServer.builder()
            .host(listenOptions.host())
            .port(listenOptions.port())
            .shutdownHook(false)
            .maxTcpConnections(computeConnectionLimit())
            .idleConnectionTimeout(IDLE_CONNECTION_TIMEOUT)
            .idleConnectionPeriod(IDLE_CONNECTION_TIMEOUT.dividedBy(4))
            .maxPayloadSize(MAX_REQUEST_BYTES)
            .routing(routing);
    listenOptions
        .certificate()
        .ifPresent(certificate ->
            config.tls(
                new TlsCertificateAndKeyFiles(
                        certificate, listenOptions.privateKey().orElse(certificate))
                    .loadTlsConfig()));
    // Test the port first, because Helidon does not report a failure to listen. The probe socket
    // only binds: if it listened, a client waiting for the port could connect to the probe and be
    // dropped.
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(listenOptions.host(), listenOptions.port()));
    } catch (IOException e) {
      throw AsamanException.usage(
          Message.of("cannot listen on " + listenOptions.host() + ":" + listenOptions.port())
              .withCause(ProblemFormatter.describe(e))
              .withHints(Hint.of("pass another `--port` or `--host`")),
          e);
    }
    return config.build().start();
  }

  /// Returns a connection limit that leaves at least a quarter of the file descriptors free. The
  /// server would stop listening if it ran out of descriptors.
  private static int computeConnectionLimit() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? (int) Math.min(MAX_CONNECTIONS, system.getMaxFileDescriptorCount() / 4 * 3)
        : MAX_CONNECTIONS;
  }

  /// Returns true if the host is `localhost` or a loopback IP address such as `127.0.0.1`.
  private static boolean isLoopbackHost(String host) {
    // Never look the name up in DNS: an attacker can make any domain they own resolve to 127.0.0.1.
    return host.equals("localhost")
        || ExceptionTranslator.tryParse(() -> InetAddress.ofLiteral(host))
            .filter(InetAddress::isLoopbackAddress)
            .isPresent();
  }

  /// Rejects requests whose `Host` header is not a loopback host. This guards against DNS
  /// rebinding, where a web page reads a local server through the page's own domain name.
  private static void requireLoopbackHostHeader(
      FilterChain chain, RoutingRequest request, RoutingResponse response) {
    String host = request.headers().first(HeaderNames.HOST).orElse("").replaceFirst(":\\d*$", "");
    if (isLoopbackHost(host.replaceAll("[\\[\\]]", ""))) {
      chain.proceed();
    } else {
      HttpResponseSender.sendError(
          response,
          Status.MISDIRECTED_REQUEST_421,
          "this server only accepts requests for localhost, unless it is started with `--host`");
    }
  }

  /// Handles the request, then closes the connection if the client sent `Connection: close` or used
  /// HEAD.
  private static void closeConnectionIfNeeded(
      FilterChain chain, RoutingRequest request, RoutingResponse response) {
    // Work around two bugs in Helidon 4.5.0: it sends a body in reply to HEAD, and it acknowledges
    // `Connection: close` without closing the connection.
    boolean isHeadRequest = request.prologue().method().equals(Method.HEAD);
    if (isHeadRequest) {
      response.header(HeaderValues.CONNECTION_CLOSE);
    }
    chain.proceed();
    if (isHeadRequest || request.headers().containsToken(HeaderValues.CONNECTION_CLOSE)) {
      response.commit();
      throw new CloseConnectionException("as the client asks");
    }
  }

  static void addGetRoute(HttpRules rules, String path, Handler handler) {
    HttpRules _ = rules.route(GET_OR_HEAD, PathMatchers.create(path), handler);
  }

  public boolean isRunning() {
    return server.isRunning();
  }

  public int port() {
    return server.port();
  }

  private void sendHealthStatus(ServerResponse response) {
    long pendingCount = database.countPending(); // Throws if the database is down.
    HttpResponseSender.sendText(response, "text/plain", "ok, " + pendingCount + " in the queue\n");
  }

  /// Adds a dependency's installable files to the verification queue.
  ///
  /// @param priority higher values are verified first
  /// @return the SHA-256 hashes of the queued files
  public List<String> enqueue(DependencyToVerify dependency, int priority) {
    return catalog.enqueue(dependency, priority);
  }

  /// Finds the newest release that satisfies the requirement, and adds its files to the
  /// verification queue.
  ///
  /// @param priority higher values are verified first
  /// @return the SHA-256 hashes of the queued files
  public List<String> enqueue(Requirement requirement, int priority) {
    return catalog.enqueueNewestRelease(requirement.name(), requirement.specifier(), priority);
  }

  /// Once an hour, trims the disk cache and checks all known projects for new releases. Runs until
  /// interrupted.
  private void pollForNewReleases(DiskCacheStore cache, ServerEventLogger log) {
    try {
      while (true) {
        Thread.sleep(RELEASE_POLL_INTERVAL);
        cache.releaseUsedEntries();
        cache.enforceSizeLimitWhileInUse();
        for (String name : database.searchProjectNames("", Integer.MAX_VALUE)) {
          try {
            Optional<ServerPackageCatalog.ProjectListing> _ =
                ProjectName.tryParse(name).flatMap(catalog::findProject);
          } catch (AsamanException e) {
            log.logError(name, e);
          }
        }
      }
    } catch (InterruptedException _) {
      // The server is shutting down.
    }
  }

  @Override
  public void close() {
    releasePoller.interrupt();
    WebServer _ = server.stop();
    workers.close();
  }

  /// Serves the files of a directory over HTTP.
  ///
  /// @param urlPrefix the URL path under which the files appear, such as `logs/`
  record StaticFileHandler(Path root, String urlPrefix) {
    boolean exists(String path) {
      return Files.exists(root.resolve(path));
    }

    void send(ServerRequest request, ServerResponse response) throws IOException {
      String requestedPath = request.path().path().replaceFirst("^/*" + urlPrefix, "");
      if (requestedPath.indexOf('\0') >= 0) {
        HttpResponseSender.sendError(
            response, Status.NOT_FOUND_404, "file not found, check the URL");
        return;
      }
      Path file = root.resolve(requestedPath).normalize();
      boolean isDirectory = Files.isDirectory(file);
      if (isDirectory && !requestedPath.isEmpty() && !requestedPath.endsWith("/")) {
        HttpResponseSender.redirect(
            response, Status.MOVED_PERMANENTLY_301, request.path().rawPath() + "/");
        return;
      }
      Path fileToSend = isDirectory ? file.resolve("index.html") : file;
      if (!fileToSend.startsWith(root.normalize()) || !Files.isRegularFile(fileToSend)) {
        HttpResponseSender.sendError(
            response, Status.NOT_FOUND_404, "file not found, check the URL");
        return;
      }
      String name = fileToSend.toString();
      response.header(
          HeaderNames.CONTENT_TYPE,
          name.endsWith(".html")
              ? "text/html; charset=utf-8"
              : name.endsWith(".log")
                  ? "text/plain; charset=utf-8"
                  : HttpResponseSender.OCTET_STREAM_TYPE);
      response.header(HeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff");
      HttpResponseSender.sendFile(fileToSend, request, response);
    }
  }
}
