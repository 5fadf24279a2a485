package org.asaman.apps.serve;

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
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.policy.VerificationPolicy;
import org.asaman.proof.verify.WheelVerificationResultJson;

/// An index for pip and others that says of each wheel whether it is proven to match its source.
public final class PackageIndexServer implements AutoCloseable {
  private static final Duration WATCH = Duration.ofHours(1);
  private static final Duration IDLE = Duration.ofMinutes(1);
  private static final int MOST_CONNECTIONS = 50_000;
  private static final int LARGEST_REQUEST = 1 << 16;
  private static final Predicate<Method> READING = Method.predicate(Method.GET, Method.HEAD);

  private final ServerPackageCatalog catalogue;
  private final WheelVerificationDatabase wheels;
  private final VerificationWorkerPool workers;
  private final Thread watcher;
  private final WebServer server;

  /// Where it listens.
  ///
  /// @param certificate for TLS, with its key in the second file
  public record Place(String host, int port, Optional<Path> certificate, Optional<Path> key) {}

  /// What is good enough, and what becomes of the rest.
  public record Rules(
      UnverifiedWheelServingPolicy policy, WheelMatchLevel require, VerificationConfig config) {}

  /// What it works with.
  ///
  /// @param index the one behind this one
  /// @param evidence the folder of signed results
  /// @param program its name and version
  /// @param jobs how many wheels are verified at once
  /// @param log takes a line of JSON for whatever happens
  public record Parts(
      WheelVerificationDatabase wheels,
      ServerJobExecutor verifier,
      PackageIndexClient index,
      DiskCacheStore store,
      Path evidence,
      String program,
      int jobs,
      InstantSource clock,
      Consumer<String> log) {}

  /// Listens at once, and verifies what is in the queue.
  public PackageIndexServer(Place place, Rules rules, Parts parts) {
    ServerEventLogger log = new ServerEventLogger(parts.log());
    UnverifiedDistributionFinder unproven =
        new UnverifiedDistributionFinder(
            new VerificationPolicy(rules.require(), rules.config()),
            sha256 -> parts.wheels().report(sha256).map(WheelVerificationResultJson::read));
    if (unproven.policy().requiresRepository()) {
      parts.wheels().repositories().queueUnchecked();
    }
    this.wheels = parts.wheels();
    this.catalogue = new ServerPackageCatalog(parts, unproven, rules.policy());
    SimpleIndexApiHandler simple = new SimpleIndexApiHandler(catalogue, rules.policy(), wheels);
    FileDownloadHandler downloads =
        new FileDownloadHandler(
            catalogue,
            rules.policy(),
            parts.index(),
            parts.store(),
            wheels,
            log,
            new ConcurrentHashMap<>());
    Folder evidence = new Folder(parts.evidence(), "evidence/");
    Folder logs = new Folder(parts.store().root().resolve("logs"), "logs/");
    StatusPageHandler pages =
        new StatusPageHandler(
            wheels, unproven, rules.policy(), parts.program(), evidence, logs, log);
    RestApiHandler api = new RestApiHandler(wheels, catalogue);
    HttpRouting.Builder routing = HttpRouting.builder();
    routing.addFilter(PackageIndexServer::end).addFilter(log::request);
    if (isLocal(place.host())) {
      routing.addFilter(PackageIndexServer::requireLocalName);
    }
    get(routing, "/simple/", simple::projects);
    get(routing, "/simple/{name}", simple::project);
    get(routing, "/simple/{name}/", simple::project);
    get(routing, "/files/{name}/{file}", downloads::send);
    get(routing, "/evidence/*", evidence::send);
    get(routing, "/logs/*", logs::send);
    get(routing, "/health", (_, answer) -> health(answer));
    pages.routes(routing);
    api.routes(routing);
    get(
        routing,
        "/*",
        (_, answer) ->
            StatusPageHandler.notice(
                answer, Status.NOT_FOUND_404, "Not found", "There is no such page."));
    routing.error(
        AsamanException.class,
        (_, answer, e) ->
            HttpResponseSender.refuse(
                answer, Status.BAD_GATEWAY_502, ProblemFormatter.oneLine(e.problem())));
    routing.error(
        RuntimeException.class,
        (request, answer, e) -> {
          log.failed(request.path().rawPath(), e);
          HttpResponseSender.refuse(
              answer,
              e instanceof HttpException http ? http.status() : Status.INTERNAL_SERVER_ERROR_500,
              e instanceof HttpException
                  ? "this request is not understood"
                  : "something went wrong");
        });
    this.server = start(place, routing);
    this.workers =
        new VerificationWorkerPool(wheels, parts.verifier(), parts.store(), log, parts.jobs());
    this.watcher =
        Thread.ofPlatform().daemon().name("watcher").start(() -> watch(parts.store(), log));
  }

