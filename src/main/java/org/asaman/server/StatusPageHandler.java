package org.asaman.server;

import gg.jte.html.HtmlInterceptor;
import gg.jte.html.HtmlTemplateOutput;
import gg.jte.html.OwaspHtmlTemplateOutput;
import gg.jte.output.StringOutput;
import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.json.WheelVerificationResultJson;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.evidence.AttestationDirectory;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.resource.ClasspathResources;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.report.HtmlReportFormatter;
import org.asaman.report.VerificationJsonFormatter;
import org.asaman.report.VerificationReport;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Serves the web pages, badges, feed and metrics that show the verification status of wheels and
/// projects.
record StatusPageHandler(
    WheelVerificationDatabase database,
    UnverifiedWheelAndSdistFinder unverifiedFinder,
    UnverifiedWheelServingPolicy policy,
    String programNameAndVersion,
    PackageIndexServer.StaticFileHandler attestationFiles,
    PackageIndexServer.StaticFileHandler logFiles,
    ServerEventLogger log) {
  private static final int MAX_LIST_ITEMS = 200;
  private static final int MAX_RECENT_WHEELS = 20;
  private static final int TREND_DAYS = 60;
  private static final String CONTENT_SECURITY_POLICY =
      "default-src 'none'; style-src 'self' 'unsafe-inline'; script-src 'self'; img-src 'self';"
          + " connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

  /// The null value for the optional `HtmlInterceptor` parameter of the generated HTML templates.
  @SuppressWarnings("NullAway") // The generated templates accept null.
  private static final HtmlInterceptor NO_INTERCEPTOR = null;

  /// Matches the path of a failed build's log file in a verification report.
  private static final Pattern BUILD_LOG_PATH_PATTERN = Pattern.compile("/logs/([\\w.+-]+\\.log)");

  void registerRoutes(HttpRules rules) {
    PackageIndexServer.addGetRoute(rules, "/", this::sendHomePage);
    PackageIndexServer.addGetRoute(rules, "/queue", (_, response) -> sendQueuePage(response));
    PackageIndexServer.addGetRoute(rules, "/search", this::sendSearchResults);
    PackageIndexServer.addGetRoute(rules, "/project/{name}", this::sendProjectPage);
    PackageIndexServer.addGetRoute(rules, "/wheel/{sha256}", this::sendWheelReport);
    PackageIndexServer.addGetRoute(rules, "/badge/{name}", this::sendBadge);
    PackageIndexServer.addGetRoute(rules, "/feed.atom", this::sendAtomFeed);
    PackageIndexServer.addGetRoute(rules, "/metrics", (_, response) -> sendMetrics(response));
    PackageIndexServer.addGetRoute(
        rules,
        "/style.css",
        (_, response) ->
            HttpResponseSender.sendText(
                response,
                "text/css",
                HtmlReportFormatter.readStylesheet()
                    + ClasspathResources.text("server/serve.css")));
    PackageIndexServer.addGetRoute(
        rules,
        "/live.js",
        (_, response) ->
            HttpResponseSender.sendText(
                response, "text/javascript", ClasspathResources.text("server/live.js")));
  }

  private static void sendPage(ServerResponse response, Consumer<HtmlTemplateOutput> template) {
    StringOutput text = new StringOutput();
    template.accept(new OwaspHtmlTemplateOutput(text));
    response.header(HeaderNames.create("Content-Security-Policy"), CONTENT_SECURITY_POLICY);
    HttpResponseSender.sendText(response, "text/html", text.toString());
  }

  static void sendNoticePage(ServerResponse response, Status status, String title, String text) {
    response.status(status);
    sendPage(response, out -> JtenoticeGenerated.render(out, NO_INTERCEPTOR, title, text));
  }

  private void sendHomePage(ServerRequest request, ServerResponse response) {
    ServerHomePageModel requested = buildHomePageModel(request, /* requested= */ true);
    ServerHomePageModel inAdvance = buildHomePageModel(request, /* requested= */ false);
    sendPage(response, out -> JtehomeGenerated.render(out, NO_INTERCEPTOR, requested, inAdvance));
  }

  /// Collects the data of one half of the home page.
  ///
  /// @param requested true for the wheels that users asked for; false for the wheels that the
  ///   server queued automatically
  private ServerHomePageModel buildHomePageModel(ServerRequest request, boolean requested) {
    return new ServerHomePageModel(
        ServerBaseUrl.of(request).simpleIndexUrl(),
        database.countByResult(requested),
        database.countPending(),
        database.computeDailyTotals(TREND_DAYS),
        database.findNonMatching(requested).stream().filter(this::shouldFlag).toList(),
        database.findRecentlyFinished(requested, MAX_RECENT_WHEELS).stream()
            .filter(wheel -> !shouldFlag(wheel))
            .toList(),
        policy);
  }

  /// Returns true if the home page should highlight the wheel as having failed verification.
  private boolean shouldFlag(StoredWheelVerification wheel) {
    // A wheel that merely could not be rebuilt is flagged only if installers are kept from it.
    return wheel
        .toVerificationResult()
        .filter(result -> unverifiedFinder.policy().evaluate(result).fails())
        .filter(result ->
            result.matchLevel() != WheelMatchLevel.UNKNOWN
                || wheel.quickCheckFailed()
                || wheel.failedRepositoryCheck().isPresent()
                || policy.avoidsUnverified())
        .isPresent();
  }

  private void sendQueuePage(ServerResponse response) {
    List<StoredWheelVerification> wheels = database.findPending(MAX_LIST_ITEMS);
    long count = database.countPending();
    sendPage(response, out -> JtequeueGenerated.render(out, NO_INTERCEPTOR, wheels, count));
  }

  private void sendSearchResults(ServerRequest request, ServerResponse response) {
    String query = ProjectName.normalize(request.query().first("q").orElse("").strip());
    List<String> projectNames = database.searchProjectNames(query, MAX_LIST_ITEMS);
    if (projectNames.size() == 1 || projectNames.contains(query)) {
      HttpResponseSender.redirect(
          response,
          Status.SEE_OTHER_303,
          "/project/" + (projectNames.size() == 1 ? projectNames.getFirst() : query));
      return;
    }
    sendPage(response, out -> JtesearchGenerated.render(out, NO_INTERCEPTOR, query, projectNames));
  }

  private void sendProjectPage(ServerRequest request, ServerResponse response) {
    String name = ProjectName.normalize(request.path().pathParameters().get("name"));
    List<StoredWheelVerification> projectWheels = database.findByProject(name);
    if (projectWheels.isEmpty()) {
      sendNoticePage(
          response,
          Status.NOT_FOUND_404,
          name,
          "This project has no results yet. Install it from this index to have it verified.");
    } else {
      ProjectVerificationStatus status = ProjectVerificationStatus.of(name, projectWheels);
      sendPage(response, out -> JteprojectGenerated.render(out, NO_INTERCEPTOR, status));
    }
  }

  /// Sends a wheel's full verification report, in the format of `asaman verify --html`.
  private void sendWheelReport(ServerRequest request, ServerResponse response) {
    Optional<String> report =
        database.findReportJson(request.path().pathParameters().get("sha256"));
    if (report.isEmpty()) {
      sendNoticePage(
          response, Status.NOT_FOUND_404, "No result", "This wheel is not verified yet.");
      return;
    }
    WheelVerificationResult result = WheelVerificationResultJson.deserialize(report.get());
    VerificationRunResult run =
        unverifiedFinder.policy().evaluate(List.of(result), VerificationScope.NONE);
    String json =
        VerificationJsonFormatter.format(programNameAndVersion, VerificationReport.of(run));
    ObjectNode document = (ObjectNode) JsonMapper.shared().readTree(json);
    ObjectNode siteLinks = document.putObject("site");
    siteLinks.put("project", "/project/" + result.artifact().normalizedName());
    String filename = result.artifact().filename();
    if (!filename.isEmpty()) {
      String directory = AttestationDirectory.wheelDirectory(WheelName.parse(filename));
      if (attestationFiles.exists(directory)) {
        siteLinks.put("evidence", "/evidence/" + directory + "/");
      }
    }
    Matcher logPathMatcher = BUILD_LOG_PATH_PATTERN.matcher(report.get());
    if (logPathMatcher.find() && logFiles.exists(logPathMatcher.group(1))) {
      siteLinks.put("log", "/logs/" + logPathMatcher.group(1));
    }
    HttpResponseSender.sendText(
        response, "text/html", HtmlReportFormatter.renderForServer(document.toString()));
  }

  /// Sends an Atom feed of the latest wheels that differ from their source.
  private void sendAtomFeed(ServerRequest request, ServerResponse response) {
    String baseUrl = ServerBaseUrl.of(request).url() + "/";
    List<StoredWheelVerification> differingWheels =
        database.findByResult(WheelMatchLevel.DIFFERS, MAX_RECENT_WHEELS);
    String entries =
        differingWheels.stream()
            .map(wheel ->
                """
                <entry><id>%1$swheel/%2$s</id><title>%3$s %4$s differs</title><updated>%5$s</updated>
                <link href="%1$swheel/%2$s"/><summary>%6$s</summary></entry>
                """
                    .formatted(
                        baseUrl,
                        wheel.sha256(),
                        wheel.project(),
                        SimpleIndexResponseBody.escapeHtml(wheel.version()),
                        wheel.changedAt(),
                        SimpleIndexResponseBody.escapeHtml(wheel.summary())))
            .collect(Collectors.joining());
    Instant updated =
        differingWheels.isEmpty() ? Instant.EPOCH : differingWheels.getFirst().changedAt();
    HttpResponseSender.sendText(
        response,
        "application/atom+xml",
        """
        <?xml version="1.0" encoding="utf-8"?>
        <feed xmlns="http://www.w3.org/2005/Atom"><id>%1$s</id><title>Wheels that differ from their source</title>
        <updated>%2$s</updated><author><name>asaman</name></author>
        %3$s</feed>
        """
            .formatted(baseUrl, updated, entries));
  }

  /// Sends the server's metrics in the Prometheus text format.
  private void sendMetrics(ServerResponse response) {
    StringBuilder text = new StringBuilder("# TYPE asaman_wheels gauge\n");
    database
        .countByResult()
        .forEach((result, count) ->
            text.append("asaman_wheels{result=\"%s\"} %d\n".formatted(result, count)));
    text.append("# TYPE asaman_queue gauge\nasaman_queue ")
        .append(database.countPending())
        .append("\n");
    text.append("# TYPE asaman_requests_total counter\n");
    log.responseCountsByStatus()
        .forEach((status, count) ->
            text.append(
                "asaman_requests_total{status=\"%d\"} %d\n".formatted(status, count.get())));
    HttpResponseSender.sendText(response, "text/plain; version=0.0.4", text.toString());
  }

  private void sendBadge(ServerRequest request, ServerResponse response) {
    String name =
        ProjectName.normalize(
            request.path().pathParameters().get("name").replaceFirst("\\.svg$", ""));
    ProjectVerificationStatus projectStatus =
        ProjectVerificationStatus.of(name, database.findByProject(name));
    String summary = projectStatus.formatSummary();
    String colour = projectStatus.newestReleaseMatches() ? "#14705a" : "#5a645f";
    int width = 12 + 6 * summary.length();
    HttpResponseSender.sendText(
        response,
        "image/svg+xml",
        """
        <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="20" role="img" aria-label="%2$s">
        <rect width="%1$d" height="20" rx="3" fill="%3$s"/>
        <text x="6" y="14" textLength="%4$d" fill="#fff" font-family="Verdana,sans-serif" font-size="11">%2$s</text>
        </svg>
        """
            .formatted(width, summary.replaceAll("[<>&\"]", ""), colour, width - 12));
  }
}