  private static WebServer start(Place place, HttpRouting.Builder routing) {
    WebServerConfig.Builder config =
        WebServer.builder()
            .host(place.host())
            .port(place.port())
            .shutdownHook(false)
            .maxTcpConnections(connections())
            .idleConnectionTimeout(IDLE)
            .idleConnectionPeriod(IDLE.dividedBy(4))
            .maxPayloadSize(LARGEST_REQUEST)
            .routing(routing);
    place
        .certificate()
        .ifPresent(certificate ->
            config.tls(
                new TlsCertificateAndKeyFiles(certificate, place.key().orElse(certificate)).tls()));
    // Helidon does not say why it cannot listen, or that it cannot. The probe only binds: if it
    // listened, a client that waits for the port would connect to it and be dropped.
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(place.host(), place.port()));
    } catch (IOException e) {
      throw new AsamanException(
          new Problem.Usage(
              "cannot listen on " + place.host() + ":" + place.port() + ": " + e.getMessage(),
              Hint.of("choose another --port or --host")),
          e);
    }
    return config.build().start();
  }

  /// Leaves files for all else: without any, it would stop listening.
  private static int connections() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
        ? (int) Math.min(MOST_CONNECTIONS, system.getMaxFileDescriptorCount() / 4 * 3)
        : MOST_CONNECTIONS;
  }

  private static boolean isLocal(String host) {
    return host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
  }

  /// A web page could call this machine by a name of its own, and read what only its user may.
  private static void requireLocalName(
      FilterChain chain, RoutingRequest request, RoutingResponse answer) {
    String host = request.headers().first(HeaderNames.HOST).orElse("").replaceFirst(":\\d*$", "");
    if (isLocal(host.replaceAll("[\\[\\]]", ""))) {
      chain.proceed();
    } else {
      HttpResponseSender.refuse(
          answer,
          Status.MISDIRECTED_REQUEST_421,
          "this server is only for its own machine; others need --host");
    }
  }

  /// Closes the connection where the client asks for it: Helidon 4.5.0 only says so. And after an
  /// answer to HEAD, for then it sends a body that nobody reads.
  private static void end(FilterChain chain, RoutingRequest request, RoutingResponse answer) {
    boolean head = request.prologue().method().equals(Method.HEAD);
    if (head) {
      answer.header(HeaderValues.CONNECTION_CLOSE);
    }
    chain.proceed();
    if (head || request.headers().containsToken(HeaderValues.CONNECTION_CLOSE)) {
      answer.commit();
      throw new CloseConnectionException("as the client asks");
    }
  }

  static void get(HttpRules rules, String path, Handler handler) {
    HttpRules _ = rules.route(READING, PathMatchers.create(path), handler);
  }

  /// Whether it still listens.
  public boolean isRunning() {
    return server.isRunning();
  }

  /// Where it listens.
  public int port() {
    return server.port();
  }

  private void health(ServerResponse answer) {
    long waiting = wheels.waiting(); // fails where the database does
    HttpResponseSender.send(answer, "text/plain", "ok, " + waiting + " in the queue\n");
  }

  /// Queues the files that installers here could take, and gives their hashes.
  public List<String> ask(DependencyToVerify listed, int priority) {
    return catalogue.ask(listed, priority);
  }

  /// The same for the newest release that a requirement allows.
  public List<String> ask(Requirement requirement, int priority) {
    return catalogue.askForNewest(requirement.name(), requirement.specifier(), priority);
  }

  /// Looks for new releases of all that is known.
  private void watch(DiskCacheStore store, ServerEventLogger log) {
    try {
      while (true) {
        Thread.sleep(WATCH);
        store.releaseUsedEntries();
        store.enforceSizeLimitWhileInUse();
        for (String name : wheels.projects("", Integer.MAX_VALUE)) {
          try {
            Optional<ServerPackageCatalog.Offer> _ =
                ProjectName.tryParse(name).flatMap(catalogue::of);
          } catch (AsamanException e) {
            log.failed(name, e);
          }
        }
      }
    } catch (InterruptedException _) {
      // The server ends.
    }
  }

  @Override
  public void close() {
    watcher.interrupt();
    WebServer _ = server.stop();
    workers.close();
  }

  /// Hands out what is in a folder.
  ///
  /// @param place its path on this server
  record Folder(Path root, String place) {
    boolean has(String path) {
      return Files.exists(root.resolve(path));
    }

    void send(ServerRequest request, ServerResponse answer) throws IOException {
      String wanted = request.path().path().replaceFirst("^/*" + place, "");
      if (wanted.indexOf('\0') >= 0) {
        HttpResponseSender.refuse(answer, Status.NOT_FOUND_404, "there is no such file");
        return;
      }
      Path file = root.resolve(wanted).normalize();
      boolean folder = Files.isDirectory(file);
      if (folder && !wanted.isEmpty() && !wanted.endsWith("/")) {
        HttpResponseSender.redirect(
            answer, Status.MOVED_PERMANENTLY_301, request.path().rawPath() + "/");
        return;
      }
      Path named = folder ? file.resolve("index.html") : file;
      if (!named.startsWith(root.normalize()) || !Files.isRegularFile(named)) {
        HttpResponseSender.refuse(answer, Status.NOT_FOUND_404, "there is no such file");
        return;
      }
      String name = named.toString();
      answer.header(
          HeaderNames.CONTENT_TYPE,
          name.endsWith(".html")
              ? "text/html; charset=utf-8"
              : name.endsWith(".log") ? "text/plain; charset=utf-8" : HttpResponseSender.BYTES);
      answer.header(HeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff");
      HttpResponseSender.send(named, request, answer);
    }
  }
}
